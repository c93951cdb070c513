package task_test

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/actor/node/task"
)

type number struct {
	N int `json:"n"`
}

// add is the message to an adder, which replies with its sum. It never replies to a negative number.
type add struct {
	n     int
	reply actor.Reply[int]
}

type adder struct{ sum int }

func (a *adder) Receive(_ *actor.Context[add], m add) {
	if m.n >= 0 {
		a.sum += m.n
		m.reply.Send(a.sum)
	}
}

func spawnAdder(n *node.Node) actor.Ref[add] {
	return actor.Spawn(n, "adder", func(*actor.Context[add]) actor.Actor[add] { return &adder{} })
}

func callAdd(t *task.Task, to actor.Ref[add], n int) (int, error) {
	return task.Call(t, to, func(r actor.Reply[int]) add { return add{n, r} })
}

type work func(t *task.Task, sum actor.Ref[add], n int) (int, error)

// serving returns a service that handles the type work with f, and the types add and sleep.
func serving(f work) node.Service {
	return func(n *node.Node) error {
		sum := spawnAdder(n)
		handle := func(typ string, f work) {
			task.Handle(n, typ, func(t *task.Task, q number) (number, error) {
				result, err := f(t, sum, q.N)
				return number{result}, err
			})
		}
		handle("work", f)
		handle("add", callAdd)
		handle("sleep", sleep)
		return nil
	}
}

func sleep(t *task.Task, _ actor.Ref[add], ms int) (int, error) {
	t.Sleep(time.Duration(ms) * time.Millisecond)
	return ms, nil
}

// start starts two nodes and lin-kv. After the test, it checks that killing the nodes leaves no coroutine.
func start(t *testing.T, service node.Service) *nodetest.Cluster {
	checkLeaks(t)
	c := nodetest.New(t, 1, service, 2)
	c.AllowPanics = strings.Contains(t.Name(), "Panic")
	c.Stores["lin-kv"] = nodetest.Store{}
	t.Cleanup(func() {
		for id := range c.Nodes {
			c.Kill(id)
		}
		c.Run(time.Millisecond)
	})
	return c
}

// checkLeaks fails the test if it leaves more goroutines than it has found.
func checkLeaks(t *testing.T) {
	before := runtime.NumGoroutine()
	t.Cleanup(func() {
		deadline := time.Now().Add(20 * time.Second)
		for runtime.NumGoroutine() > before {
			if time.Now().After(deadline) {
				t.Fatalf("%d goroutines remain after the test, want at most %d", runtime.NumGoroutine(), before)
			}
			time.Sleep(time.Millisecond)
		}
	})
}

func wantReply(t *testing.T, m *nodetest.Message, part string) {
	t.Helper()
	if m == nil {
		t.Fatalf("no reply, want one with %s", part)
	}
	if !strings.Contains(string(m.Data), part) {
		t.Fatalf("got %s, want a reply with %s", m.Data, part)
	}
}

func TestHandlerWaitsForActorsPeersAndTime(t *testing.T) {
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], n int) (int, error) {
		began := t.Now()
		sum.Send(add{n: 1})
		own, _ := callAdd(t, sum, n)
		t.Sleep(time.Second)
		peer, err := task.RPC[number](t, node.Call{Dest: "n1", Type: "add", Fields: number{own * 2}})
		return 0, node.Errorf(1000, "%s %d %v %v", t.From(), peer.N, t.Now().Sub(began), err)
	}))
	wantReply(t, c.Call("n0", `"type":"work","n":4`), `"code":1000,"text":"c1 10 1.02s <nil>"`)
}

func TestHandlersOfAllTypesStartInOrder(t *testing.T) {
	c := start(t, serving(callAdd))
	for i := range 1000 {
		c.Ask("n0", []string{`"type":"work","n":1`, `"type":"add","n":1`}[i%2])
	}
	for id := int64(1); id <= 1000; id++ {
		wantReply(t, c.Await(id), fmt.Sprintf(`"n":%d}`, id))
	}
}

func TestRejectionByAnActorIsIndefinite(t *testing.T) {
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		sum.Send(add{n: 1})
		return callAdd(t, actor.Ref[add]{}, 1)
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), `"code":13`)
}

type undecodable struct{}

func (*undecodable) UnmarshalJSON([]byte) error { panic("decoder") }

func TestPanicFailsOnlyItsOwnRequest(t *testing.T) {
	var kept *task.Task
	inSteps := func(t *task.Task, step func(ms int)) {
		_, _ = task.Each(t, []int{900, 5, 900}, func(ms int) (int, error) { step(ms); return 0, nil })
	}

	for name, f := range map[string]func(*task.Task){
		"immediately":    func(*task.Task) { panic("x") },
		"definite error": func(*task.Task) { panic(node.Errorf(maelstrom.TemporarilyUnavailable, "x")) },
		"after a wait":   func(t *task.Task) { t.Sleep(1); panic("x") },
		"Goexit":         func(t *task.Task) { t.Sleep(1); runtime.Goexit() },
		"deferred wait":  func(t *task.Task) { defer t.Sleep(1); panic("x") },
		"decoder":        func(t *task.Task) { _, _ = task.RPC[undecodable](t, node.Call{Dest: "n1", Type: "add"}) },
		"foreign Task":   func(*task.Task) { kept.Sleep(1) },
		"starting step": func(t *task.Task) {
			// The second step divides by zero.
			inSteps(t, func(ms int) { t.Sleep(time.Duration(1e12 / (int64(ms) - 5))) })
		},
		"nested step": func(t *task.Task) {
			inSteps(t, func(int) { inSteps(t, func(ms int) { t.Sleep(time.Duration(ms)); panic("x") }) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := start(t, serving(func(t *task.Task, sum actor.Ref[add], ms int) (int, error) {
				if ms == 0 {
					f(t)
				}
				kept = t
				return sleep(t, sum, ms)
			}))

			other := c.Ask("n0", `"type":"work","n":2000`)
			for range 2 * actor.DefaultRestarts {
				wantReply(t, c.Call("n0", `"type":"work"`), `"code":13`)
			}
			wantReply(t, c.Await(other), `"n":2000`)
			c.Healthy()
		})
	}
}

func TestUnencodableReplyFailsOnlyItsOwnRequest(t *testing.T) {
	c := start(t, func(n *node.Node) error {
		task.Handle(n, "work", func(*task.Task, node.None) (int, error) { return 1, nil })
		return nil
	})
	c.AllowPanics = true
	wantReply(t, c.Call("n0", `"type":"work"`), `"code":13`)
	c.Healthy()
}

func TestDeadlineTerminatesHandlerAndRunsDeferredFunctions(t *testing.T) {
	for name, wait := range map[string]func(*task.Task, actor.Ref[add]){
		"sleep": func(t *task.Task, _ actor.Ref[add]) { t.Sleep(time.Hour) },
		"actor": func(t *task.Task, sum actor.Ref[add]) { _, _ = callAdd(t, sum, -1) },
		"store": func(t *task.Task, _ actor.Ref[add]) { _, _ = task.Read[int](t, t.Node().LinKV(), 1) },
		"steps": func(t *task.Task, sum actor.Ref[add]) {
			_, _ = task.Each(t, []int{0, -1, -1}, func(n int) (int, error) { return callAdd(t, sum, n) })
		},
		"recover": func(t *task.Task, _ actor.Ref[add]) {
			defer func() { _ = recover() }()
			t.Sleep(time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := start(t, func(n *node.Node) error {
				defer n.AnswerWithin(2 * time.Second)
				return serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
					defer sum.Send(add{n: 1})
					defer callAdd(t, sum, 10)
					for {
						wait(t, sum)
					}
				})(n)
			})

			wantReply(t, c.Call("n0", `"type":"work"`), `"code":0`)
			if at := c.Simulator.Elapsed(); at != 1800*time.Millisecond {
				t.Errorf("the handler was terminated at %v, want 1.8s", at)
			}

			c.Run(time.Minute)
			wantReply(t, c.Call("n0", `"type":"add"`), `"n":11`)
			c.Healthy()
		})
	}
}

func TestTimeoutAppliesToCallsAndIsInheritedBySteps(t *testing.T) {
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		t.SetTimeout(3 * time.Millisecond)
		_, _ = task.Each(t, []bool{true, false}, func(first bool) (int, error) {
			if first {
				t.SetTimeout(time.Hour)
				return 0, nil
			}
			return callAdd(t, sum, -1)
		})
		_, _ = task.RPC[number](t, node.Call{Dest: "n1", Type: "add"})
		return 0, task.Write(t, t.Node().LinKV(), 1, 1)
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), `"code":0`)
	if at := c.Simulator.Elapsed(); at != 9*time.Millisecond {
		t.Errorf("three timeouts took %v, want 9ms", at)
	}
}

func TestRequestsBeyondTheLimitGetError11(t *testing.T) {
	const limit = 10_000
	c := start(t, serving(sleep))
	for range limit {
		c.Ask("n0", `"type":"work","n":4000`)
	}

	wantReply(t, c.Call("n0", `"type":"add"`), "add_ok")
	wantReply(t, c.Call("n0", `"type":"work"`), `"code":11`)
	wantReply(t, c.Call("n0", `"type":"add"`), "add_ok")
	wantReply(t, c.Await(limit), "work_ok")
	wantReply(t, c.Call("n0", `"type":"work"`), "work_ok")
}

func TestInputWaitsWhileHandlersAtTheLimitKeepFinishing(t *testing.T) {
	const requests = 25_000
	c := start(t, serving(sleep))
	for range requests {
		c.Ask("n0", `"type":"work","n":1000`)
	}

	for number := int64(1); number <= requests && !t.Failed(); number++ {
		wantReply(t, c.Await(number), "work_ok")
	}
}

func indexes(n int) (all []int) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

func TestEachRunsStepsConcurrently(t *testing.T) {
	for count, want := range map[int]time.Duration{0: 0, 1: time.Second, 10_000: time.Second, 20_001: 2 * time.Second} {
		c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
			got, err := task.Each(t, indexes(count), func(i int) (int, error) {
				if count > 10_000 {
					t.Sleep(time.Second)
					return i, nil
				}
				_, local := callAdd(t, sum, 1)
				call := node.Call{Dest: "n1", Type: "sleep", Fields: number{980}, Within: time.Minute}
				_, remote := task.RPC[number](t, call)
				return i, errors.Join(local, remote)
			})
			if !slices.Equal(got, indexes(count)) {
				panic("the results are out of order")
			}
			return 0, err
		}))

		wantReply(t, c.Call("n0", `"type":"work"`), "work_ok")
		if took := c.Simulator.Elapsed(); took != want {
			t.Errorf("%d steps took %v, want %v", count, took, want)
		}
	}
}

func TestEachCatchesUpWhenOtherStepsHaveReturned(t *testing.T) {
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], count int) (int, error) {
		_, err := task.Each(t, indexes(count), func(int) (int, error) { return sleep(t, sum, 1000) })
		return count, err
	}))
	c.Ask("n0", `"type":"work","n":20000`)
	c.Run(500 * time.Millisecond)
	wantReply(t, c.Call("n0", `"type":"work","n":25`), "work_ok")
	if at := c.Simulator.Elapsed(); at != 2500*time.Millisecond {
		t.Errorf("the second request returned at %v, want one step alone and then all others together", at)
	}
}

func TestRetransmissionsEndWithTheirHandler(t *testing.T) {
	c := start(t, serving(func(t *task.Task, _ actor.Ref[add], _ int) (int, error) {
		_, err := task.RPC[number](t, node.Call{Dest: "n1", Type: "add", Within: time.Hour, Retry: node.DefaultRetry})
		return 0, err
	}))
	c.Cut = func(_, dest string) bool { return dest == "n1" }

	wantReply(t, c.Call("n0", `"type":"work"`), `"code":0`)
	c.Run(time.Second)
	sent := c.Sent

	if sent < 2 {
		t.Errorf("%d messages were sent during the handler, want at least 2", sent)
	}

	c.Run(time.Minute)
	if c.Sent != sent {
		t.Errorf("%d messages were sent after the handler, want none", c.Sent-sent)
	}
}

func TestHandleAfterTheServicePanics(t *testing.T) {
	c := start(t, serving(func(t *task.Task, _ actor.Ref[add], _ int) (int, error) {
		task.Handle(t.Node(), "late", func(*task.Task, node.None) (node.None, error) { return node.None{}, nil })
		return 0, nil
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), "declare all handlers in the service")
}

func TestEachReturnsAllResultsAndTheErrorOfTheFirstItem(t *testing.T) {
	c := start(t, serving(func(t *task.Task, _ actor.Ref[add], _ int) (int, error) {
		got, err := task.Each(t, []int{3, 2, 1}, func(n int) (int, error) {
			t.Sleep(time.Duration(n))
			if n < 3 {
				return 0, fmt.Errorf("item %d", n)
			}
			return n, nil
		})
		return 0, fmt.Errorf("%v %w", got, err)
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), "[3 0 0] item 2")
}

func TestBackgroundTaskHasNoDeadlineAndRestartsAfterPanic(t *testing.T) {
	c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		task.Spawn(t.Node(), "background", func(t *task.Task) {
			t.Sleep(time.Minute)
			if n, _ := callAdd(t, sum, 1); n == 1 {
				panic("first run")
			}
		})
		return 0, nil
	}))
	c.Must("n0", `"type":"work"`)
	c.Run(time.Hour)
	wantReply(t, c.Call("n0", `"type":"add"`), `"n":2`)
	c.Must("n0", `"type":"work"`) // The name is free again, and this task still waits when the node is killed.
	c.Run(time.Second)
}
