package link_test

import (
	"maps"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/servicekit/link"
)

// logging is a machine that logs each command at the levels debug and info.
type logging struct{ env link.Env[int, int] }

func (logging) View() string { return "" }

func (m logging) Handle(command int) {
	m.env.Log().Debug("below the level of the log")
	m.env.Log().Info("handling a command", zap.Int("command", command))
}

func TestMachineLogsUnderTheNameOfItsLink(t *testing.T) {
	const seed, key, command = 1, 0, 7
	open := func(int) (string, link.Constructor[int, int]) {
		return "n1", func(env link.Env[int, int], _ link.Start) link.Machine[int] { return logging{env} }
	}
	service := func(n *node.Node) error {
		actor.Spawn(n, "owner", func(c *actor.Context[ownerMessage]) actor.Actor[ownerMessage] {
			links := link.NewSet(c, retry, link.Spec[int, int]{Node: n.For(c), Open: open})
			links.Send(key, command)
			return actor.Func[ownerMessage](func(*actor.Context[ownerMessage], ownerMessage) {})
		})
		return nil
	}

	core, lines := observer.New(zap.InfoLevel)
	cluster := nodetest.Empty(t, seed, service)
	cluster.IDs = []string{"n0"}
	cluster.Options.Log = zap.New(core)
	cluster.StartAll()
	cluster.Run(time.Second)

	if got := lines.FilterMessage("below the level of the log").All(); len(got) != 0 {
		t.Errorf("got the debug lines %v, want none at the level info", got)
	}

	handled := lines.FilterMessage("handling a command").All()
	if len(handled) != 1 {
		t.Fatalf("got the lines %v, want one from the machine", lines.All())
	}

	got := handled[0].ContextMap()
	want := map[string]any{"node": "n0", "actor": "owner/link/n1", "command": int64(command)}
	if !maps.Equal(got, want) {
		t.Errorf("got the fields %v, want %v", got, want)
	}
	if fields := handled[0].Context; len(fields) != len(want) {
		t.Errorf("got the fields %v, want each only once", fields)
	}
}
