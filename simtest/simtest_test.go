package simtest

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/gossip"
	"eddy/workload/broadcast"
	"eddy/workload/linkv"
)

// recorder is a testing.TB that records failures and messages instead of reporting them.
type recorder struct {
	testing.TB
	output strings.Builder
	failed bool
}

func (r *recorder) Errorf(format string, args ...any) {
	r.failed = true
	fmt.Fprintf(&r.output, format+"\n", args...)
}
func (r *recorder) Logf(format string, args ...any) { fmt.Fprintf(&r.output, format+"\n", args...) }
func (r *recorder) Log(args ...any)                 { fmt.Fprintln(&r.output, args...) }
func (r *recorder) Error(args ...any)               { r.Errorf("%s", fmt.Sprint(args...)) }
func (r *recorder) Fatal(args ...any)               { r.Errorf("%v", args...); panic(r) }

// record runs f with a recorder. The files of failed runs go to a directory of the test's own: another process may run
// the same test.
func record(t *testing.T, f func(testing.TB)) *recorder {
	t.Setenv("TMPDIR", t.TempDir())
	r := &recorder{TB: t}
	func() {
		defer func() {
			if p := recover(); p != nil && p != any(r) {
				panic(p)
			}
		}()
		f(r)
	}()
	return r
}

func flooding(ack gossip.Ack) Cluster {
	return Cluster{
		Service:  gossip.Broadcast(gossip.Config{Dissemination: gossip.Flood, Ack: ack}),
		Workload: broadcast.New(), Faults: []string{"partition"}, Seeds: 20,
	}
}

func TestAServiceThatLosesNothingPasses(t *testing.T) {
	r := record(t, func(tb testing.TB) { Run(tb, flooding(gossip.AckEach)) })
	if r.failed || !strings.Contains(r.output.String(), "seeds: ") {
		t.Errorf("want a test that passes and reports its seeds, got:\n%s", r.output.String())
	}
}

func TestSeedOffsetSkipsSeeds(t *testing.T) {
	c := flooding(gossip.AckNone)
	c.SeedOffset = 7000
	for _, r := range []*recorder{
		record(t, func(tb testing.TB) { Run(tb, c) }), record(t, func(tb testing.TB) { Finds(tb, c, "values lost") }),
	} {
		if !strings.Contains(r.output.String(), "seed 70") {
			t.Errorf("expected a failure of a seed above 7000:\n%s", &r.output)
		}
	}
}

func TestAFailureIsShrunkReportedAndCanBeReplayed(t *testing.T) {
	c := flooding(gossip.AckNone)
	r := record(t, func(tb testing.TB) { Run(tb, c) })
	text := r.output.String()
	for _, want := range []string{"lost", "INVALID", "What went wrong first", "never retransmitted it to n", "replay: go test -run '^TestAFailureIsShrunkReportedAndCanBeReplayed$' -eddy.seed=", "files "} {
		if !strings.Contains(text, want) {
			t.Errorf("the failure does not say %q:\n%s", want, text)
		}
	}
	var seed uint64
	_, command, _ := strings.Cut(text, "-eddy.seed=")
	if _, err := fmt.Sscan(command, &seed); err != nil {
		t.Fatal(err)
	}
	_, smaller, _ := strings.Cut(strings.TrimSpace(command), "-eddy.smaller=")
	if smaller == "" {
		t.Error("it was not shrunk")
	}
	again := record(t, func(tb testing.TB) { c.replay(tb, c.options(seed), smaller) })
	if !again.failed || !strings.Contains(again.output.String(), "INVALID") {
		t.Errorf("the replay: %s", again.output.String())
	}
	_, dir, _ := strings.Cut(again.output.String(), "files ")
	dir, _, _ = strings.Cut(strings.TrimSpace(dir), "\n")
	if _, err := os.Stat(dir + "/messages.jsonl"); err != nil {
		t.Errorf("the files of the run: %v", err)
	}
	_ = os.RemoveAll(dir)
}

func TestAnInvariantIsCheckedAfterEveryStep(t *testing.T) {
	c := flooding(gossip.AckEach)
	service, steps := c.Service, 0
	c.Service, c.Start, c.Seeds = nil, func(k *Checks) node.Service {
		k.Always("there are few steps", func() error {
			if steps++; steps > 1000 {
				return errors.New("there were more than 1000")
			}
			return nil
		})
		return service
	}, 1
	r := record(t, func(tb testing.TB) { Run(tb, c) })
	if text := r.output.String(); !strings.Contains(text, "invariant there are few steps is broken") || !strings.Contains(text, "there were more than 1000") {
		t.Errorf("want the broken invariant and its explanation, got:\n%s", text)
	}
}

func TestAStateThatNoSeedReachesFailsTheTest(t *testing.T) {
	for _, reach := range []bool{true, false} {
		c := flooding(gossip.AckEach)
		service := c.Service
		c.Service, c.Start, c.Seeds = nil, func(k *Checks) node.Service {
			k.Sometimes("the moon is full", func() bool { return reach })
			return service
		}, 2
		r := record(t, func(tb testing.TB) { Run(tb, c) })
		if r.failed == reach || !reach && !strings.Contains(r.output.String(), `reached "the moon is full"`) {
			t.Errorf("reached %v: %s", reach, r.output.String())
		}
	}
}

func TestAClusterThatMakesNoSenseIsRefused(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Cluster)
		want   string
	}{
		{"no service", func(c *Cluster) { c.Service = nil }, "one of Service, Start and Program"},
		{"no workload", func(c *Cluster) { c.Workload.Name = "" }, "a workload has no name: set its Name field"},
		{"no fault of that name", func(c *Cluster) { c.Faults = []string{"flood"} }, "flood"},
		{"a cluster of less than a node", func(c *Cluster) { c.Nodes = -1 }, "node-count"},
	} {
		cluster := flooding(gossip.AckEach)
		c.change(&cluster)
		r := record(t, func(tb testing.TB) { Run(tb, cluster) })
		if !r.failed || !strings.Contains(r.output.String(), c.want) {
			t.Errorf("%s: %s; want %s", c.name, r.output.String(), c.want)
		}
	}
}

func TestFindsSaysWhatElseFailed(t *testing.T) {
	r := record(t, func(tb testing.TB) { Finds(tb, flooding(gossip.AckNone), "not linearizable") })
	if !r.failed || !strings.Contains(r.output.String(), `none of 20 seeds failed with "not linearizable"; failures of other kinds: map[`) {
		t.Errorf("want a failure that lists the other kinds of failures in the 20 seeds, got:\n%s", r.output.String())
	}
}

func TestFindsSaysThatAllWereValid(t *testing.T) {
	c := flooding(gossip.AckEach)
	c.Seeds = 2
	r := record(t, func(tb testing.TB) { Finds(tb, c, "lost values") })
	if !r.failed || !strings.Contains(r.output.String(), `none of 2 seeds failed with "lost values"; all were valid`) {
		t.Errorf("want a failure that says that both seeds were valid, got:\n%s", r.output.String())
	}
}

func TestASmallerRunNeedsItsSeed(t *testing.T) {
	*smallerFlag = "nodes=2"
	defer func() { *smallerFlag = "" }()
	r := record(t, func(tb testing.TB) { Run(tb, flooding(gossip.AckEach)) })
	if !r.failed || !strings.Contains(r.output.String(), "requires -eddy.seed") {
		t.Errorf("want a failure that asks for -eddy.seed, got:\n%s", r.output.String())
	}
}

func TestTheShapeOfAFuzzedRunStaysWithinItsBounds(t *testing.T) {
	c := flooding(gossip.AckEach)
	o := c.shaped(7, []byte{0, 255, 4, 200, 49})
	if len(o.Nemesis) != 0 || o.NodeCount != 1+255%10 || o.Rate != 80 || o.LatencyMs != 200 || o.NemesisInterval != 5*time.Second || o.Seed != 7 {
		t.Errorf("got %+v, want no faults, %v nodes, the rate 80, a latency of 200 ms, "+
			"a nemesis interval of 5s and seed 7", o, 1+255%10)
	}
	plain, same := c.options(7), c.shaped(7, nil)
	plain.Workloads, same.Workloads = nil, nil
	if fmt.Sprintf("%+v", plain) != fmt.Sprintf("%+v", same) {
		t.Errorf("without a shape: %+v", same)
	}
}

func TestGroupsOfWorkersAreThereWithoutAsking(t *testing.T) {
	c := Cluster{Service: gossip.Broadcast(gossip.Config{}), Workload: linkv.New(), Nodes: 3}
	if o := c.options(1); o.Validate() != nil || o.Workers() != 6 {
		t.Errorf("%d workers, %v", o.Workers(), o.Validate())
	}
}

func FuzzBroadcast(f *testing.F) {
	Fuzz(f, flooding(gossip.AckEach))
}
