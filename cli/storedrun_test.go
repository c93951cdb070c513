package cli

import (
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/cli/rundir"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
)

// maelstromStore returns a store with a copy of one run of Maelstrom 0.2.3, whose log is shortened. The copy does not
// have the name that Maelstrom gave it.
func maelstromStore(t *testing.T, fixture, workload string) (store, name string) {
	t.Helper()
	store = t.TempDir()
	name = workload + "/" + fixture
	if err := os.CopyFS(filepath.Join(store, name), os.DirFS("testdata/maelstrom-stores/"+fixture)); err != nil {
		t.Fatal(err)
	}
	return store, name
}

// wordsOf returns the text of a page or a report, with single spaces between its words.
func wordsOf(text string) string { return strings.Join(strings.Fields(html.UnescapeString(text)), " ") }

var (
	verdictOnPage = regexp.MustCompile(`<span class="verdict [^"]*">([^<]*)<`)
	exitInSummary = regexp.MustCompile(`n\d some time after [\d.]+ s: `)
)

// diagramOf returns the verdict, the cause and the warnings on the page of eddy trace --html.
func diagramOf(t *testing.T, page string) (verdict, cause string, warnings []string) {
	t.Helper()
	_, data, _ := strings.Cut(page, `<script id="data" type="text/plain">`)
	data, _, _ = strings.Cut(data, "<")
	text, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(data)))
	if err != nil {
		t.Fatalf("%v:\n%.2000s", err, page)
	}

	var shown struct {
		Verdict  struct{ Word, Cause string }
		Warnings []string
	}
	if err := json.NewDecoder(text).Decode(&shown); err != nil {
		t.Fatal(err)
	}
	return shown.Verdict.Word, shown.Verdict.Cause, shown.Warnings
}

func TestEveryCommandSaysTheSameAboutAStoreOfMaelstrom(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fixture, workload string
		status            int
		verdict           string
		cause             string   // a part of it
		warnings          []string // a part of each
		exit              string
	}{
		{"valid", "broadcast", 0, "valid", "", []string{"delivered messages late"}, ""},
		{"invalid", "broadcast", 1, "invalid", "The value 3, acknowledged by n1", nil, ""},
		{"crashed", "broadcast", 1, "invalid", "n1 crashed some time after 0.348 s",
			[]string{"checks nothing after a node has exited", "none by n1"}, "n1 some time after 0.348 s"},
		{"behind", "echo", 0, "valid", "", []string{"started only 23 of the 300 operations"}, ""},
		{"no-init", "broadcast", 2, stored.NotJudged, "node n0 did not reply to init", nil, ""},
	} {
		t.Run(c.fixture, func(t *testing.T) {
			t.Parallel()
			store, name := maelstromStore(t, c.fixture, c.workload)
			dir := filepath.Join(store, name)

			// The outcome of check has the whole sentences, which every view must repeat.
			out := checked(t, dir)
			cause := out.Meta.Cause
			if out.Err != nil {
				cause, _, _ = strings.Cut(out.Err.Error(), "\n")
			}
			warnings := out.Meta.Warnings
			if got := out.Results.Valid.String(); got != c.verdict {
				t.Errorf("the verdict is %s, want %s", got, c.verdict)
			}
			if !strings.Contains(cause, c.cause) || c.cause == "" && cause != "" {
				t.Errorf("the cause is %q, want %q", cause, c.cause)
			}
			if !slices.EqualFunc(warnings, c.warnings, strings.Contains) {
				t.Errorf("the warnings are %q, want %q", warnings, c.warnings)
			}

			expectReport := func(view, text string) {
				t.Helper()
				for _, sentence := range append([]string{cause}, warnings...) {
					if !strings.Contains(text, wordsOf(sentence)) {
						t.Errorf("%s does not have %q:\n%s", view, sentence, text)
					}
				}
				if got := strings.Count(text, "warning: "); got != len(warnings) {
					t.Errorf("%s has %d warnings, want %d:\n%s", view, got, len(warnings), text)
				}
			}
			expectVerdict := func(view, page string) {
				t.Helper()
				if found := verdictOnPage.FindStringSubmatch(page); found == nil || found[1] != c.verdict {
					t.Errorf("%s has the verdict %q, want %s", view, found, c.verdict)
				}
			}
			expectReport("check", expectOutput(t, []string{"check", dir}, c.status))
			expectOutput(t, []string{"runs", "--store", store, "--json", "-"}, 0, `"verdict": "`+c.verdict+`"`)

			fetch := browse(t, store)
			_, page := fetch("/")
			expectVerdict("the list", page)

			_, page = fetch("/runs/" + name + "/")
			expectVerdict("the run's page", page)
			expectReport("the run's page", wordsOf(page))

			_, page = fetch("/")
			expectVerdict("the list, afterwards,", page)
			if !strings.Contains(wordsOf(page), c.cause) {
				t.Errorf("the list does not have the cause %q:\n%s", c.cause, page)
			}

			file := filepath.Join(t.TempDir(), "run.html")
			expectOutput(t, []string{"trace", dir, "--html", file}, 0)
			written, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			_, page = fetch("/runs/" + name + "/messages")
			for _, page := range []string{page, string(written)} {
				shownVerdict, shownCause, shownWarnings := diagramOf(t, page)
				if got := cmp.Or(shownVerdict, stored.NotJudged); got != c.verdict {
					t.Errorf("the diagram has the verdict %s, want %s", got, c.verdict)
				}
				if shownCause != cause {
					t.Errorf("the diagram has the cause %q, want %q", shownCause, cause)
				}
				if !slices.Equal(shownWarnings, warnings) {
					t.Errorf("the diagram has the warnings %q, want %q", shownWarnings, warnings)
				}
			}

			summary := expectOutput(t, []string{"trace", dir}, 0, c.exit)
			if got := len(exitInSummary.FindAllString(summary, -1)); got != len(out.Results.Problems) {
				t.Errorf("trace has %d exits, and check %d:\n%s", got, len(out.Results.Problems), summary)
			}
		})
	}
}

func TestListIgnoresACheckerOfMaelstromThatOnlyDrawsPlots(t *testing.T) {
	t.Parallel()
	store, name := maelstromStore(t, "behind", "echo")
	writeRun(t, store, name, map[string]string{
		"results.edn": `{:perf {:valid? :unknown, :error "no gnuplot"}, :workload {:valid? true}, :valid? :unknown}`,
	})
	expectOutput(t, []string{"runs", "--store", store, "--json", "-"}, 0, `"verdict": "valid"`)
	expectOutput(t, []string{"check", filepath.Join(store, name)}, 0, "perf checker failed (no gnuplot)")
}

func TestCheckRepeatsTheWarningsOfEddysOwnRun(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	const sim = "sim echo --node-count 3 --concurrency 1 --time-limit 1 --seed 1 --quiet --no-actor-checks --store"
	const warning = "warning: 1 clients for 3 nodes"
	expectOutput(t, append(strings.Fields(sim), store), 0, warning)

	text := expectOutput(t, []string{"check", filepath.Join(store, "latest")}, 0, warning)
	if got := strings.Count(text, "warning: "); got != 1 {
		t.Errorf("check has %d warnings, want 1:\n%s", got, text)
	}
}

func TestNodeThatHasExitedLearnsNothing(t *testing.T) {
	t.Parallel()
	store, name := maelstromStore(t, "crashed", "broadcast")
	original := filepath.Join(store, name)

	// Release 8eb4ee9d stored an earlier time, and the other engines store the exact one.
	dirs := []string{original}
	for _, exit := range []string{`"first_ns":1,"after_first":true`, `"first_ns":349000000`} {
		dir, remove, err := rundir.WithEddyFiles(eddy, original, rundir.Records)
		if err != nil {
			t.Fatal(err)
		}
		defer remove()
		writeRun(t, dir, "", map[string]string{
			stored.ResultsFile: `{"valid?":false,"problems":[{"node":"n1","kind":"exit","text":"exited.",` + exit + `}]}`,
		})
		dirs = append(dirs, dir)
	}

	for _, dir := range dirs {
		before, _, _ := eddytest.Run(t, "trace", dir, "--node", "n1", "--between", "..0.349s")
		if !strings.Contains(before, "+value") {
			t.Errorf("%s: n1 learns nothing before its exit:\n%s", dir, before)
		}
		after, _, _ := eddytest.Run(t, "trace", dir, "--node", "n1", "--between", "0.35s..")
		for _, want := range []string{"from c4  RECEIVER EXITED", "gossip from n0  RECEIVER EXITED"} {
			if !strings.Contains(after, want) {
				t.Errorf("%s: %q is missing after the exit:\n%s", dir, want, after)
			}
		}
		if strings.Contains(after, "+value") {
			t.Errorf("%s: n1 learns a value after its exit:\n%s", dir, after)
		}
		sent, _, _ := eddytest.Run(t, "trace", dir, "--node", "n0", "--between", "0.35s..")
		if !strings.Contains(sent, "gossip to n1  because of c5/2  RECEIVER EXITED") {
			t.Errorf("%s: the gossip to n1 is not marked as lost:\n%s", dir, sent)
		}
		story, _, _ := eddytest.Run(t, "trace", dir, "--follow", "8")
		if !strings.Contains(story, "on 1 of 2 nodes") || !strings.Contains(story, "missing on n1: n1 ") {
			t.Errorf("%s: the value is not missing on n1:\n%s", dir, story)
		}
	}
}
