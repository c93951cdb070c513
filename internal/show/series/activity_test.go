package series

import (
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/history"
)

const ms = time.Millisecond

// handle adds the given number of messages for each shard to every 100 ms of a second, from some time on.
func handle(a *Activity, from, took time.Duration, counts map[string]int) {
	for at := from; at < from+time.Second; at += 100 * ms {
		for shard, count := range counts {
			for i := range count {
				a.Add(&trace.Record{At: at + time.Duration(i)*took, Took: took, Kind: trace.Receive, Node: "n0", Actor: shard})
			}
		}
	}
}

func TestShardThatIsHotUnderLoadComesFirst(t *testing.T) {
	for took, want := range map[time.Duration]string{
		2 * ms: `amounts actors: % of the time in handlers
			n0 log/1: 0=70 1000000=0
			n0 log/0: 0=10 1000000=0 3000000=100 4000000=0`,
		0: `amounts actors: messages per second
			n0 log/1: 0=350 1000000=0
			n0 log/0: 0=50 1000000=0 3000000=500 4000000=0`,
	} {
		a := NewActivity(0, 4*time.Second, model.Period{Until: time.Second})
		handle(a, 0, took, map[string]int{"log/0": 5, "log/1": 35})
		handle(a, 3*time.Second, took, map[string]int{"log/0": 50}) // These are the final reads.
		c := a.chart(4e6)
		if expect(t, []picture.Chart{c}, want); !strings.HasPrefix(c.Note, "n0 log/1 is much busier") {
			t.Errorf("the note is %q", c.Note)
		}
	}
}

func TestMetricsShowBusyActorsWithoutATrace(t *testing.T) {
	a := NewActivity(0, 2*time.Second, model.Period{Until: 2 * time.Second})
	for second, busy := range []time.Duration{600 * ms, 200 * ms} {
		actors := []actor.Metrics{{Path: "set", Handled: 10, Busy: busy}, {Path: "idle"}}
		_ = a.AddMetrics(&trace.MetricsLine{Node: "n0", At: time.Duration(second+1) * time.Second, Interval: time.Second, Actors: actors})
	}
	c := a.chart(4e6)
	if expect(t, []picture.Chart{c}, "amounts actors: % of the time in handlers\nn0 set: 0=60 1000000=20 2000000=0"); !strings.Contains(c.Note, "n0 set, with 40 %") {
		t.Errorf("the note is %q", c.Note)
	}
}

func TestLatencyIsDrawnWithoutFaultsAndWithoutTheFinalPhase(t *testing.T) {
	run := Input{To: time.Second}
	for i, final := range []bool{false, true} {
		began, ended := time.Duration(i)*500*ms, time.Duration(i)*900*ms+3*ms
		done := &history.Op{Type: history.OK, Time: ended, F: "echo"}
		run.Operations = append(run.Operations, model.Operation{Invocation: done, Completion: done, Node: "n0", Began: began, Ended: ended, Outcome: model.OK, Final: final})
	}
	expect(t, new(Facts).Charts(run), "amounts latency: ms that each successful request took, at its reply\nn0: 3000=3")
}

func TestLastBarEndsWithTheRun(t *testing.T) {
	a := NewActivity(0, 950*ms, model.Period{Until: time.Second})
	a.step = 100 * ms
	handle(a, 0, 2*ms, map[string]int{"set": 5})
	expect(t, new(Facts).Charts(Input{Activity: a, To: 950 * ms}), "amounts actors: % of the time in handlers\nn0 set: 0=10 950000=0")
}

func TestChartOfTimeoutsHasAPlainTitle(t *testing.T) {
	var f Facts
	f.Add(&trace.Record{At: ms, Kind: trace.Timeout, Node: "n0", Actor: model.RPC, About: "silent", Peer: "n1", Last: 1})
	expect(t, f.Charts(Input{To: time.Second}), "lines calls to nodes and stores that have timed out\nn0: 1000=1")
}

func TestWriterOfTheOutputCanBeTheBusiestActor(t *testing.T) {
	a := NewActivity(0, time.Second, model.Period{Until: time.Second})
	handle(a, 0, ms, map[string]int{"set": 10})
	a.Add(&trace.Record{At: 700 * ms, Took: 300 * ms, Kind: trace.Send, Node: "n0", Actor: trace.Stdout})
	if note := a.chart(1e6).Note; !strings.Contains(note, "n0 stdout, with 30 %") {
		t.Errorf("the note is %q", note)
	}
}
