package analysis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/workload/history"
)

// runOf builds a history from lines such as "10 30 ok 0 [["r",1,2]]". The fields are the start and end times in ms, the
// outcome, the process and the operations. An end of "-" leaves the transaction open.
func runOf(t *testing.T, lines ...string) history.History {
	t.Helper()
	var h history.History
	for _, line := range lines {
		parts := strings.SplitN(line, " ", 5)
		if len(parts) != 5 {
			t.Fatalf("line %q has %d parts", line, len(parts))
		}
		op := history.Op{F: "txn", Value: json.RawMessage(parts[4]), Type: history.Invoke}
		fmt.Sscan(parts[3], &op.Process)
		op.Time = ms(t, parts[0])
		h = append(h, op)
		if parts[1] == "-" {
			continue
		}
		op.Time = ms(t, parts[1])
		op.Type = map[string]history.Type{"ok": history.OK, "fail": history.Fail, "info": history.Info}[parts[2]]
		h = append(h, op)
	}
	slices.SortStableFunc(h, func(a, b history.Op) int { return int(a.Time - b.Time) })
	for i := range h {
		h[i].Index = i
	}
	return h
}

func ms(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(text + "ms")
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// anomaly is a test case: a history, the model to check, and all anomalies that the check must find, including those
// that the model allows.
type anomaly struct {
	name  string
	model string
	lines []string
	want  []string
}

func testAnomalies(t *testing.T, data Data, cases []anomaly) {
	t.Helper()
	for _, c := range cases {
		model := c.model
		if model == "" {
			model = "serializable"
		}
		a := analyse(t, runOf(t, c.lines...), data, model)
		var got []string
		for _, f := range a.Findings {
			got = append(got, f.Kind)
		}
		if slices.Sort(got); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestAnomaliesOfRegisters(t *testing.T) {
	testAnomalies(t, Registers, []anomaly{
		{name: "one after the other", lines: []string{`0 1 ok 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,1],["w",1,2]]`, `4 5 ok 0 [["r",1,2]]`}},
		{name: "a read of what a failed transaction wrote", lines: []string{`0 1 fail 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,1]]`}, want: []string{"G1a"}},
		{name: "a read of what an unknown transaction wrote", lines: []string{`0 1 info 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,1]]`}},
		{name: "a read of what an open transaction wrote", lines: []string{`0 - ok 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,1]]`}},
		{name: "a read of an unwritten value", lines: []string{`2 3 ok 1 [["r",1,1]]`}, want: []string{"unwritten-read"}},
		{name: "a read between two writes of a transaction", lines: []string{`0 1 ok 0 [["w",1,1],["w",1,2]]`, `2 3 ok 1 [["r",1,1]]`}, want: []string{"G1b"}},
		{name: "a transaction may read its own intermediate write", lines: []string{`0 1 ok 0 [["w",1,1],["r",1,1],["w",1,2]]`, `2 3 ok 0 [["r",1,2]]`}},
		{name: "a transaction does not read what it wrote", lines: []string{`0 1 ok 0 [["w",1,1],["r",1,null]]`}, want: []string{"internal"}},
		{name: "a read that is not repeatable", lines: []string{`0 1 ok 0 [["w",1,1]]`, `0 9 ok 1 [["r",1,null],["r",1,1]]`}, want: []string{"internal"}},
		{name: "two values in one transaction, which their writers did not order", model: "repeatable-read",
			lines: []string{`0 1 ok 0 [["w",7,10]]`, `2 3 ok 0 [["w",7,20]]`, `4 5 ok 1 [["r",7,10],["r",7,20]]`}, want: []string{"G-single-item", "internal"}},
		{name: "a second read that closes a cycle", model: "read-committed",
			lines: []string{`0 8 ok 0 [["r",7,40],["w",8,30]]`, `1 9 ok 1 [["r",8,null],["r",8,30],["w",7,40]]`}, want: []string{"G-single-item", "G1c", "internal"}},
		{name: "a value that was replaced before the read began", model: "strict-serializable",
			lines: []string{`0 1 ok 0 [["w",7,10]]`, `2 3 ok 0 [["w",7,20]]`, `4 5 ok 1 [["r",7,10]]`}, want: []string{"G-single-item-realtime"}},
		{name: "a value that was replaced during the read", model: "strict-serializable",
			lines: []string{`0 1 ok 0 [["w",7,10]]`, `2 5 ok 0 [["w",7,20]]`, `4 6 ok 1 [["r",7,10]]`}},
		{name: "a value that was replaced, by no order that the model knows",
			lines: []string{`0 1 ok 0 [["w",7,10]]`, `2 3 ok 0 [["w",7,20]]`, `4 5 ok 1 [["r",7,10]]`}},
		{name: "one's own value from before the last write", model: "strong-session-serializable",
			lines: []string{`0 1 ok 0 [["w",7,10]]`, `2 3 ok 0 [["w",7,20]]`, `4 5 ok 0 [["r",7,10]]`}, want: []string{"G-single-item-process"}},
		{name: "a value from before its write, whose outcome is unknown", model: "strict-serializable",
			lines: []string{`0 1 ok 0 [["r",7,10]]`, `2 3 info 1 [["w",7,10]]`}, want: []string{"G1c-realtime"}},
		{name: "two updates of one state", lines: []string{`0 9 ok 0 [["r",1,null],["w",1,1]]`, `0 9 ok 1 [["r",1,null],["w",1,2]]`},
			want: []string{"G2-item", "lost-update"}},
		{name: "a write before the read is no update", lines: []string{`0 9 ok 0 [["w",1,1],["r",1,1]]`, `0 9 ok 1 [["w",1,2],["r",1,2]]`}},
		{name: "information in a cycle", lines: []string{`0 9 ok 0 [["w",1,1],["r",2,1]]`, `0 9 ok 1 [["w",2,1],["r",1,1]]`}, want: []string{"G1c"}},
		{name: "a fractured read", lines: []string{`0 1 ok 0 [["w",1,1],["w",2,1]]`, `2 3 ok 1 [["r",1,1],["r",2,null]]`}, want: []string{"G-single-item"}},
		{name: "write skew", lines: []string{`0 9 ok 0 [["r",1,null],["w",2,1]]`, `0 9 ok 1 [["r",2,null],["w",1,1]]`}, want: []string{"G2-item"}},
		{name: "a long fork", lines: []string{`0 9 ok 0 [["w",1,1]]`, `0 9 ok 1 [["w",2,1]]`, `10 19 ok 2 [["r",1,1],["r",2,null]]`, `10 19 ok 3 [["r",1,null],["r",2,1]]`},
			want: []string{"G-nonadjacent-item"}},
		{name: "writes in a cycle", lines: []string{`0 9 ok 0 [["w",1,1],["r",2,2],["w",2,1]]`, `0 9 ok 1 [["w",2,2],["r",1,1],["w",1,2]]`}, want: []string{"G0"}},
		{name: "versions in a cycle", lines: []string{`0 9 ok 0 [["r",1,2],["w",1,1]]`, `0 9 ok 1 [["r",1,1],["w",1,2]]`}, want: []string{"G1c", "cyclic-versions"}},
		{name: "a stale read", model: "strict-serializable", lines: []string{`0 1 ok 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,null]]`}, want: []string{"G-single-item-realtime"}},
		{name: "the same, where real time is not asked for", lines: []string{`0 1 ok 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,null]]`}},
		{name: "not stale while the write goes on", model: "strict-serializable", lines: []string{`0 3 ok 0 [["w",1,1]]`, `2 4 ok 1 [["r",1,null]]`}},
		{name: "a process misses its own write", model: "strong-session-serializable", lines: []string{`0 1 ok 0 [["w",1,1]]`, `2 3 ok 0 [["r",1,null]]`},
			want: []string{"G-single-item-process"}},
		{name: "an open write precedes nothing", model: "strict-serializable", lines: []string{`0 - ok 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,null]]`}},
		{name: "keys and values of any kind", lines: []string{`0 9 ok 0 [["w",{"a":1},[1]],["r","1",1.0]]`, `0 9 ok 1 [["w","1",1.00],["r",{"a":1},[1]]]`}, want: []string{"G1c"}},
	})
}

func TestAnomaliesOfLists(t *testing.T) {
	testAnomalies(t, Lists, []anomaly{
		{name: "one after the other", lines: []string{`0 1 ok 0 [["append",1,1]]`, `2 3 ok 1 [["r",1,[1]],["append",1,2],["r",1,[1,2]]]`}},
		{name: "a read of what a failed transaction appended", lines: []string{`0 1 fail 0 [["append",1,1]]`, `2 3 ok 1 [["r",1,[1]]]`}, want: []string{"G1a"}},
		{name: "an append to what a failed transaction appended", lines: []string{`0 1 fail 0 [["append",1,1]]`, `2 3 ok 1 [["append",1,2]]`, `4 5 ok 1 [["r",1,[1,2]]]`},
			want: []string{"G1a", "dirty-update"}},
		{name: "a read between two appends of a transaction", lines: []string{`0 1 ok 0 [["append",1,1],["append",1,2]]`, `2 3 ok 1 [["r",1,[1]]]`}, want: []string{"G-single-item", "G1b"}},
		{name: "a read of an element never appended", lines: []string{`0 1 ok 0 [["append",1,1]]`, `2 3 ok 1 [["r",1,[1,7]]]`}, want: []string{"unwritten-read"}},
		{name: "an append is there twice", lines: []string{`0 1 ok 0 [["append",1,1]]`, `2 3 ok 1 [["r",1,[1,1]]]`}, want: []string{"duplicate-elements"}},
		{name: "two orders", lines: []string{`0 1 ok 0 [["append",1,1]]`, `0 1 ok 1 [["append",1,2]]`, `2 3 ok 0 [["r",1,[1,2]]]`, `2 3 ok 1 [["r",1,[2]]]`}, want: []string{"incompatible-order"}},
		{name: "its own append is missing", lines: []string{`0 1 ok 0 [["append",1,1],["r",1,null]]`}, want: []string{"internal"}},
		{name: "its own append is not last", lines: []string{`0 1 ok 0 [["append",1,1],["r",1,[1,2]]]`, `0 1 ok 1 [["append",1,2]]`}, want: []string{"G1c", "internal"}},
		{name: "an append read before it was made", lines: []string{`0 1 ok 0 [["r",1,[1]],["append",1,1]]`}, want: []string{"future-read"}},
		{name: "two updates of one state", lines: []string{`0 9 ok 0 [["r",1,[]],["append",1,1]]`, `0 9 ok 1 [["r",1,null],["append",1,2]]`, `10 11 ok 0 [["r",1,[1,2]]]`},
			want: []string{"G-single-item", "lost-update"}},
		{name: "appends in a cycle", lines: []string{`0 9 ok 0 [["append",1,1],["append",2,1]]`, `0 9 ok 1 [["append",1,2],["append",2,2]]`, `10 11 ok 2 [["r",1,[1,2]],["r",2,[2,1]]]`},
			want: []string{"G0"}},
		{name: "write skew", lines: []string{`0 9 ok 0 [["r",1,null],["append",2,1]]`, `0 9 ok 1 [["r",2,[]],["append",1,1]]`}, want: []string{"G2-item"}},
		{name: "a stale read", model: "strict-serializable", lines: []string{`0 1 ok 0 [["append",1,1]]`, `2 3 ok 1 [["r",1,null]]`}, want: []string{"G-single-item-realtime"}},
		{name: "an unknown append that was seen", lines: []string{`0 1 info 0 [["append",1,1],["r",2,null]]`, `2 3 ok 1 [["r",1,[1]]]`}},
		{name: "an append that was never read follows those that were", model: "strict-serializable",
			lines: []string{`0 1 ok 0 [["append",1,1]]`, `2 3 ok 1 [["append",1,2]]`, `4 5 ok 2 [["r",1,[1]]]`}, want: []string{"G-single-item-realtime"}},
	})
}

func TestCircleIsToldStepByStep(t *testing.T) {
	a := analyse(t, runOf(t, `0 1 ok 0 [["w",1,5]]`, `2 3 ok 1 [["r",2,null],["w",1,6],["w",2,7]]`, `4 9 ok 2 [["r",1,5],["r",2,7],["w",3,1]]`, `12 13 ok 0 [["r",3,null]]`), Registers)
	f := a.Findings[0]
	text := f.Kind
	for i, x := range f.Transactions {
		text += fmt.Sprintf("\nT%d = [%d] %s", i+1, x.Index, x.Value)
	}
	text += "\n" + strings.Join(f.Because, "\n")
	want := `G-single-item-realtime
T1 = [7] [["r",3,null]]
T2 = [5] [["r",1,5],["r",2,7],["w",3,1]]
T1 before T2: T1 read key 3 as unwritten, and T2 wrote 1, which that read did not see
T2 before T1: T2 ended at 0.009 s, before T1 began at 0.012 s`
	if text != want {
		t.Errorf("reason:\n%s\nwant:\n%s", text, want)
	}
	if out, err := json.Marshal(f); err != nil || !strings.Contains(string(out), `"steps":[{"type":"rw","key":3,"value":null,"value'":1,`) {
		t.Errorf("got %s, %v, want steps that begin with rw on key 3, from null to 1", out, err)
	}
}

func TestHistoryThatCannotBeJudgedIsRefused(t *testing.T) {
	for _, c := range []struct {
		data       Data
		line, want string
	}{
		{Registers, `0 1 ok 0 [["w",1,5],["w",1,5]]`, "writes 5 to key 1 twice"},
		{Registers, `0 1 ok 0 [["w",1,null]]`, "writes null, which is the value of an unwritten key"},
		{Registers, `0 1 ok 0 [["append",1,5]]`, "is this history from another workload?"},
		{Registers, `0 1 ok 0 [["r",1]]`, "is neither a read nor a write"},
		{Registers, `0 1 ok 0 17`, "expected a transaction such as"},
		{Lists, `0 1 ok 0 [["r",1,5]]`, "expected a list or null"},
	} {
		h := runOf(t, c.line)
		pairs, _ := h.Pair()
		if _, err := Check(h, pairs, c.data, []string{"serializable"}, true); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got the error %v, want one that contains %q", c.line, err, c.want)
		}
	}
}

func TestUnknownModelNamesTheKnown(t *testing.T) {
	if _, err := ParseModels([]string{"read-comitted"}); err == nil || !strings.Contains(err.Error(), "read-committed") {
		t.Errorf("got the error %v, want one that names read-committed", err)
	}
	if got, err := ParseModels(nil); err != nil || !slices.Equal(got, []string{"strong-serializable"}) {
		t.Errorf("got %v, %v, want the default, strong-serializable", got, err)
	}
}

func TestModelsForbidWhatTheyAreKnownToForbid(t *testing.T) {
	for _, c := range []struct{ model, forbidden, allowed string }{
		{"read-uncommitted", "G0 duplicate-elements cyclic-versions", "G1a G1b G1c internal lost-update G-single-item G2-item G0-realtime"},
		{"read-committed", "G0 G1a G1b G1c incompatible-order dirty-update unwritten-read", "internal lost-update G-single-item"},
		{"read-atomic", "G1c internal future-read", "G-single-item lost-update G2-item"},
		{"snapshot-isolation", "lost-update G-single-item G-nonadjacent-item internal", "G2-item G-single-item-realtime"},
		{"repeatable-read", "G2-item lost-update", "G2-item-process"},
		{"serializable", "G2-item internal", "G2-item-realtime G-single-item-process"},
		{"strict-serializable", "G2-item-realtime G-single-item-process G1c-realtime", ""},
	} {
		parsed, err := ParseModels([]string{c.model})
		if err != nil {
			t.Fatal(err)
		}
		forbidden := forbiddenBy(parsed)
		for name := range strings.FieldsSeq(c.forbidden) {
			if !forbidden(name) {
				t.Errorf("%s allows %s", c.model, name)
			}
		}
		for name := range strings.FieldsSeq(c.allowed) {
			if forbidden(name) {
				t.Errorf("%s forbids %s", c.model, name)
			}
		}
	}
}

// This history has a cycle in process order, which strong-session-serializable forbids and strong-read-uncommitted
// allows. Requesting both models must not hide the cycle.
func TestTwoModelsFindWhatEachOfThemFinds(t *testing.T) {
	h := runOf(t, `0 1 ok 0 [["w",1,1]]`, `2 3 ok 1 [["r",1,1],["w",1,2]]`, `4 5 ok 1 [["r",1,1]]`)
	for _, models := range [][]string{{"strong-session-serializable"}, {"strong-session-serializable", "strong-read-uncommitted"}, {"strong-read-uncommitted", "strong-session-serializable"}} {
		if a := check(t, h, Registers, false, models...); !slices.Equal(a.Forbidden, []string{"G-single-item-process"}) {
			t.Errorf("%v: got %v, want only G-single-item-process", models, a.Forbidden)
		}
	}
	if a := check(t, h, Registers, false, "strong-read-uncommitted"); len(a.Forbidden) > 0 {
		t.Errorf("got %v, want no forbidden anomalies", a.Forbidden)
	}
}

// Transactions that take effect one at a time violate no model, even if some writes have an unknown outcome or some
// keys are read twice.
func TestStrictlySerializableHistoriesHaveNoAnomaly(t *testing.T) {
	for seed := range uint64(400) {
		rng := rand.New(rand.NewPCG(seed, 1))
		state, written := map[int]string{}, 0
		var lines []string
		free := make([]int, 4) // when each process may begin its next transaction
		type effect struct{ began, at, ended, process int }
		var all []effect
		for range 40 {
			worker := rng.IntN(len(free))
			began := free[worker] + 1 + rng.IntN(6)
			at := began + 1 + rng.IntN(6)
			free[worker] = at + 1 + rng.IntN(6)
			all = append(all, effect{began: began, at: at, ended: free[worker], process: worker})
		}
		slices.SortFunc(all, func(a, b effect) int { return cmp.Or(a.at-b.at, a.process-b.process) })
		for _, txn := range all {
			outcome := []string{"ok", "ok", "ok", "info", "fail"}[rng.IntN(5)]
			happened := outcome == "ok" || outcome == "info" && rng.IntN(2) == 0
			view := maps.Clone(state)
			var mops []string
			for range 1 + rng.IntN(4) {
				key := rng.IntN(3)
				if rng.IntN(2) == 0 {
					mops = append(mops, fmt.Sprintf(`["r",%d,%s]`, key, cmp.Or(view[key], "null")))
					continue
				}
				written++
				view[key] = fmt.Sprint(written)
				mops = append(mops, fmt.Sprintf(`["w",%d,%d]`, key, written))
			}
			if happened {
				state = view
			}
			lines = append(lines, fmt.Sprintf("%d.%d %d.%d %s %d [%s]", txn.began, txn.process, txn.ended, txn.process, outcome, txn.process, strings.Join(mops, ",")))
		}
		if a := analyse(t, runOf(t, lines...), Registers, "strict-serializable"); len(a.Findings) > 0 {
			t.Fatalf("seed %d: %s: %v\n%s", seed, a.Findings[0].Kind, a.Findings[0].Because, strings.Join(lines, "\n"))
		}
	}
}
