package task_test

import (
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

func TestPollingLetsVirtualTimePass(t *testing.T) {
	for name, poll := range map[string]func(t *task.Task, sum actor.Ref[add], attempt int){
		"actor":   func(t *task.Task, sum actor.Ref[add], _ int) { _, _ = callAdd(t, sum, 0) },
		"counted": func(t *task.Task, sum actor.Ref[add], attempt int) { _, _ = callAdd(t, sum, attempt) },
		"sleep":   func(t *task.Task, _ actor.Ref[add], _ int) { t.Sleep(0) },
		"store": func(t *task.Task, _ actor.Ref[add], _ int) {
			_ = task.Freshen(t, t.Node().LinKV())
			_, _ = task.Read[int](t, t.Node().LinKV(), "missing")
		},
		"peer": func(t *task.Task, _ actor.Ref[add], _ int) {
			_, _ = task.RPC[number](t, node.Call{Dest: "n1", Type: "add"})
		},
		"steps": func(t *task.Task, sum actor.Ref[add], _ int) {
			inSteps(t, 3, func(int) { _, _ = callAdd(t, sum, 0) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "actor" {
				t.Skip("one loop is enough for the short form")
			}

			maxAttempts := 10_000
			if name == "counted" {
				maxAttempts = 60_000
			}
			c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
				for attempt := range maxAttempts {
					poll(t, sum, attempt)
					if t.Elapsed() > 300*time.Millisecond {
						return 0, nil
					}
				}
				return 0, node.Errorf(1000, "the clock is at %v", t.Elapsed())
			}))
			c.Latency = func() time.Duration { return 0 }

			wantReply(t, c.Call("n0", `"type":"work"`), "work_ok")
			if at := c.Simulator.Elapsed(); at > 310*time.Millisecond {
				t.Errorf("the loop ended at %v, want at most 310ms", at)
			}
		})
	}
}

func TestEndlessPollingEndsAtTheDeadline(t *testing.T) {
	c, log := startLogged(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		for range 16_000 {
			_, _ = callAdd(t, sum, 0)
		}
		return 0, nil
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), `"code":0`)
	wantMatches(t, log.String(), `terminated a task.*task_test.go:\d+.*a reply from the actor adder`)
}

func TestCallsThatMakeProgressTakeNoTime(t *testing.T) {
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		silent := actor.Spawn(t.Node(), "silent", func(*actor.Context[add]) actor.Actor[add] {
			return actor.Func[add](func(_ *actor.Context[add], m add) { m.reply.Send(0) })
		})
		for range 3000 {
			_, _ = callAdd(t, sum, 1) // Only the replies differ.
		}
		for i := range 3000 {
			_, _ = callAdd(t, silent, i) // Only the requests differ.
			_, _ = callAdd(t, sum, 0)
		}
		for i := range 1000 {
			_, _ = task.RPC[number](t, node.Call{Dest: "n1", Type: "add", Fields: struct{ Ignored int }{i}})
			_ = task.Write(t, t.Node().LinKV(), i, 0)
		}
		inSteps(t, 3000, func(int) { _, _ = callAdd(t, sum, 0) })
		return 0, nil
	}))
	c.Latency = func() time.Duration { return 0 }

	wantReply(t, c.Call("n0", `"type":"work"`), "work_ok")
	if at := c.Simulator.Elapsed(); at != 0 {
		t.Errorf("the calls took %v, want no time", at)
	}
}

func TestFiniteLoopOfIdenticalCallsEndsInTime(t *testing.T) {
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		for range 5000 {
			_, _ = callAdd(t, sum, 0)
		}
		return 0, nil
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), "work_ok")
	if at := c.Simulator.Elapsed(); at > 50*time.Millisecond {
		t.Errorf("the calls took %v, want at most 50ms", at)
	}
}

func TestStrandsThatPollShareTheirCalls(t *testing.T) {
	calls := 0
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		inSteps(t, 50, func(int) {
			for ; t.Elapsed() < 50*time.Millisecond; calls++ {
				_, _ = callAdd(t, sum, 0)
			}
		})
		return 0, nil
	}))

	wantReply(t, c.Call("n0", `"type":"work"`), "work_ok")
	if calls > 20_000 {
		t.Errorf("the steps made %d calls, want at most 20000", calls)
	}
}
