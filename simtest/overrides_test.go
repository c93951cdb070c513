package simtest

import (
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/testbench"
)

func TestOptionsSetTheIntervalOfATicker(t *testing.T) {
	c := mistaken(func(map[int]bool, int) (bool, bool) { return true, true })
	c.Stalls = StallsOff // A stall would delay the ticks.
	withoutTicker := c.Service
	c.Start = func(k *Checks) node.Service {
		var ticks []time.Duration
		k.Sometimes("the period is 70 ms", func() bool {
			return len(ticks) > 1 && ticks[1]-ticks[0] == 70*time.Millisecond
		})

		return func(n *node.Node) error {
			clock := actor.Spawn(n, "clock", func(*actor.Context[int]) actor.Actor[int] {
				return actor.Func[int](func(c *actor.Context[int], _ int) { ticks = append(ticks, c.Elapsed()) })
			})
			actor.SpawnTicker(n, "ticker", time.Second, 0, clock)
			return withoutTicker(n)
		}
	}
	c.Service = nil

	for override, want := range map[string]string{
		"ticker:interval=70ms": "",
		"ticker:interval=80ms": "the period is 70 ms",
		"clock:interval=70ms":  "clock has no interval",
	} {
		c.Options = func(o *testbench.Options) { o.Overrides = []string{override} }
		r := record(t, func(tb testing.TB) { Run(tb, c) })
		if r.failed != (want != "") || !strings.Contains(r.output.String(), want) {
			t.Errorf("%s: failed %v, want %q in the output\n%s", override, r.failed, want, &r.output)
		}
	}
}
