package sim_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/testbench/engine/sim"
)

func TestGoroutinesOfANodeAreReportedAndDoNotCorruptTheRun(t *testing.T) {
	var goroutines sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	defer goroutines.Wait()
	defer cancel()
	s := echoes(func(n *node.Node) error {
		owner := actor.Spawn(n, "owner", func(*actor.Context[actor.Reply[int]]) actor.Actor[actor.Reply[int]] {
			return actor.Func[actor.Reply[int]](func(_ *actor.Context[actor.Reply[int]], r actor.Reply[int]) { r.Send(1) })
		})
		sent := make(chan struct{})
		goroutines.Go(func() {
			owner.Send(actor.Reply[int]{})
			close(sent)
			for range 1000 {
				got, err := actor.CallContext(ctx, owner, func(r actor.Reply[int]) actor.Reply[int] { return r })
				if ctx.Err() == nil && (got != 1 || err != nil) {
					t.Errorf("the call returns %d, %v", got, err)
				}
			}
		})
		<-sent
		task.Handle(n, "echo", func(_ *task.Task, body echoBody) (echoBody, error) { return body, nil })
		return nil
	})
	s.Options.Rate = 1000
	out := s.Run()
	if found := fmt.Sprint(out.Run.Violations); sim.Failure(&out) != "" || !strings.Contains(found, "strays_test.go") {
		t.Errorf("the failure is %q, and the violations are %s", sim.Failure(&out), found)
	}
}

func TestGoroutinesOfANodeMayReplyAndLog(t *testing.T) {
	type request = node.Request[echoBody, echoBody]
	s := echoes(func(n *node.Node) error {
		receive := func(_ *actor.Context[request], r request) {
			var goroutines sync.WaitGroup
			for range 2 { // The client uses the first reply.
				goroutines.Go(func() {
					n.Log().Warn("replying")
					r.Reply(r.Body)
				})
			}
			goroutines.Wait()
		}
		owner := actor.Spawn(n, "owner", func(*actor.Context[request]) actor.Actor[request] { return actor.Func[request](receive) })
		node.Handle(n, "echo", owner, func(r request) request { return r })
		return nil
	})
	s.Options.Rate = 1000
	lines := 0
	out := sim.Run(s.Options, s.Config(sim.LogsTo(func(_ string, text []byte) { lines += strings.Count(string(text), "replying") }, zapcore.WarnLevel)))
	if replies, found := out.Results.Stats.OKCount, fmt.Sprint(out.Run.Violations); replies < 100 || lines != 2*replies || !strings.Contains(found, "strays_test.go") {
		t.Errorf("there are %d replies and %d lines, and the violations are %s", replies, lines, found)
	}
}
