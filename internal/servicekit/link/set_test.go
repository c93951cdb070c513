package link_test

import (
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/servicekit/link"
)

// counting is a machine whose commands are the owner's running total. It reports each number up to the total once, and
// panics the first time that it gets the total panicAt.
type counting struct {
	env      link.Env[int, int]
	reported int
	panicAt  int
}

func (*counting) View() string { return "" }

func (m *counting) Handle(total int) {
	if m.panicAt != 0 && total >= m.panicAt {
		panic("injected")
	}
	for ; m.reported < total; m.reported++ {
		m.env.Report(m.reported + 1)
	}
}

// The messages of the test's owners.
type ownerMessage string

const (
	step  ownerMessage = "step"
	retry ownerMessage = "retry"
	noise ownerMessage = "noise"
)

// runOwner runs an actor in a simulated node. Handlers take time, and a second actor keeps the owner's mailbox full.
func runOwner(t *testing.T, seed uint64, options []actor.Option, build func(*actor.Context[ownerMessage], *node.Node) func(ownerMessage)) *nodetest.Cluster {
	cluster := nodetest.New(t, seed, func(n *node.Node) error {
		owner := actor.Spawn(n, "owner", func(c *actor.Context[ownerMessage]) actor.Actor[ownerMessage] {
			handle := build(c, n)
			return actor.Func[ownerMessage](func(_ *actor.Context[ownerMessage], m ownerMessage) { handle(m) })
		}, options...)
		actor.SpawnTicker(n, "noise", time.Millisecond, noise, owner, owner)
		return nil
	}, 1)
	cluster.AllowPanics = true
	cluster.Simulator.Busy(300 * time.Microsecond)
	cluster.Run(2 * time.Second)
	return cluster
}

// countTo sends a link the totals up to last, in bursts. The first panics incarnations of the link panic halfway. It
// returns the reports, and the number of calls of Resync.
func countTo(t *testing.T, seed uint64, options []actor.Option, last, panics int) (reports []int, resyncs int) {
	cluster := runOwner(t, seed, options, func(c *actor.Context[ownerMessage], n *node.Node) func(ownerMessage) {
		var links *link.Set[ownerMessage, int, int]
		total := 0
		links = link.NewSet(c, retry, link.Spec[int, int]{
			Node: n, Options: options,
			Open: func(int) (string, link.Constructor[int, int]) {
				return "n1", func(env link.Env[int, int], start link.Start) link.Machine[int] {
					if start.Restarts < panics {
						return &counting{env: env, panicAt: last / 2}
					}
					return &counting{env: env}
				}
			},
			OnReport: func(_, r int) { reports = append(reports, r) },
			Resync: func(key, _ int) {
				resyncs++
				links.Send(key, total)
			},
		})
		c.After(0, step)
		return func(m ownerMessage) {
			if m == retry {
				links.Retry()
			}
			if m != step || total == last {
				return
			}
			for range 4 {
				total++
				links.Send(0, total)
			}
			c.After(time.Duration(c.Rand().IntN(4000))*time.Microsecond, step)
		}
	})
	if panics == 0 {
		cluster.Healthy()
	}
	return reports, resyncs
}

func upTo(last int) (all []int) {
	for i := range last {
		all = append(all, i+1)
	}
	return all
}

func TestResyncMakesUpForFullMailboxes(t *testing.T) {
	for _, policy := range []actor.Overflow{actor.Reject, actor.DropNewest, actor.DropOldest} {
		for seed := range uint64(5) {
			for _, capacity := range []int{1, 2, 256} {
				reports, resyncs := countTo(t, seed, []actor.Option{actor.Capacity(capacity), actor.WhenFull(policy)}, 200, 0)
				if !slices.Equal(reports, upTo(200)) || (resyncs == 0) != (capacity == 256) {
					t.Fatalf("policy %v, capacity %d, seed %d: %d calls of Resync, and the reports\n%v",
						policy, capacity, seed, resyncs, reports)
				}
			}
		}
	}
}

// The panics exceed the default budget of restarts.
func TestLinkThatPanicsIsRestartedAndResynced(t *testing.T) {
	for seed := range uint64(5) {
		reports, _ := countTo(t, seed, nil, 200, 6)
		if len(reports) < 200 || !slices.Equal(reports[len(reports)-200:], upTo(200)) {
			t.Fatalf("seed %d: the last incarnation has reported\n%v", seed, reports)
		}
	}
}
