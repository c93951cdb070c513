package counter

import (
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// counted builds the history of a counter from lines of the form "process type f value", such as "0 ok add -3". A
// trailing "!" marks a final read. The invocation of each operation is added automatically.
func counted(t *testing.T, lines ...string) history.History {
	t.Helper()
	var h history.History
	add := func(process, kind, f, value string, final bool) {
		var op history.Op
		text := fmt.Sprintf(`{"index":%d,"time":%d,"type":%q,"process":%s,"f":%q,"value":%s,"final?":%v}`, len(h), 1e6*len(h), kind, process, f, value, final)
		if err := json.Unmarshal([]byte(text), &op); err != nil {
			t.Fatal(err)
		}
		h = append(h, op)
	}
	for _, line := range lines {
		words := strings.Fields(line)
		value, final := strings.CutSuffix(words[3], "!")
		switch {
		case words[1] == "open":
			add(words[0], "invoke", words[2], value, false)
			continue
		case words[2] == "add":
			add(words[0], "invoke", "add", value, false)
		default:
			add(words[0], "invoke", "read", "null", final)
		}
		add(words[0], words[1], words[2], value, final)
	}
	return h
}

func runChecker(name string, h history.History, o checker.Options) (checker.Results, error) {
	w := named(name)
	return w.Check(h, o)
}

func checkCounter(t *testing.T, lines ...string) (*Results, checker.Results) {
	t.Helper()
	r, err := runChecker("pn-counter", counted(t, lines...), checker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r.Workload.(*Results), r
}

func TestFinalReadsMustShowASumOfWhatWasAdded(t *testing.T) {
	for _, c := range []struct {
		name       string
		lines      []string
		valid      checker.Verdict
		acceptable string
	}{
		{"all that was acknowledged", []string{"0 ok add 4", "1 ok add -1", "0 ok read 3!"}, checker.Valid, "[[3,3]]"},
		{"one missing", []string{"0 ok add 4", "1 ok add -1", "0 ok read 4!"}, checker.Invalid, "[[3,3]]"},
		{"one reader wrong", []string{"0 ok add 4", "0 ok read 4!", "1 ok read 0!"}, checker.Invalid, "[[4,4]]"},
		{"counted twice", []string{"0 ok add 4", "0 ok read 8!"}, checker.Invalid, "[[4,4]]"},
		{"refused and not counted", []string{"0 fail add 4", "0 ok read 0!"}, checker.Valid, "[[0,0]]"},
		{"refused and counted", []string{"0 fail add 4", "0 ok read 4!"}, checker.Invalid, "[[0,0]]"},
		{"unknown and counted", []string{"0 info add 4", "1 ok read 4!"}, checker.Valid, "[[0,0],[4,4]]"},
		{"unknown and not counted", []string{"0 info add 4", "1 ok read 0!"}, checker.Valid, "[[0,0],[4,4]]"},
		{"between what is possible", []string{"0 info add 4", "1 ok read 2!"}, checker.Invalid, "[[0,0],[4,4]]"},
		{"some of the unknown", []string{"0 info add 4", "1 info add -1", "2 ok add 10", "3 ok read 13!"}, checker.Valid, "[[9,10],[13,14]]"},
		{"never completed", []string{"0 ok add 4", "1 open add 1", "0 ok read 5!"}, checker.Valid, "[[4,5]]"},
		{"nothing added", []string{"0 ok read 0!"}, checker.Valid, "[[0,0]]"},
		{"earlier reads do not count", []string{"0 ok read 77", "0 ok add 1", "0 ok read 1!"}, checker.Valid, "[[1,1]]"},
		{"no final read", []string{"0 ok add 1", "0 ok read 1"}, checker.Unknown, "[[1,1]]"},
		{"beyond what a double holds", []string{"0 ok add 9007199254740992", "1 ok add 1", "0 ok read 9007199254740993!"}, checker.Valid, "[[9007199254740993,9007199254740993]]"},
		{"one off where a double would not tell", []string{"0 ok add 9007199254740992", "1 ok add 1", "0 ok read 9007199254740992!"}, checker.Invalid, "[[9007199254740993,9007199254740993]]"},
		{"beyond 64 bits", []string{"0 ok add 9223372036854775807", "1 ok add 9223372036854775807", "0 ok read 18446744073709551614!"}, checker.Valid, "[[18446744073709551614,18446744073709551614]]"},
	} {
		got, _ := checkCounter(t, c.lines...)
		acceptable, err := json.Marshal(got.Acceptable)
		if err != nil {
			t.Fatal(err)
		}
		if got.Valid != c.valid || string(acceptable) != c.acceptable {
			t.Errorf("%s: %v, acceptable %s; want %v, %s", c.name, got.Valid, acceptable, c.valid, c.acceptable)
		}
		if c.valid == checker.Unknown && !strings.Contains(got.Reason(), "marked as final") {
			t.Errorf(`%s: got %q, want a reason that contains "marked as final"`, c.name, got.Reason())
		}
	}
}

func TestRunInWhichOnlyAddsOfZeroSucceedProvesNothing(t *testing.T) {
	const valid, unknown = checker.Valid, checker.Unknown
	onlyZero := []string{"0 ok add 0", "1 info add 4", "0 ok read 0!"}
	for _, c := range []struct {
		name               string
		lines              []string
		options            checker.Options
		verdict, maelstrom checker.Verdict
		findings           int
	}{
		{"unknown outcome", onlyZero, checker.Options{}, unknown, valid, 0},
		{"rejected", []string{"0 ok add 0", "1 fail add -4", "0 ok read 0!"}, checker.Options{}, unknown, valid, 0},
		{"strict", onlyZero, checker.Options{Strict: true}, unknown, unknown, 0},
		{"lenient", onlyZero, checker.Options{Lenient: true}, valid, valid, 1},
		{"only 0 was tried", []string{"0 ok add 0", "0 ok read 0!"}, checker.Options{}, valid, valid, 0},
		{"adds that cancel out", []string{"0 ok add 0", "0 ok add 2", "1 ok add -2", "0 ok read 0!"},
			checker.Options{}, valid, valid, 0},
		{"a wrong read", []string{"0 ok add 0", "1 fail add 4", "0 ok read 4!"},
			checker.Options{}, checker.Invalid, checker.Invalid, 0},
	} {
		for _, name := range []string{"g-counter", "pn-counter"} {
			r, err := runChecker(name, counted(t, c.lines...), c.options)
			if err != nil {
				t.Fatal(err)
			}

			if r.Verdict() != c.verdict || r.Valid != c.maelstrom {
				t.Errorf("%s, %s: the verdicts are %v and Maelstrom's %v, want %v and %v",
					name, c.name, r.Verdict(), r.Valid, c.verdict, c.maelstrom)
			}
			if len(r.StrictFindings) != c.findings {
				t.Errorf("%s, %s: the findings are %q, want %d", name, c.name, r.StrictFindings, c.findings)
			}
			if reason := r.Workload.Reason(); c.verdict == unknown && !strings.Contains(reason, "no add other than 0") {
				t.Errorf("%s, %s: the reason is %q, want one about the adds", name, c.name, reason)
			}
		}
	}
}

// The test compares the result with the sums of all subsets of the adds with an unknown outcome.
func TestAcceptableSumsAreThoseOfAllSubsets(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		var doubtful []*big.Int
		sums := map[int64]bool{7: true}
		for range rng.IntN(8) {
			delta := rng.Int64N(41) - 20
			doubtful = append(doubtful, big.NewInt(delta))
			for _, s := range slices.Collect(keysOf(sums)) {
				sums[s+delta] = true
			}
		}
		got, err := sumsOf(big.NewInt(7), doubtful)
		if err != nil {
			t.Fatal(err)
		}
		for n := int64(-200); n <= 200; n++ {
			if got.holds(big.NewInt(n)) != sums[n] {
				t.Fatalf("%v: %d is held %v, want %v: %v", doubtful, n, !sums[n], sums[n], got)
			}
		}
		for i := range got[:len(got)-1] {
			if gap := new(big.Int).Sub(got[i+1].low, got[i].high); gap.Cmp(big.NewInt(1)) <= 0 {
				t.Fatalf("ranges %v and %v touch", got[i], got[i+1])
			}
		}
	}
}

func keysOf(m map[int64]bool) func(func(int64) bool) {
	return func(yield func(int64) bool) {
		for k := range m {
			if !yield(k) {
				return
			}
		}
	}
}

func TestTooManySumsAreRefusedAndNotGuessed(t *testing.T) {
	lines := []string{"0 ok read 0!"}
	for i := range 40 {
		lines = append(lines, fmt.Sprintf("%d info add %d", i+1, int64(1)<<(i+10)))
	}
	if _, err := runChecker("g-counter", counted(t, lines...), checker.Options{}); err == nil || !strings.Contains(err.Error(), "40 adds have an unknown outcome") {
		t.Errorf("got the error %v, want one that says that 40 adds have an unknown outcome", err)
	}
}

func TestWrongSumIsProvedByTheReadAndTheAdds(t *testing.T) {
	_, r := checkCounter(t, "0 ok add 4", "1 ok add 3", "0 ok add 2", "2 info add 9", "0 ok read 6!", "1 ok read 6!")
	var kinds []string
	for _, w := range r.Witnesses {
		kinds = append(kinds, w.Kind)
	}
	if got := strings.Join(kinds, " "); got != "wrong-sum wrong-sum adds adds add-in-doubt" {
		t.Fatalf("got %q, want the witnesses wrong-sum twice, adds twice and add-in-doubt", got)
	}
	if _, r := checkCounter(t, "0 ok add -4", "1 ok read 0!"); r.Witnesses[0].Note != "4 more than the -4 acknowledged, which equals the total that process 0 added" {
		t.Errorf("got %+v, want a note that attributes the excess of 4 to process 0", r.Witnesses[0])
	}
	first, second, adds := r.Witnesses[0], r.Witnesses[1], r.Witnesses[2]
	if string(first.Value) != "6" || first.Known.Index != 9 || first.Note != "3 less than the 9 acknowledged; this process alone added 6" {
		t.Errorf("got %+v, want the read of 6 at index 9, with a note that its process alone added 6", first)
	}
	if second.Note != "3 less than the 9 acknowledged, which equals the total that process 1 added" {
		t.Errorf("got %+v, want a note that attributes the missing 3 to process 1", second)
	}
	if string(adds.Value) != "6" || adds.Count != 2 || adds.Events[0].Index != 1 || adds.Events[1].Index != 5 {
		t.Errorf("got %+v, want 2 adds with the sum 6, at the indexes 1 and 5", adds)
	}
	if doubt := r.Witnesses[4]; string(doubt.Value) != "9" || doubt.Known.Process != 2 {
		t.Errorf("got %+v, want the add of 9 by process 2", doubt)
	}
	if _, r := checkCounter(t, "0 ok add 4", "0 ok read 4!"); r.Witnesses != nil {
		t.Errorf("a valid run has witnesses: %+v", r.Witnesses)
	}
}

func TestCountersWithoutIntegersAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		"0 ok read [1,2]": "operation 1: the value of read is [1,2]: expected an integer; is this history from a set workload?",
		"0 ok read null":  "operation 1: the value of read is null: expected an integer",
		"0 ok read 1.5!":  "operation 1: the value of read is 1.5: expected an integer",
		`0 ok add "x"`:    `operation 1: the value of add is "x": expected an integer`,
	} {
		if _, err := runChecker("g-counter", counted(t, line), checker.Options{}); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v, want %s", line, err, want)
		}
	}
}

func TestSmallDifferenceIsNotAttributedToOneOfManyProcesses(t *testing.T) {
	for read, attributed := range map[int]bool{107: false, 10: true} {
		_, r := checkCounter(t, "0 ok add 1", "1 ok add 2", "2 ok add 3", "3 ok add 4", "4 ok add 100", fmt.Sprintf("0 ok read %d!", read))
		if note := r.Witnesses[0].Note; strings.Contains(note, "equals the total") != attributed {
			t.Errorf("got the note %q; want it to attribute the difference: %v", note, attributed)
		}
	}
}
