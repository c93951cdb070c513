package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/searches"
	"eddy/internal/sweeps"
	"eddy/internal/sweeps/search"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// In some of these seeds, every client is waiting for a paused node.
func TestVacuousSeedsAreCountedApart(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit = "broadcast", 1, 1, 2*time.Second
	o.Nemesis, o.NemesisInterval, o.Seed = []string{"pause"}, time.Second, 1
	s, err := eddy.NewSimulation(o, nil, report.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	b := sweeps.Sweep{Base: s, First: 1, Count: 40}
	r, err := b.Run(t.Context(), func(int, int) {})
	if err != nil || len(r.Vacuous) == 0 || len(r.Failures) != 0 || len(r.Valid) == 0 || len(r.All) != 40 || r.Status() != 0 {
		t.Fatalf("%d vacuous, %d failed, %d valid of %d, status %d", len(r.Vacuous), len(r.Failures), len(r.Valid), len(r.All), r.Status())
	}
	path := filepath.Join(t.TempDir(), "sweep.json")
	if err := outfile.WriteJSON(path, b.File(&r, nil)); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	var file sweeps.File
	if err == nil {
		err = json.Unmarshal(text, &file)
	}
	if err != nil || file.Made != 40 || file.Vacuous != len(r.Vacuous) || file.Valid+file.Vacuous != 40 || file.Runs[39].Seed != 40 {
		t.Errorf("got %+v, %v, want the seeds 1 to 40, of which %v are vacuous and the others valid",
			file, err, len(r.Vacuous))
	}
}

// Within one second, lin-kv is unlikely to compare and set an existing value, and the other workloads may not add
// anything.
func TestShortRunsWithoutFaultsAreVacuous(t *testing.T) {
	t.Parallel()
	for _, workload := range []string{"lin-kv", "broadcast", "txn-rw-register", "txn-list-append"} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.Seed = workload, 1, "2n", 1, time.Second, 1
		b := sweeps.Sweep{Base: eddytest.Simulation(t, o, ""), First: 1, Count: 20}
		r, err := b.Run(t.Context(), func(int, int) {})
		if err != nil || len(r.Vacuous) == 0 || len(r.Failures) != 0 || len(r.All) != 20 {
			t.Errorf("%s: %d vacuous, %d failed of %d, %v", workload, len(r.Vacuous), len(r.Failures), len(r.All), err)
		}
	}
}

// rejectingNode is a node that replies to every request of the workload with an error.
type rejectingNode struct {
	sim.Process
	code int
	out  func([]byte)
}

func (rejectingNode) Err() error       { return nil }
func (rejectingNode) Identity() string { return "" }

func (n rejectingNode) Config(*testbench.Options, []string, func(string, []byte)) sim.Config {
	return sim.Config{Start: func(_ *actor.Simulator, _ string, out func([]byte)) sim.Process {
		return rejectingNode{code: n.code, out: out}
	}}
}

func (n rejectingNode) Feed(line []byte) {
	var m struct {
		Src, Dest string
		Body      struct {
			Type string
			ID   int `json:"msg_id"`
		}
	}
	if err := json.Unmarshal(line, &m); err != nil {
		panic(err)
	}
	reply := fmt.Sprintf(`"error","code":%d`, n.code)
	if m.Body.Type == "init" {
		reply = `"init_ok"`
	} else if n.code == malformed {
		reply = `"unexpected"`
	}
	n.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"in_reply_to":%d,"type":%s}}`, m.Dest, m.Src, m.Body.ID, reply))
}

// malformed is a code that makes a rejectingNode send a reply of a wrong type instead of an error.
const malformed = -1

func TestVacuousSweepShowsTheErrorAndACommand(t *testing.T) {
	t.Parallel()
	for code, longerMayHelp := range map[int]bool{20: false, 13: false, 11: true, malformed: false} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Nemesis = "g-counter", 3, 20, 2*time.Second, []string{"partition"}
		b := sweeps.Sweep{Base: eddytest.Simulation(t, o, ""), First: 1, Count: 3}
		b.Base.Programs = rejectingNode{code: code}
		r, err := b.Run(t.Context(), func(int, int) {})
		if err != nil || len(r.Vacuous) != 3 || r.Status() != 1 {
			t.Fatalf("error %d: %d vacuous, status %d, %v", code, len(r.Vacuous), r.Status(), err)
		}
		var out strings.Builder
		searches.PrintVacuous(&out, b, &r, search.Random)
		text, want := out.String(), fmt.Sprintf("seed 1: error %d (", code)
		if code == malformed {
			want = "sent a malformed reply to "
		}
		if !strings.Contains(text, want) || !strings.Contains(text, b.Planned(1).Command()) ||
			strings.Contains(text, "Use a longer") != longerMayHelp {
			t.Errorf("error %d: want %q, the command of a run, and advice on a longer run only if it may help, "+
				"got:\n%s", code, want, text)
		}
	}
}
