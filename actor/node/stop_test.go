package node_test

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/nodekit/handover"
)

// reportStatus routes the polls of an orderly stop to a function.
func reportStatus(n *node.Node, status func() handover.Status) {
	type poll = node.Request[node.None, handover.Status]
	to := actor.Spawn(n, "status", func(*actor.Context[poll]) actor.Actor[poll] {
		return actor.Func[poll](func(_ *actor.Context[poll], p poll) { p.Reply(status()) })
	})
	node.Handle(n, handover.Type, to, func(p poll) poll { return p })
}

// expectExit checks that the node exits between two times from now, and that its last line contains a text.
func (r *rig) expectExit(earliest, latest time.Duration, text string) {
	r.t.Helper()
	hasExited := func() bool {
		select {
		case <-r.exited:
			return true
		default:
			return false
		}
	}

	r.run(earliest)
	if earliest > 0 && hasExited() {
		r.t.Fatalf("the node exited within %v", earliest)
	}

	r.run(latest - earliest)
	if !hasExited() {
		r.t.Fatalf("the node did not exit within %v", latest)
	}

	last := r.logs.All()[r.logs.Len()-1]
	got, _ := last.ContextMap()["text"].(string)
	if last.Message != "the node stopped" || !strings.Contains(got, text) {
		r.t.Errorf("the last line is %q with %v, want %q", last.Message, last.ContextMap(), text)
	}
}

func TestStoppingNodeRejectsClientsAndServesPeers(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		confirmed := make(chan struct{}, 2)
		r.start(node.Options{}, func(n *node.Node) {
			r.routeToSlowActor(n, "a", 0, func(int) { confirmed <- struct{}{} }, "confirm")
			reportStatus(n, func() handover.Status {
				if len(confirmed) == 0 {
					return handover.Status{Remains: "1 value"}
				}
				return handover.Status{}
			})
		})

		r.stop()
		r.run(time.Millisecond)
		r.request("", "confirm")
		r.after(time.Second, func() { r.request("n1", "confirm") })
		r.expectExit(990*time.Millisecond, 1100*time.Millisecond, "Nothing remains")
		if causes := r.causes("confirm"); len(causes) != 1 || causes[0] != handover.Rejection {
			r.t.Errorf("the client got the errors %q, want only %q", causes, handover.Rejection)
		}
	})
}

func TestLastLineSaysWhatRemains(t *testing.T) {
	const almostTimeout = 4990 * time.Millisecond
	for name, c := range map[string]struct {
		status handover.Status
		takes  time.Duration
		text   string
	}{
		"nothing":     {handover.Status{}, 0, "Nothing remains"},
		"unconfirmed": {handover.Status{Remains: "2 values"}, almostTimeout, "no peer has confirmed 2 values"},
		"no peers":    {handover.Status{Remains: "2 values", Futile: true}, 0, "no peer has confirmed 2 values"},
		"busy":        {handover.Status{Busy: true}, almostTimeout, "could not finish"},
	} {
		t.Run(name, func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				r.start(node.Options{}, func(n *node.Node) {
					reportStatus(n, func() handover.Status { return c.status })
				})
				r.stop()
				r.expectExit(c.takes, c.takes+100*time.Millisecond, c.text)
			})
		})
	}
}

func TestStopFinishesRequestsThatWaitForAStore(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.storeDelay = 500 * time.Millisecond
		r.start(withTimeouts, func(n *node.Node) {
			handle(n, "write", writeToStore(n))
		})

		r.request("", "write")
		r.run(time.Millisecond)
		r.stop()
		r.expectExit(400*time.Millisecond, time.Second, "does not report")
		r.expectAllServed("write", time.Second)
	})
}

func TestStopOfAnOverloadedNodeRepliesToEveryRequest(t *testing.T) {
	for _, timeout := range []time.Duration{clientTimeout, -1} {
		onBothNodes(t, func(r *rig) {
			r.start(node.Options{ClientTimeout: timeout}, func(n *node.Node) {
				r.routeToSlowActor(n, "a", time.Millisecond, func(int) {}, "work")
			})

			r.load("work", 4000, time.Second)
			r.stop()
			r.expectExit(0, 2*time.Second, "does not report")

			rejected := r.where("work", func(x *exchange) bool { return x.text == handover.Rejection })
			if len(rejected) < 1000 {
				r.t.Errorf("%d requests were rejected, want at least 1000", len(rejected))
			}
			if open := r.where("work", func(x *exchange) bool { return x.replyType == "" }); len(open) > 0 {
				r.t.Errorf("%d requests have no reply, want none", len(open))
			}
		})
	}
}

// A status from before a request was acknowledged does not include that request's data.
func TestStopPollsAgainAfterTheLastRequest(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.storeDelay = 500500 * time.Microsecond // The request finishes between two steps of the stop.
		written := make(chan struct{}, 1)
		r.start(withTimeouts, func(n *node.Node) {
			handle(n, "write", func(t *task.Task, value int) error {
				err := task.Write(t, n.LinKV(), "k", value)
				written <- struct{}{}
				return err
			})
			reportStatus(n, func() handover.Status {
				if len(written) == 0 {
					return handover.Status{}
				}
				return handover.Status{Remains: "1 value", Futile: true}
			})
		})

		r.request("", "write")
		r.run(time.Millisecond)
		r.stop()
		r.expectExit(400*time.Millisecond, time.Second, "no peer has confirmed 1 value")
		r.expectAllServed("write", time.Second)
	})
}

func TestRetriesDuringAStopDoNotHaltVirtualTime(t *testing.T) {
	const callsMax = 10_000
	calls := 0
	r := &rig{t: t, storeDelay: time.Hour}
	r.start(node.Options{}, func(n *node.Node) {
		actor.Spawn(n, "a", func(*actor.Context[error]) actor.Actor[error] {
			return actor.Func[error](func(c *actor.Context[error], _ error) {
				calls++
				if calls < callsMax {
					node.Write(c, n.LinKV(), "k", 1, node.KVOptions{}, func(err error) error { return err })
				}
			})
		}).Send(actor.ErrTimeout)
	})

	r.stop()
	r.expectExit(0, 6*time.Second, "does not report")
	if calls == callsMax {
		t.Errorf("the actor made %d calls without a pause, want fewer", calls)
	}
}

func TestNoInputCanBeginAHandOver(t *testing.T) {
	got := run(t, func(n *node.Node) error {
		reportStatus(n, func() handover.Status { return handover.Status{} })
		return nil
	}, node.Options{}, afterInit(request(2, handover.Type, "")))
	wantError(t, got.out, "c1", 2, codeNotSupported)
}

func TestStopIsBoundedIfNobodyReadsTheOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unread, out := io.Pipe()
		stop := make(chan struct{})
		time.AfterFunc(time.Second, func() { close(stop) })
		input := initLine + "\n" + strings.Repeat(echo(2, "1")+"\n", 20000)

		report := ""
		began := time.Now()
		err := node.Run(echoService, node.Options{
			In: strings.NewReader(input), Out: out, Log: zap.NewNop(),
			Stop: stop, Stopped: func(s string) { report = s },
		})

		if took := time.Since(began); took > 25*time.Second {
			t.Errorf("Run returned after %v, want at most 25s", took)
		}
		if err == nil {
			t.Error("Run returned nil, want an error")
		}
		if report == "" {
			t.Error("Stopped got no text, want a report of the stop")
		}

		_ = unread.Close()
		time.Sleep(time.Hour)
	})
}
