package actorevents

import (
	"encoding/json"
	"testing"
	"time"

	"eddy/actor"
	"eddy/workload/history"
)

func TestOnlyAFaultOfItsOwnDiskExcusesAPanic(t *testing.T) {
	fault := func(at time.Duration, f, value string) history.Op {
		return history.Op{Time: at, Process: history.Nemesis, Type: history.Info, F: f, Value: json.RawMessage(value)}
	}
	h := history.History{
		fault(2*time.Second, "start-disk", `"one"`), fault(2*time.Second, "start-disk", `{"n0":"sync","n2":"slow"}`),
		fault(4*time.Second, "stop-disk", `null`), fault(4*time.Second, "stop-disk", `{"n0":"repaired","n2":"repaired"}`),
	}

	for _, c := range []struct {
		node    string
		seconds []time.Duration
		want    int
	}{
		{"n0", []time.Duration{3}, 0},
		{"n1", []time.Duration{3}, 1},
		{"n2", []time.Duration{3}, 1},
		{"n0", []time.Duration{1}, 1},
		{"n0", []time.Duration{3, 8, 9}, 1},
	} {
		var l Log
		for _, at := range c.seconds {
			l.Add(c.node, at*time.Second, &actor.Record{Kind: actor.RecordPanic, Err: &actor.PanicError{Value: "x"}})
		}
		if got := l.Panics(h); len(got) != c.want {
			t.Errorf("panics on %s at %d s give %+v, want %d problems", c.node, c.seconds, got, c.want)
		}
	}
}
