package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/cli/command"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

type spreaderRelay struct {
	node.Request[carelessValue, node.None]
}

// spreader returns a broadcast service whose actor set has a child for each peer. The children are named by letters,
// and have a mailbox for one message. The set calls before for each child before it passes on a client's value.
func spreader(before func(value int, link actor.Ref[any])) func(*node.Node) error {
	return func(n *node.Node) error {
		set := actor.Spawn(n, "set", func(c *actor.Context[any]) actor.Actor[any] {
			var links []actor.Ref[any]
			for i, peer := range peersOf(n.IDs(), n.ID()) {
				links = append(links, spawnSpreaderLink(c, n, string(rune('a'+i)), peer))
			}

			values := []int{}
			return actor.Func[any](func(_ *actor.Context[any], m any) {
				switch m := m.(type) {
				case carelessAdd:
					values = append(values, m.Body.Message)
					for _, link := range links {
						before(m.Body.Message, link)
						link.Send(m.Body)
					}
					m.Reply(node.None{})
				case spreaderRelay:
					values = append(values, m.Body.Message)
					m.Reply(node.None{})
				case carelessRead:
					m.Reply(carelessValues{slices.Clone(values)})
				case carelessTopology:
					m.Reply(node.None{})
				}
			})
		})
		node.Route[carelessTopology](n, "topology", set)
		node.Route[carelessAdd](n, "broadcast", set)
		node.Route[spreaderRelay](n, "relay", set)
		node.Route[carelessRead](n, "read", set)
		return nil
	}
}

func peersOf(all []string, self string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(id string) bool { return id == self })
}

// spawnSpreaderLink starts an actor that sends values to a peer, and panics at a string.
func spawnSpreaderLink(parent actor.Scope, n *node.Node, name, peer string) actor.Ref[any] {
	return actor.Spawn(parent, name, func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case carelessValue:
				call := node.Call{Dest: peer, Type: "relay", Fields: m}
				node.RPC(c, n, call, func(actor.Answer[node.None]) any { return node.None{} })
			case string:
				panic(m)
			}
		})
	}, actor.Capacity(1), actor.WhenFull(actor.Reject))
}

// runSpreader returns the cause, the sentences about actors and the files of a traced run of three nodes.
func runSpreader(t *testing.T, before func(int, actor.Ref[any])) (cause string, actors []string, r *trace.Run) {
	t.Helper()
	options := eddytest.ShortOptions("broadcast", 3)
	options.Rate = 40
	s := eddytest.Simulation(t, options, "")
	s.Actors.Service = spreader(before)
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull, BodyMax: 64}

	out := s.Record(t.TempDir(), nil)
	command.ExplainRun(s, &out)
	r, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return out.Meta.Cause, out.Meta.Actors, r
}

func TestLostValueNamesOnlyTheActorThatDroppedItOnItsWay(t *testing.T) {
	t.Parallel()
	_, _, run := runSpreader(t, func(value int, link actor.Ref[any]) {
		if value%5 == 4 {
			link.Send(node.None{}) // This fills the mailbox.
		}
	})

	v, err := timeline.TraceValue(model.Of(run), "9")
	if err != nil {
		t.Fatal(err)
	}
	origin := v.Learned[0].Node
	for i, peer := range peersOf(v.Nodes, origin) {
		cause, err := timeline.Explain(v, peer)
		if err != nil {
			t.Fatal(err)
		}
		want := fmt.Sprintf(`\(%s set/%c dropped it at [\d.]+ s, because the mailbox is full\)$`, origin, 'a'+i)
		eddytest.ExpectMatches(t, cause.Text, want)
	}
}

func TestEveryViewSaysThatAChildRestartedItsParent(t *testing.T) {
	t.Parallel()
	cause, actors, run := runSpreader(t, func(value int, link actor.Ref[any]) {
		if value > 0 && strings.HasSuffix(link.Path(), "/b") {
			link.Send("no")
		}
	})

	summary, err := overview.Summarise(model.Of(run))
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := summary.WriteText(&text); err != nil {
		t.Fatal(err)
	}

	views := []string{cause, strings.Join(actors, " "), strings.Join(stored.ActorProblems(run.Dir), " "), text.String()}
	for _, view := range views {
		eddytest.ExpectMatches(t, view, `set restarted[a-z\d, ]* because its child set/b failed more than 3 times in 10s`)
	}
}
