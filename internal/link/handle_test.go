package link_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/link"
)

// echo is a machine that reports each positive command, and after a millisecond its negation. It ignores 0.
type echo struct{ env link.Env[int, int] }

func (echo) View() string { return "" }

func (e echo) Handle(command int) {
	if command != 0 {
		e.env.Report(command)
	}
	if command > 0 {
		e.env.SetTimer(-command, time.Millisecond)
	}
}

// The messages of the test's owners.
type ownerMessage string

const (
	poll  ownerMessage = "poll"
	step  ownerMessage = "step"
	tick  ownerMessage = "tick"
	noise ownerMessage = "noise"
)

// runOwner runs an actor in a simulated node. Handlers take time, and a second actor keeps the owner's mailbox full.
func runOwner(t *testing.T, seed uint64, options []actor.Option, build func(*actor.Context[ownerMessage], *node.Node) func(ownerMessage)) {
	cluster := nodetest.New(t, seed, func(n *node.Node) error {
		owner := actor.Spawn(n, "owner", func(c *actor.Context[ownerMessage]) actor.Actor[ownerMessage] {
			handle := build(c, n)
			return actor.Func[ownerMessage](func(_ *actor.Context[ownerMessage], m ownerMessage) { handle(m) })
		}, options...)
		actor.SpawnTicker(n, "noise", time.Millisecond, noise, owner, owner)
		return nil
	}, 1)
	cluster.Simulator.Busy(300 * time.Microsecond)
	cluster.Run(2 * time.Second)
	cluster.Healthy()
}

func TestCommandsAndReportsSurviveFullMailboxes(t *testing.T) {
	const commands = 200
	for _, policy := range []actor.Overflow{actor.Reject, actor.DropNewest, actor.DropOldest} {
		for seed := range uint64(5) {
			options := []actor.Option{actor.Capacity(1), actor.WhenFull(policy)}
			var echoed, timed, want []int
			runOwner(t, seed, options, func(c *actor.Context[ownerMessage], n *node.Node) func(ownerMessage) {
				h := link.Spawn(c, link.Spec[ownerMessage, int, int]{
					Node: n, Peer: "n1", Poll: poll, Options: options,
					New: func(env link.Env[int, int], _ link.Start) link.Machine[int] { return echo{env} },
					OnReport: func(r int) {
						if r > 0 {
							echoed = append(echoed, r)
						} else {
							timed = append(timed, -r)
						}
					},
				})
				c.After(0, step)
				return func(m ownerMessage) {
					switch {
					case m == poll:
						h.Poll()
					case m == step && len(want) < commands:
						h.Post(0) // fills the link's mailbox
						want = append(want, len(want)+1)
						h.Send(len(want))
						c.After(time.Duration(c.Rand().IntN(4000))*time.Microsecond, step)
					}
				}
			})
			if len(want) != commands || !slices.Equal(echoed, want) || !slices.Equal(timed, want) {
				t.Fatalf("policy %v, seed %d: sent %d commands, and got the reports\n%v\n%v", policy, seed, len(want), echoed, timed)
			}
		}
	}
}

func TestTickerKeepsScheduleWithFullMailbox(t *testing.T) {
	const ms = time.Millisecond
	for name, test := range map[string]struct {
		request func(t *link.Ticker[ownerMessage], now time.Duration)
		want    string // in units of 100 ms
	}{
		"Next": {func(t *link.Ticker[ownerMessage], _ time.Duration) { t.Next(300 * ms) }, "[3 6 9 12 15 18]"},
		"Soon": {func(t *link.Ticker[ownerMessage], _ time.Duration) { t.Soon(300 * ms) }, "[0 3 6 9 12 15 18]"},
		"At":   {func(t *link.Ticker[ownerMessage], now time.Duration) { t.At(2*now + 200*ms) }, "[2 6 14]"},
	} {
		var ticks []int
		options := []actor.Option{actor.Capacity(1), actor.WhenFull(actor.DropOldest)}
		runOwner(t, 1, options, func(c *actor.Context[ownerMessage], _ *node.Node) func(ownerMessage) {
			ticker := link.NewTicker(c, "ticker", tick)
			return func(m ownerMessage) {
				if m == tick {
					ticks = append(ticks, int(c.Elapsed()/(100*ms)))
				}
				test.request(ticker, c.Elapsed()) // has no effect while a tick is pending
			}
		})
		if got := fmt.Sprint(ticks); got != test.want {
			t.Errorf("%s: ticks at %s, want %s", name, got, test.want)
		}
	}
}
