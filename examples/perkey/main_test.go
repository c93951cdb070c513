package main

import (
	"fmt"
	"math"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

func Example() {
	main()
	// Output:
	// 1.6s ann [1 2]
	// 2.2s bob [3]
	// 2.4s ann [4]
}

// start starts a bank whose ledger calls record.
func start(on actor.Executor, record func(statement), options ...actor.Option) (*actor.System, actor.Ref[message]) {
	sys := actor.NewSystem("bank", on)
	ledger := actor.Spawn(sys, "ledger", func(*actor.Context[statement]) actor.Actor[statement] {
		return actor.Func[statement](func(_ *actor.Context[statement], s statement) { record(s) })
	})
	return sys, actor.Spawn(sys, "bank", newBank(ledger, options...))
}

// terminate ends an account without the bank's protocol, as a failure does.
type terminate struct{ key string }

func (m terminate) handle(b *bank, _ *actor.Context[message]) { b.accounts[m.key].to.Stop() }

// Two deposits race with the end of the actor that has applied the first one.
func TestEveryOrderAppliesExactlyTheAcknowledgedDeposits(t *testing.T) {
	for name, test := range map[string]struct {
		pause     time.Duration
		options   []actor.Option
		terminate bool
		rejection error // the error that some orders must cause, and the only one that is allowed
	}{
		"idle":       {pause: idleTimeout},
		"full":       {pause: idleTimeout, options: []actor.Option{actor.Capacity(1), actor.WhenFull(actor.Reject)}, rejection: actor.ErrFull},
		"terminated": {pause: idleTimeout / 2, terminate: true, rejection: actor.ErrStopped},
	} {
		t.Run(name, func(t *testing.T) {
			var rejected, respawned bool
			result := actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
				var applied [][]int
				sys, bank := start(sim, func(s statement) { applied = append(applied, s.amounts) }, test.options...)
				outcomes := make(map[int]error)
				actor.Spawn(sys, "client", func(c *actor.Context[[]int]) actor.Actor[[]int] {
					c.After(0, []int{1})
					c.After(test.pause, []int{2, 3})
					return actor.Func[[]int](func(c *actor.Context[[]int], amounts []int) {
						if test.terminate && amounts[0] > 1 {
							bank.Send(terminate{"ann"})
						}
						for _, n := range amounts {
							actor.AskFor(c, bank, math.MaxInt64, func(r actor.Reply[struct{}]) message { return deposit{"ann", n, r} },
								func(a actor.Answer[struct{}]) { outcomes[n] = a.Err })
						}
					})
				})
				sim.Run(time.Minute)
				var acknowledged []int
				for n := 1; n <= 3; n++ {
					if err, ended := outcomes[n]; !ended || err != nil && err != test.rejection {
						return fmt.Errorf("deposit %d is lost; the outcomes are %v", n, outcomes)
					} else if err == nil {
						acknowledged = append(acknowledged, n)
					}
				}
				if !slices.Equal(slices.Concat(applied...), acknowledged) {
					return fmt.Errorf("applied %v, but acknowledged %v", applied, acknowledged)
				}
				rejected, respawned = rejected || len(acknowledged) < 3, respawned || len(applied) > 1
				return nil
			})
			if result.NotCovered != "" || !respawned || rejected != (test.rejection != nil) {
				t.Errorf("%+v; a second actor: %v; a rejection: %v", result, respawned, rejected)
			}
		})
	}
}

func TestMemoryFollowsActiveKeys(t *testing.T) {
	const active = 1000
	keys := int(testscale.Size(10_000, 10_000, 100_000, 1_000_000))
	test := func(t *testing.T, on actor.Executor, run func(time.Duration)) {
		applied := 0
		sys, bank := start(on, func(s statement) { applied += len(s.amounts) })
		heapAfter := func(first, last int) int64 {
			for key := first; key <= last; key++ {
				_, err := actor.Call(bank, time.Second, func(r actor.Reply[struct{}]) message { return deposit{strconv.Itoa(key), 1, r} })
				if err != nil {
					t.Fatal(err)
				}
				if key%active == 0 {
					run(2 * idleTimeout)
				}
			}
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			return int64(stats.HeapAlloc)
		}
		early, late := heapAfter(1, 5*active), heapAfter(5*active+1, keys)
		t.Logf("the heap has %d bytes after %d keys, and %d after %d", early, 5*active, late, keys)
		if late-early > 2<<20 {
			t.Error("the heap grows with the number of keys")
		}
		if err := sys.Stop(time.Second); err != nil || applied != keys {
			t.Errorf("%d of %d deposits were applied: %v", applied, keys, err)
		}
	}
	t.Run("simulated", func(t *testing.T) {
		sim := actor.NewSimulator(1)
		test(t, sim, sim.Run)
	})
	t.Run("live", func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, actor.Live(), time.Sleep) }) })
}
