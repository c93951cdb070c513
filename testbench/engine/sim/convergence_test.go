package sim_test

import (
	"testing"
	"time"

	"eddy/internal/cluster/network"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/broadcast"
)

func TestConvergenceEndsWhenTheLastNodeHasAValue(t *testing.T) {
	c := sim.Converging(&workload.Workload{Name: "rumours", Values: []string{"rumour", "rumours"}}, 3)
	for _, m := range []struct {
		at         time.Duration
		dest, body string
	}{
		{10, "n0", `{"type":"tell","rumour":"a"}`},
		{15, "c1", `{"type":"tell_ok","rumour":"a"}`},
		{30, "n1", `{"type":"spread","rumours":["a","b"]}`},
		{45, "n1", `{"type":"spread","rumours":["a"]}`},
		{50, "n2", `{"type":"spread","rumours":["a"]}`},
		{60, "n2", `not JSON`},
	} {
		c.Received(m.at*time.Millisecond, &network.Message{Src: "n9", Dest: m.dest, Body: []byte(m.body)})
	}
	if q := c.Latencies(); q == nil || q.MinMs != 40 || q.MaxMs != 40 {
		t.Errorf("the latencies are %+v: expected only that of a, which took 40 ms; b never reached n0 and n2", q)
	}
	if w := broadcast.New(); sim.Converging(&w, 3) != nil {
		t.Error("broadcast measures its latencies twice")
	}
}
