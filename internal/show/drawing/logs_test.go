package drawing

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/report"
)

// logged returns a log line in JSON, for a run that starts 7 s after 1970.
func logged(level string, at time.Duration, message string) string {
	quoted, _ := json.Marshal(message)
	return fmt.Sprintf(`{"level":%q,"time":%d,"event":%s}`+"\n", level, 7*time.Second+at, quoted)
}

// listOf draws a run whose nodes n1, n2 and so on have the given logs. It returns nil if the page has no list.
func listOf(t *testing.T, part Span, logs ...string) (list *picture.LogList) {
	t.Helper()
	files := map[string]string{"run.json": `{"started":"1970-01-01T00:00:07Z"}`, "messages.jsonl": journal}
	for i, log := range logs {
		files[fmt.Sprintf("node-logs/n%d.log", i+1)] = log
	}

	text, err := json.Marshal(drawn(t, files, part)["logs"])
	if err == nil {
		err = json.Unmarshal(text, &list)
	}
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// rowsOf returns the title, the lines and the notes of a list.
func rowsOf(list *picture.LogList) []string {
	if list == nil {
		return nil
	}

	rows := []string{list.Title}
	for _, kind := range list.Kinds {
		for _, line := range kind.Lines {
			when := "untimed"
			if line.At != nil {
				when = (time.Duration(*line.At) * time.Microsecond).String()
			}
			if line.Inferred {
				when = "~" + when
			}
			origin := strings.TrimSpace(line.Node + " " + line.Actor)
			rows = append(rows, fmt.Sprintf("%s %s %s: %s", kind.Level, when, origin, line.Text))
		}
	}
	return append(rows, list.Notes...)
}

func checkRows(t *testing.T, list *picture.LogList, want ...string) {
	t.Helper()
	if got := rowsOf(list); !slices.Equal(got, want) {
		t.Errorf("the list is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// letters returns a word without digits that differs for each number.
func letters(n int) string {
	return strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, fmt.Sprint(n))
}

func TestErrorsPrecedeWarningsAndEachHasItsNodeAndTime(t *testing.T) {
	n1 := logged("warn", -time.Second, "during the setup") + logged("info", 0, "fine") +
		`{"level":"error","time":9000000000,"event":"no \"disk\"","actor":"journal","error":"full"}` + "\n"
	n2 := "WARNING:root:slow\nan error without a level\n" + logged("fatal", 3*time.Second, "giving up")

	checkRows(t, listOf(t, Span{}, n1, n2),
		"The logs have 2 errors and 2 warnings",
		"fatal 3s n2: giving up",
		`error 2s n1 journal: no "disk" error="full"`,
		"warn -1s n1: during the setup",
		"warn untimed n2: slow")
}

func TestAPageWithoutWarningsHasNoList(t *testing.T) {
	checkRows(t, listOf(t, Span{}, logN1+logged("info", 0, "fine")+"plain\n"))
}

func TestAnInferredTimeIsMarked(t *testing.T) {
	log := `2025/01/02 10:20:30 Received {c5 n1 {"type":"broadcast","message":42,"msg_id":1}}
2025/01/02 10:20:30 ERROR no slot
`
	checkRows(t, listOf(t, Span{}, log),
		"The logs have 1 error and 0 warnings", "error ~1s n1: no slot", "≈\u00a0"+model.InferredTimes)
}

func TestAPartOfARunListsOnlyItsLines(t *testing.T) {
	log := logged("error", time.Second, "before") + logged("warn", 2*time.Second, "within") +
		logged("error", 4*time.Second, "after") + "ERROR:root:at any time\n"

	checkRows(t, listOf(t, Span{From: 2 * time.Second, To: 3 * time.Second}, log),
		"This part of the logs has 0 errors and 1 warning",
		"warn 2s n1: within",
		"Not shown: 1 line without a time, which eddy trace --level warn lists.")
}

func TestCommonLinesDoNotDisplaceRareOnes(t *testing.T) {
	const common = 5000
	for name, test := range map[string]struct {
		common func(i int) string // the message of a warning of n1
		rare   string             // the log of n2, in which the word rare occurs
	}{
		"an error after different warnings": {letters, logged("error", time.Minute, "rare")},
		"another message": {
			func(i int) string { return fmt.Sprint("could not send the value ", i, " to n", i%5) },
			logged("warn", time.Minute, "could not send the value, which is rare"),
		},
		"another message after a variable word": {
			func(i int) string { return "unknown key " + letters(i) },
			logged("warn", time.Minute, "unknown type rare"),
		},
		"the same message on another node": {
			func(int) string { return "slow" },
			`{"level":"warn","time":67000000000,"event":"slow","actor":"rare"}` + "\n",
		},
		"the same message with another error": {
			func(int) string { return "failed" },
			strings.Repeat(logged("warn", 0, "failed"), 20) +
				`{"level":"warn","time":67000000000,"event":"failed","error":"rare"}` + "\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			for i := range common {
				log.WriteString(logged("warn", time.Duration(i)*time.Millisecond, test.common(i)))
			}
			list := listOf(t, Span{}, log.String(), test.rare)

			rows := rowsOf(list)
			if !slices.ContainsFunc(rows, func(row string) bool { return strings.Contains(row, "rare") }) {
				t.Errorf("the rare line is missing:\n%s", strings.Join(rows, "\n"))
			}

			shown := len(rows) - 1 - len(list.Notes)
			if shown > 500 {
				t.Errorf("%d lines are listed", shown)
			}
			omitted := common + strings.Count(test.rare, "\n") - shown
			want := "Not shown: " + report.Grouped(omitted) + " lines, which eddy trace --level warn lists."
			if !slices.Equal(list.Notes, []string{want}) {
				t.Errorf("the notes are %q, want %q", list.Notes, want)
			}
		})
	}
}

func TestTextsArePrintableAndShort(t *testing.T) {
	for log, want := range map[string]string{
		"ERROR:root:\x1b[31mred\x1b[0m \x1b[2J":           `red \x1b[2J`,
		"ERROR:root:a\x00b\xffc\u202ed":                   `a\x00b` + "\uFFFD" + `c\u202ed`,
		logged("error", 0, "\x1b[31m<b>\x1b[0m\na\u2066"): `<b>\na\u2066`,

		"ERROR:root:" + strings.Repeat("é", 1<<20): strings.Repeat("é", 75) + " [2096852 bytes omitted] " +
			strings.Repeat("é", 75),
	} {
		if got := listOf(t, Span{}, log).Kinds[0].Lines[0].Text; got != want {
			t.Errorf("%.60q is shown as %.600q, want %q", log, got, want)
		}
	}

	long := fmt.Sprintf(`{"level":"warn","time":1,"event":"slow","actor":%q}`, strings.Repeat("a", 10_000))
	if actor := listOf(t, Span{}, long).Kinds[0].Lines[0].Actor; len(actor) > 120 {
		t.Errorf("the name of the actor has %d bytes", len(actor))
	}
}

func TestARunWithOnlyLogLinesIsDrawnIfItHasWarnings(t *testing.T) {
	for log, want := range map[string]bool{"WARNING:root:slow\n": true, "INFO:root:fine\n": false} {
		run, err := trace.Held(map[string][]byte{"node-logs/n0.log": []byte(log)}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Of(model.Of(run), Span{}, nil); (err == nil) != want {
			t.Errorf("drawing the log %q returns the error %v", log, err)
		}
	}
}
