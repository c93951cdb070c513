package sim_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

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
