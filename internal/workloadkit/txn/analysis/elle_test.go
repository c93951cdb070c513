package analysis

import (
	"bufio"
	"compress/gzip"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"eddy/workload/history"
)

// elleCase is a small random history with the results of Elle 0.2.2, the version in Maelstrom, under Maelstrom's
// options. For each consistency model it has the verdict, the anomalies, and the weakest models that they rule out.
type elleCase struct {
	Data     string
	History  json.RawMessage
	Verdicts map[string][3]json.RawMessage
}

// elleCases reads the cases in testdata/elle.edn.gz. Their transactions have one to four operations on one to three
// keys, and some fail or have an unknown outcome. The simulated databases return stale, torn, aborted, repeated or
// reordered values, null, or nothing.
func elleCases(t *testing.T) []elleCase {
	t.Helper()
	file, err := os.Open("testdata/elle.edn.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(text)
	lines.Buffer(nil, 1<<20)
	var all []elleCase
	for lines.Scan() {
		raw, err := history.ReadResults(strings.NewReader(lines.Text()), "elle.edn")
		if err != nil {
			t.Fatal(err)
		}
		var c elleCase
		if err := json.Unmarshal(raw, &c); err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	if err := lines.Err(); err != nil || len(all) != 300 {
		t.Fatalf("%d cases, %v", len(all), err)
	}
	return all
}

func (c *elleCase) read(t *testing.T) (history.History, history.Pairing) {
	t.Helper()
	h, err := history.Read(strings.NewReader(string(c.History)), "elle.edn")
	if err != nil {
		t.Fatal(err)
	}
	pairs, err := h.Pair()
	if err != nil {
		t.Fatal(err)
	}
	return h, pairs
}

func (c *elleCase) check(t *testing.T, h history.History, pairs history.Pairing, model string) *Analysis {
	t.Helper()
	models, err := ParseModels([]string{model})
	if err != nil {
		t.Fatal(err)
	}
	a, err := Check(h, pairs, map[string]Data{"lists": Lists, "registers": Registers}[c.Data], models, false)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// The results match Elle's for every model, except for the names of cycles. If a component has several, Elle names
// whichever its search found, or only reports that one exists, whereas this package names the worst.
func TestVerdictsAreElles(t *testing.T) {
	verdicts, names, met := 0, 0, map[string]int{}
	for i, c := range elleCases(t) {
		h, pairs := c.read(t)
		// If lists contradict each other, Elle takes the order of the key from an arbitrary one of the longest.
		contradictory := strings.Contains(string(c.Verdicts["strict-serializable"][1]), "incompatible-order")
		for model, theirs := range c.Verdicts {
			if contradictory && model == "read-uncommitted" {
				continue
			}
			a := c.check(t, h, pairs, model)
			verdict := "true"
			switch {
			case len(a.Forbidden) > 0:
				verdict = "false"
			case len(a.Undecided) > 0 || a.Unrelated:
				verdict = `"unknown"`
			}
			if verdicts++; verdict != string(theirs[0]) {
				t.Errorf("case %d is %s by %s, Elle says %s\n%s", i, verdict, model, theirs[0], c.History)
				continue
			}
			var kinds, not []string
			if json.Unmarshal(theirs[1], &kinds) != nil || json.Unmarshal(theirs[2], &not) != nil {
				t.Fatalf("case %d: %s", i, theirs)
			}
			ours := slices.Clone(a.Forbidden)
			if a.Unrelated {
				ours = append(ours, "empty-transaction-graph")
				slices.Sort(ours)
			}
			for _, kind := range kinds {
				met[kind]++
			}
			if slices.Equal(ours, kinds) {
				if len(kinds) > 0 && !contradictory && !slices.Equal(a.Not, not) {
					t.Errorf("case %d by %s: not %v, Elle says not %v\n%s", i, model, a.Not, not, c.History)
				}
				continue
			}
			names++
			found := implied(ours...)
			for _, kind := range kinds {
				if !found[kind] && !contradictory && !strings.HasSuffix(kind, "-cycle-exists") {
					t.Errorf("case %d by %s: Elle finds %s, here %v\n%s", i, model, kind, ours, c.History)
				}
			}
			if a, b := withoutCircles(ours, contradictory), withoutCircles(kinds, contradictory); !slices.Equal(a, b) {
				t.Errorf("case %d by %s: %v, Elle finds %v\n%s", i, model, a, b, c.History)
			}
		}
	}
	if verdicts != 3849 || names > 178 {
		t.Errorf("%d verdicts, of which %d name other cycles", verdicts, names)
	}
	for _, kind := range []string{"G0", "G1a", "G1b", "G1c", "G-single-item", "G-nonadjacent-item", "G2-item", "G-single-item-process", "G-single-item-realtime",
		"internal", "lost-update", "cyclic-versions", "duplicate-elements", "incompatible-order", "dirty-update", "future-read", "empty-transaction-graph"} {
		if met[kind] == 0 {
			t.Errorf("no case shows %s", kind)
		}
	}
}

// withoutCircles removes the names of cycles, and any other anomalies that depend on the order of contradictory lists.
func withoutCircles(kinds []string, contradictory bool) []string {
	return slices.DeleteFunc(slices.Clone(kinds), func(kind string) bool {
		return contradictory && kind == "dirty-update" || strings.HasSuffix(kind, "-cycle-exists") || slices.ContainsFunc(forms, func(f form) bool { return f.name == kind })
	})
}

// These cases cover surprising behaviour of Elle, and the additional anomalies that a strict check finds.
func TestWhatElleTakesForKnowledge(t *testing.T) {
	for _, c := range []struct {
		name  string
		data  Data
		lines []string
		elle  string // Elle's anomalies under serializable
		more  string // additional anomalies in a strict check
	}{
		{"a list after null", Lists, []string{`0 1 ok 0 [["append",1,1]]`, `0 9 ok 1 [["r",1,null],["r",1,[1]]]`}, "G-single-item", "internal"},
		{"null after an empty list", Lists, []string{`0 1 ok 0 [["append",1,1]]`, `0 9 ok 1 [["r",1,[]],["r",1,null]]`}, "internal", ""},
		{"an empty list after null", Lists, []string{`0 1 ok 0 [["append",1,1]]`, `0 9 ok 1 [["r",1,null],["r",1,[]]]`}, "", ""},
		{"a third value after null", Registers, []string{`0 1 ok 0 [["w",1,1]]`, `0 1 ok 1 [["w",1,2]]`, `0 9 ok 2 [["r",1,null],["r",1,1],["r",1,2]]`}, "internal", ""},
		{"updates of null and of an empty list", Lists, []string{`0 9 ok 0 [["r",1,null],["append",1,1]]`, `0 9 ok 1 [["r",1,[]],["append",1,2]]`}, "G2-item", "lost-update"},
		{"an update of what was read after an own write", Lists, []string{`0 9 ok 0 [["append",1,1],["r",1,[1]],["append",1,3]]`, `0 9 ok 1 [["r",1,[1]],["append",1,2]]`, `10 19 ok 2 [["r",1,[1,2,3]]]`}, "lost-update", ""},
		{"an own write read before it, alone", Registers, []string{`0 1 ok 0 [["r",1,1],["w",1,1]]`}, "", "future-read"},
		{"an own write read before it, and made again, with another reader", Registers, []string{`0 1 ok 0 [["r",1,1],["w",1,1],["w",1,2]]`, `2 3 ok 1 [["r",1,1]]`}, "G1b", "future-read"},
		{"an own write read before it, with another reader", Registers, []string{`0 1 ok 0 [["r",1,1],["w",1,1]]`, `2 3 ok 1 [["r",1,1]]`}, "G1c", "future-read"},
	} {
		for _, strict := range []bool{false, true} {
			h := runOf(t, c.lines...)
			pairs, err := h.Pair()
			if err != nil {
				t.Fatal(err)
			}
			a, err := Check(h, pairs, c.data, []string{"serializable"}, strict)
			if err != nil {
				t.Fatal(err)
			}
			for _, want := range []string{c.elle, c.more} {
				if expected := want != "" && (want == c.elle || strict); slices.Contains(a.Forbidden, want) != expected {
					t.Errorf("%s, strict %v: %v and strictOnly %v, want %s: %v", c.name, strict, a.Forbidden, a.StrictOnly, want, expected)
				}
			}
			if c.elle == "" && !strict && len(a.Forbidden) > 0 {
				t.Errorf("%s: got %v, want no forbidden anomalies", c.name, a.Forbidden)
			}
		}
	}
}

// As in Elle, a single transaction that reads and writes a register counts as a dependency, but unrelated operations do
// not.
func TestRegistersThatOneTransactionHasToDoWithAreJudged(t *testing.T) {
	for line, unrelated := range map[string]bool{`0 1 ok 0 [["r",1,null],["w",1,1]]`: false, `0 1 ok 0 [["r",1,1],["w",1,1],["w",1,2]]`: false, `0 1 ok 0 [["r",1,null],["w",2,1]]`: true} {
		if a := analyse(t, runOf(t, line), Registers, "serializable"); a.Unrelated != unrelated {
			t.Errorf("%s: unrelated is %v", line, a.Unrelated)
		}
	}
}
