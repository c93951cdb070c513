package kafka

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/test/testscale"
	"eddy/kafka/internal/mailbox"
	"eddy/simtest"
	"eddy/testbench"
	workload "eddy/workload/kafka"
)

// sabotage is a timer message that makes the broker panic, or a link about every second for 10 s.
type sabotage struct{ broker bool }

func (sabotage) MessageType() string { return "sabotage" }
func (sabotage) ForBroker()          {}

// saboteur is a broker that handles sabotage.
type saboteur struct {
	*broker
	linkRestarted bool
}

func (s *saboteur) Receive(c *mailbox.Context, m mailbox.Message) {
	act, isSabotage := m.(sabotage)
	switch {
	case !isSabotage:
		s.broker.Receive(c, m)
		return
	case act.broker:
		panic("injected")
	case c.Elapsed() < 10*time.Second:
		c.After(c.Rand().N(2*time.Second), act)
	}
	if s.peers.CrashLink(c.Rand().IntN(len(s.peers.IDs()))) > 0 {
		s.linkRestarted = true
	}
}

// sabotaged returns the service, with a sabotage of the first broker after the given time.
func sabotaged(config Config, after time.Duration, act sabotage) node.Service {
	return func(n *node.Node) error {
		newSaboteur := func(
			c *mailbox.Context, n *node.Node, config Config, start startState,
		) actor.Actor[mailbox.Message] {
			if c.Restarts() == 0 {
				c.After(after, act)
			}
			return &saboteur{broker: newBroker(c, n, config, start).(*broker)}
		}
		return serve(n, config, newSaboteur)
	}
}

func TestPanicsOfLinksLoseNoEntries(t *testing.T) {
	for _, name := range []string{"leaderless", "leaderless all", "owner", "fallback"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simtest.Run(t, simtest.Cluster{
				Start: func(k *simtest.Checks) node.Service {
					k.Sometimes("a link has restarted", func() bool {
						s, found := simtest.StateOf[*saboteur](k, "n1", "kafka")
						return found && s.linkRestarted
					})
					return sabotaged(configs()[name], time.Second, sabotage{})
				},
				Workload: workload.New(), Nodes: 3, Rate: 100,
				Faults: []string{"loss", "duplicate", "reorder"},
				Seeds:  int(testscale.Size(1, 1, 5, 15)), SeedOffset: testscale.Offset(),
				Options: func(o *testbench.Options) {
					contendForFewKeys(o)
					o.Lenient = true
				},
			})
		})
	}
}

// A broker that panics may have left its logs half updated, so its successor must not use them.
func TestBrokerStartsEmptyAfterAPanic(t *testing.T) {
	c := nodetest.New(t, 1, sabotaged(Config{Strategy: Local}, time.Second, sabotage{broker: true}), 1)
	c.AllowPanics = true
	c.Must("n0", `"type":"send","key":"a","msg":1`)
	c.Must("n0", `"type":"commit_offsets","offsets":{"a":0}`)
	c.Run(2 * time.Second)

	if got := c.Must("n0", `"type":"poll","offsets":{"a":0}`).Text("msgs"); got != "{}" {
		t.Errorf("the new broker has the entries %s, want none", got)
	}
	if got := c.Must("n0", `"type":"list_committed_offsets","keys":["a"]`).Text("offsets"); got != "{}" {
		t.Errorf("the new broker has the committed offsets %s, want none", got)
	}
}

func TestBrokerGetsItsLogsBackAfterAPanic(t *testing.T) {
	const sendsPerRound = 15
	n := newNetwork(t, 1, 3, Config{})
	n.AllowPanics = true
	n.Service = sabotaged(Config{}, 5*time.Second, sabotage{broker: true})
	n.Restart("n1")

	for _, pause := range []time.Duration{6 * time.Second, 3 * time.Second} {
		for i := range sendsPerRound {
			n.send(n.IDs[i%3], "a", fmt.Sprint(int(pause.Seconds())*100+i))
		}
		n.Run(pause)
	}

	for _, id := range n.IDs {
		if got := n.pollAll(id, "a"); len(got) != 2*sendsPerRound {
			t.Errorf("%s has %d entries, want %d: %v", id, len(got), 2*sendsPerRound, got)
		}
	}
}

func TestBrokerReportsAMessageThatItCannotHandle(t *testing.T) {
	confused := func(c *mailbox.Context, n *node.Node, config Config, start startState) actor.Actor[mailbox.Message] {
		c.After(time.Second, sabotage{})
		return newBroker(c, n, config, start)
	}
	for _, strategy := range []Strategy{Leaderless, Fallback} {
		n := newNetwork(t, 1, 1, Config{})
		n.AllowPanics = true
		n.Service = func(n *node.Node) error { return serve(n, Config{Strategy: strategy}, confused) }
		n.Restart("n0")
		n.Run(1500 * ms)

		var logged string
		for _, line := range n.warnings.All() {
			logged += fmt.Sprintln(line.Message, line.ContextMap())
		}
		if want := "no handler for kafka.sabotage"; !strings.Contains(logged, want) {
			t.Errorf("%s: the log does not contain %q:\n%s", strategy, want, logged)
		}
	}
}
