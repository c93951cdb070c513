//go:build check

package planted

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/diagnosis"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// scenario is a node with a mistake, and the faults under which it runs.
type scenario struct {
	workload, name string
	program        program
	faults         string // comma-separated list
	nodes          int    // 3 if zero
	// explained is the minimum percentage of failures that must get a true
	// explanation, first with a seed and then from files alone.
	explained [2]int
}

var scenarios = []scenario{
	{"broadcast", "no retransmission", set{once: true}.program, "partition", 0, [2]int{100, 100}},
	{"broadcast", "no retransmission on a line", set{once: true, line: true}.program, "loss", 4, [2]int{100, 100}},
	{"broadcast", "no retransmission, harmless kills", set{once: true}.program, "loss,kill", 0, [2]int{75, 75}},
	{"broadcast", "no retransmission, encoded values", set{once: true, opaque: true}.program, "partition", 0, [2]int{}},
	{"broadcast", "state in memory", set{volatile: true}.program, "kill", 0, [2]int{100, 100}},
	{"broadcast", "state in memory, partitions", set{volatile: true, batch: true}.program, "kill,partition", 0,
		[2]int{100, 100}},
	{"broadcast", "values not sent", set{withhold: true}.program, "loss", 0, [2]int{100, 100}},
	{"broadcast", "values not sent, harmless kills", set{withhold: true}.program, "kill", 0, [2]int{50, 50}},
	{"broadcast", "values not sent, harmless crash", set{withhold: true, crash: 3 * time.Second}.program, "", 0,
		[2]int{75, 75}},
	{"broadcast", "values not kept", set{discard: true}.program, "loss", 0, [2]int{100, 100}},
	{"broadcast", "no timer", set{noTimer: true}.program, "", 0, [2]int{100, 100}},
	{"broadcast", "no timer, no latency", set{noTimer: true}.program, "no latency", 0, [2]int{100, 100}},
	{"broadcast", "debug line on stdout", set{batch: true, garbage: 2 * time.Second}.program, "", 0, [2]int{100, 100}},
	{"broadcast", "crash", set{batch: true, crash: 2 * time.Second}.program, "", 0, [2]int{100, 100}},
	{"g-set", "no retransmission", set{once: true, batch: true}.program, "loss", 0, [2]int{100, 100}},
	{"g-set", "all state on n0, encoded values", centralSet, "kill", 0, [2]int{75, 0}},
	{"g-set", "read, then write", storedSet, "", 0, [2]int{100, 100}},
	{"g-counter", "read, then write", storedCounter, "", 0, [2]int{100, 100}},
	{"g-counter", "copies of totals", copyingCounter, "", 2, [2]int{100, 100}},
	{"g-counter", "no retry of a cas", casCounter("lin-kv", false), "", 0, [2]int{100, 100}},
	{"g-counter", "stale reads", casCounter("seq-kv", true), "", 0, [2]int{100, 100}},
	{"g-counter", "no retransmission", counter{once: true}.program, "partition", 0, [2]int{100, 75}},
	{"g-counter", "adds dropped and counted twice", counter{forget: true, repeat: true}.program, "loss", 0,
		[2]int{75, 0}},
	{"g-counter", "state in memory", counter{volatile: true}.program, "kill", 0, [2]int{100, 0}},
	{"pn-counter", "read, then write", storedCounter, "", 0, [2]int{100, 100}},
	{"pn-counter", "adds counted twice", counter{repeat: true}.program, "loss", 0, [2]int{100, 0}},
	{"pn-counter", "adds dropped, harmless kills", counter{forget: true}.program, "kill", 0, [2]int{75, 0}},
	{"echo", "text of the previous request", staleEcho, "", 1, [2]int{100, 100}},
	{"unique-ids", "counter in memory", volatileIDs, "kill", 0, [2]int{100, 100}},
	{"unique-ids", "ranges overlap, harmless kills", collidingIDs, "kill", 0, [2]int{}},
	{"lin-kv", "cas in two steps", twoStepCAS, "", 0, [2]int{50, 50}},
	{"lin-kv", "asynchronous replication", asyncRegisters, "partition", 0, [2]int{25, 25}},
	{"lin-kv", "failed writes take effect", lyingRegisters, "", 1, [2]int{50, 50}},
	{"kafka", "read, then write", kafka{racy: true}.program, "", 0, [2]int{75, 75}},
	{"kafka", "polls skip, harmless lost updates", kafka{skip: true}.program, "", 0, [2]int{75, 75}},
	{"txn-rw-register", "asynchronous replication", asyncTransactions, "partition", 0, [2]int{50, 50}},
	{"txn-list-append", "read, then write", racyLists, "", 0, [2]int{50, 50}},
	{"lock", "each node grants locks", localLocks, "", 0, [2]int{100, 100}},
	{"lock", "locks in memory", localLocks, "kill", 1, [2]int{}},
}

func (s *scenario) options(seed uint64) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.Seed, o.NodeCount, o.Rate, o.LatencyMs = s.workload, seed, 3, 20, 20
	o.TimeLimit, o.Recovery, o.NemesisInterval = 4*time.Second, 2*time.Second, time.Second
	if s.nodes > 0 {
		o.NodeCount = s.nodes
	}
	for fault := range strings.SplitSeq(s.faults, ",") {
		switch fault {
		case "loss":
			o.Loss = 0.1
		case "no latency":
			o.LatencyMs = 0
		case "kill":
			o.Nemesis, o.ClientTimeout = append(o.Nemesis, fault), 500*time.Millisecond
		case "partition":
			o.Nemesis = append(o.Nemesis, fault)
		}
	}
	switch s.workload {
	case "lin-kv":
		o.Concurrency, o.Rate = "2n", 60
	case "kafka":
		o.Concurrency, o.Rate, o.Operations.KeyCount = "2n", 60, 2
	case "txn-rw-register":
		o.ConsistencyModels = []string{"serializable"}
	}
	return o
}

// explanations performs a run and returns two explanations: one that uses the
// seed, and one from the files alone. failed is false if the workload's checker
// found nothing, unless the run requires availability and is invalid.
func (s *scenario) explanations(t *testing.T, o testbench.Options) (both [2]explanation, truth truth, failed bool) {
	t.Helper()
	files := make(stored.Memory)
	recording, err := stored.NewRecordingTo(files.Create, 0)
	if err != nil {
		t.Fatal(err)
	}
	out, w := s.program.run(o, recording)
	if err := recording.Close(); err != nil || out.Err != nil {
		t.Fatal(err, out.Err)
	}
	if out.Results.Workload.Verdict() != checker.Invalid && (o.Availability == "" || out.Results.Valid != checker.Invalid) {
		return both, truth, false
	}
	workload, err := o.Workloads.Named(o.Workload)
	if err != nil {
		t.Fatal(err)
	}
	run, err := trace.Held(files.Texts(), workload.Values)
	if err != nil {
		t.Fatal(err)
	}
	again := func(o testbench.Options, to testbench.Recorder) testbench.Outcome {
		out, _ := s.program.run(o, to)
		return out
	}
	both = [2]explanation{{diagnosis.Explain(model.Of(run), again, &out), run}, {diagnosis.Explain(model.Of(run), nil, &out), run}}
	truth = truthOf(&out, w)
	r := truth.record
	truth.facts = min(r.checkFacts(t, both[0].Text), r.checkFacts(t, both[1].Text))
	return both, truth, true
}

// tally counts explanations.
type tally struct{ right, silent, wrong int }

func (c tally) String() string { return fmt.Sprintf("%4d %6d %5d", c.right, c.silent, c.wrong) }

func TestNoExplanationIsFalse(t *testing.T) {
	runs := int(testscale.Size(2, 2, 4, 8)) // failed runs for each scenario
	var totals [2]tally
	table := fmt.Sprintf("\n%-54s %-20s %s\n%54s %-20s %[5]s\n", "", "with a seed", "from files", "",
		"true silent false")
	covered := map[string]bool{}
	for _, s := range scenarios {
		covered[s.workload] = true
		t.Run(s.workload+"/"+s.name, func(t *testing.T) {
			counts := s.count(t, runs)
			table += fmt.Sprintf("%-16s %-37s %-20v %v\n", s.workload, s.name, counts[0], counts[1])
			for i, c := range counts {
				totals[i] = tally{totals[i].right + c.right, totals[i].silent + c.silent, totals[i].wrong + c.wrong}
				if c.right < s.explained[i]*runs/100 && (runs > 2 || s.explained[i] == 100) {
					t.Errorf("%d of %d failures are explained, want at least %d%%", c.right, runs, s.explained[i])
				}
			}
		})
	}
	t.Logf("%s%-54s %-20v %v", table, "total", totals[0], totals[1])
	for _, name := range builtin.Workloads().Names() {
		if !covered[name] {
			t.Errorf("workload %s has no scenario", name)
		}
	}
}

// count checks and tallies the explanations of the first runs that fail.
func (s *scenario) count(t *testing.T, runs int) (counts [2]tally) {
	for seed, found := uint64(1), 0; found < runs; seed++ {
		if seed > uint64(20*runs) {
			t.Fatalf("only %d of %d seeds fail", found, seed)
		}
		both, truth, failed := s.explanations(t, s.options(seed))
		if !failed {
			continue
		}
		found++
		for i, e := range both {
			statements := e.statements(t, truth.missing)
			switch wrong := slices.IndexFunc(statements, func(st statement) bool { return !truth.confirms(st) }); {
			case wrong >= 0:
				counts[i].wrong++
				t.Errorf("seed %d, %s: %+v is false in\n%s", seed, modes[i], statements[wrong], e)
			case len(statements) > 0:
				counts[i].right++
			case e.Cause.Mechanism == "":
				counts[i].silent++
			default:
				t.Errorf("seed %d, %s: the test does not know the claim of\n%s", seed, modes[i], e)
			}
			if *show {
				t.Logf("seed %d, %s, %d statements: %s", seed, modes[i], len(statements), e)
			}
		}
	}
	return counts
}

var (
	modes = [2]string{"with a seed", "from files"}
	show  = flag.Bool("show", false, "log every explanation")
)

// truth is what really happened in a failed run.
type truth struct {
	record  record
	ledger  []entry
	facts   int    // number of facts that were checked in each explanation, at least
	value   string // the lost value or the key that the report is about, if any
	missing string // the node that is missing that value, if any
	reader  string // the node whose sum is wrong, if any
	excess  int64  // the error in that sum
}

func truthOf(out *testbench.Outcome, w *world) truth {
	t := truth{record: record{out, w.sent}, ledger: w.ledger}
	if lost := out.Results.FirstLost(); lost != nil {
		t.value = string(lost.Value)
		t.missing = out.Meta.NodeOf(lost.LastMissed.Process)
	} else if len(out.Results.Witnesses) == 0 {
		return t
	} else if first := out.Results.Witnesses[0]; first.Kind == checker.WrongSum {
		t.reader, t.excess = out.Meta.NodeOf(first.Known.Process), decode[int64](first.Value)
		for _, op := range out.History {
			if op.F == "add" && op.Type == history.OK {
				t.excess -= decode[int64](op.Value)
			}
		}
	} else if first.Kind == checker.NotLinearizable {
		t.value = string(first.Value)
	} else if len(first.Keys) > 0 {
		t.value = first.Keys[0]
	}
	return t
}

// statement is a cause that an explanation names. Fields that the claim does not give are empty.
type statement struct {
	cause                 cause
	node, victim, subject string
	at                    time.Duration
}

// confirms reports whether the ledger has the cause, and whether the cause changes a sum in the right direction.
func (t *truth) confirms(s statement) bool {
	agree := func(a, b string) bool { return a == "" || b == "" || a == b }
	return slices.ContainsFunc(t.ledger, func(e entry) bool {
		e.subject, _, _ = strings.Cut(e.subject, "#")
		return e.cause == s.cause && agree(e.node, s.node) && agree(e.victim, s.victim) &&
			agree(e.subject, s.subject) && agree(e.subject, t.value) && agree(e.victim, t.reader) &&
			e.change*t.excess >= 0 && (s.at == 0 || s.at == e.at)
	})
}

func seconds(text string) time.Duration {
	s, err := strconv.ParseFloat(text, 64)
	if err != nil {
		panic(err)
	}
	return time.Duration(s * float64(time.Second))
}
