package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// succeeded is the code that expectOneReply takes for a reply that is not an error.
const succeeded = 0

// lostPeerRequest is a request from a peer to which holderService never replies.
const lostPeerRequest = `{"src":"n2","dest":"n1","body":{"type":"lose","msg_id":7}}`

// expectOneReply checks the reply to the only request of a type.
func (r *rig) expectOneReply(typ string, code int) {
	r.t.Helper()
	x := r.where(typ, anyExchange)[0]
	if x.replies != 1 {
		r.t.Errorf("%s got %d replies, want 1", typ, x.replies)
	}
	if x.code != code || x.isServed() != (code == succeeded) {
		r.t.Errorf("%s got %+v, want the code %d", typ, x, code)
	}
	if took := x.replied - x.sent; took > latestReply {
		r.t.Errorf("%s got its reply after %v, want at most %v", typ, took, latestReply)
	}
}

// stopAfter feeds lines to a simulated node that has handled its init, stops it, and returns its output.
func stopAfter(sim *actor.Simulator, service node.Service, o node.Options, lines []string) []outputLine {
	n := begin(sim, "n1", service, o)
	n.Feed([]byte(initLine))
	sim.Run(time.Second)

	for _, line := range lines {
		n.Feed([]byte(line))
	}

	exited := false
	n.Stop(func() { exited = true })
	sim.RunWhile(func() bool { return !exited })
	return n.output
}

func TestExitFailsTheRequestsThatRemain(t *testing.T) {
	for types, want := range map[string]string{
		"lose":                   "13",
		"lose keep answer":       "13 ok ok",
		"keep lose stop":         "13 13 ok",
		"lose keep-and-panic":    "13 13",
		"lose keep forward lose": "13 ok ok 13",
	} {
		lines := requestLines(types)
		live := run(t, holderService, node.Options{}, afterInit(lines...))
		if got := outcomes(t, live.out, len(lines)); got != want {
			t.Errorf("%s, live: the outcomes are %s, want %s", types, got, want)
		}

		actor.Explore(t, actor.Bounds{Runs: 300}, func(sim *actor.Simulator) error {
			if got := outcomes(t, stopAfter(sim, holderService, node.Options{}, lines), len(lines)); got != want {
				return fmt.Errorf("%s: the outcomes are %s, want %s", types, got, want)
			}
			return nil
		})
	}
}

// The actor replies at the very moment at which the node fails the request.
func TestReplyThatRacesWithTheExitIsTheOnlyOne(t *testing.T) {
	seen := map[string]bool{}
	for _, after := range []time.Duration{848 * ms, 850 * ms, 852 * ms} {
		service := func(n *node.Node) error {
			node.Handle(n, "x", actor.Spawn(n, "a", func(*actor.Context[any]) actor.Actor[any] {
				return actor.Func[any](func(c *actor.Context[any], m any) {
					if r, isRequest := m.(noneRequest); isRequest {
						c.After(after, func() { r.Reply(node.None{}) })
					} else {
						m.(func())()
					}
				})
			}), func(r noneRequest) any { return r })
			return nil
		}

		actor.Explore(t, actor.Bounds{Runs: 200}, func(sim *actor.Simulator) error {
			got := outcomes(t, stopAfter(sim, service, node.Options{ClientTimeout: time.Second}, requestLines("x")), 1)
			seen[got] = true
			if got == "none" {
				return errors.New("the node has exited without a reply")
			}
			return nil
		})
	}

	if !seen["ok"] || !seen["13"] {
		t.Errorf("the outcomes are only %v, want a race between ok and 13", seen)
	}
}

func TestExitFailsTheRequestsOfPeers(t *testing.T) {
	got := run(t, holderService, node.Options{}, afterInit(lostPeerRequest))

	wantError(t, got.out, "n2", 7, codeCrash)
	if want := "before actor holder had replied"; !bytes.Contains(got.raw, []byte(want)) {
		t.Errorf("the node wrote %s, want an error with %q", got.raw, want)
	}
	if w := got.warnings(); len(w) > 0 {
		t.Errorf("logged %q, want nothing", w)
	}
}

func TestFailedNodeFailsItsOpenRequests(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(node.Options{}, func(n *node.Node) {
			keep(n, func(noneRequest) {})
			fragile := actor.Spawn(n, "fragile", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
				return actor.Func[noneRequest](func(*actor.Context[noneRequest], noneRequest) { panic("a bug") })
			}, actor.Restarts(0, 0))
			node.Handle(n, "panic", fragile, func(q noneRequest) noneRequest { return q })
		})

		r.request("", "wait")
		r.request("", "panic")
		r.run(time.Second)

		r.expectOneReply("wait", codeCrash)
		r.expectOneReply("panic", codeCrash)
	})
}

func TestFailedNodeRejectsTheRequestsThatWaitAtItsEdge(t *testing.T) {
	inBothModes(t, func(r *rig, o node.Options) {
		r.start(o, func(n *node.Node) {
			fragile := actor.Spawn(n, "fragile", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
				return actor.Func[noneRequest](func(*actor.Context[noneRequest], noneRequest) {
					if r.isLive {
						time.Sleep(10 * ms)
					}
					panic("a bug")
				})
			}, actor.Restarts(0, 0), actor.Capacity(4), actor.ServiceTime(10*ms))
			node.Handle(n, "work", fragile, func(q noneRequest) noneRequest { return q })
		})

		for range 200 {
			r.request("", "work")
		}
		r.run(time.Second)

		if wrong := r.where("work", func(x *exchange) bool { return x.replies != 1 }); len(wrong) > 0 {
			r.t.Errorf("%d requests do not have one reply, first %+v", len(wrong), wrong[0])
		}
	})
}

func TestExitFailsTheRequestsOfAStuckActorInTime(t *testing.T) {
	// The second drain is over before the client's timeout.
	for _, drainFor := range []time.Duration{5 * time.Second, 3 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			got := run(t, func(n *node.Node) error {
				keep(n, func(noneRequest) { time.Sleep(time.Minute) })
				return nil
			}, node.Options{DrainFor: drainFor}, afterInit(requestLines("wait wait")...))
			if outcome := outcomes(t, got.out, 2); outcome != "13 13" {
				t.Errorf("drain for %v: the outcomes are %s, want 13 13", drainFor, outcome)
			}
			time.Sleep(time.Hour)
		})
	}
}

func TestHeldInitGetsOneReply(t *testing.T) {
	for _, failure := range []error{nil, errors.New("a bad setting")} {
		got := run(t, func(n *node.Node) error {
			n.HoldInit()
			return failure
		}, node.Options{}, afterInit())
		wantError(t, got.out, "c0", 1, codeCrash)
	}
}

func TestRequestsThatWaitForInitAreRejectedAtTheExit(t *testing.T) {
	got := run(t, echoService, node.Options{}, joinLines(echo(2, "1")))
	wantError(t, got.out, "c1", 2, codeUnavailable)

	failing := func(*node.Node) error { return errors.New("a bad setting") }
	got = run(t, failing, node.Options{}, joinLines(echo(2, "1"), initLine))
	wantError(t, got.out, "c1", 2, codeUnavailable)

	sim := actor.NewSimulator(1)
	n := begin(sim, "n1", echoService, node.Options{})
	n.Feed([]byte(echo(2, "1")))
	n.Stop(func() {})
	sim.Run(time.Second)
	wantError(t, n.output, "c1", 2, codeUnavailable)
}

// writeToStore returns a handler that writes the number of its request to lin-kv.
func writeToStore(n *node.Node) func(*task.Task, int) error {
	return func(t *task.Task, value int) error { return task.Write(t, n.LinKV(), "k", value) }
}

func TestStopDoesNotWaitForRequestsThatWaitOnPurpose(t *testing.T) {
	for name, route := range map[string]func(n *node.Node){
		"stored": func(n *node.Node) { keep(n, func(noneRequest) {}) },
		"sleeping": func(n *node.Node) {
			handle(n, "wait", func(t *task.Task, _ int) error { t.Sleep(time.Minute); return nil })
		},
		"calling": func(n *node.Node) {
			silent := actor.Spawn(n, "silent", func(*actor.Context[func()]) actor.Actor[func()] {
				return actor.Func[func()](func(*actor.Context[func()], func()) {})
			})
			handle(n, "wait", func(t *task.Task, _ int) error { return visit(t, silent) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				r.storeDelay = 300 * ms
				r.start(withTimeouts, func(n *node.Node) {
					n.MayWait("wait")
					route(n)
					handle(n, "write", writeToStore(n))
				})

				r.request("", "wait")
				r.request("", "write")
				r.run(ms)

				r.stop()
				r.expectExit(290*ms, 400*ms, "does not report")
				r.expectOneReply("wait", codeCrash)
				r.expectOneReply("write", succeeded)
			})
		})
	}
}

// The stop outlasts the first request because of the second, which must still be served.
func TestStopFailsARequestBeforeItsClientTimesOut(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.storeDelay = 800 * ms
		var held noneRequest
		r.start(withTimeouts, func(n *node.Node) {
			keep(n, func(q noneRequest) { held = q })
			handle(n, "write", writeToStore(n))
		})

		r.request("", "wait")
		r.run(4500 * ms)
		r.request("", "write")
		r.run(ms)

		r.stop()
		r.run(380 * ms)
		held.Reply(node.None{}) // The client is still waiting, but it has had its reply.
		r.expectExit(400*ms, 500*ms, "does not report")
		r.expectOneReply("wait", codeCrash)
		r.expectOneReply("write", succeeded)
	})
}

// spawnTicking starts an actor that calls f on each tick of a ticker.
func spawnTicking(n *node.Node, every time.Duration, f func()) {
	actor.SpawnTicker(n, "ticker", every, 0, actor.Spawn(n, "ticked", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) { f() })
	}))
}

func TestPeriodicTimersDoNotDelayTheExit(t *testing.T) {
	ignore := func(*actor.Context[int]) actor.Actor[int] { return actor.Func[int](func(*actor.Context[int], int) {}) }

	for name, service := range map[string]func(n *node.Node){
		"a ticker": func(n *node.Node) { spawnTicking(n, ms, func() {}) },
		"ticks that are passed on": func(n *node.Node) {
			next := actor.Spawn(n, "next", ignore)
			spawnTicking(n, ms, func() { next.Send(0) })
		},
		"a background task": func(n *node.Node) {
			task.Spawn(n, "loop", func(t *task.Task) {
				for {
					t.Sleep(ms)
				}
			})
		},
		"many timers": func(n *node.Node) {
			actor.SpawnShards(n, "cache", func(c *actor.Context[int]) actor.Actor[int] {
				c.After(c.Rand().N(100*ms), 0)
				return actor.Func[int](func(c *actor.Context[int], _ int) { c.After(100*ms, 0) })
			}, actor.Shards(256))
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				r.start(node.Options{}, service)
				r.stop()
				r.expectExit(0, 500*ms, "does not report")
			})
		})
	}
}

func TestExitWaitsForWhatTicksStillSend(t *testing.T) {
	const batches = 400
	got := stopAfter(actor.NewSimulator(1), func(n *node.Node) error {
		queue := make(chan int, batches)
		handle(n, "fill", func(*task.Task, int) error {
			for i := range batches {
				queue <- i
			}
			return nil
		})
		spawnTicking(n, ms, func() {
			if len(queue) > 0 {
				n.Send("n2", "batch", serialBody{<-queue})
			}
		})
		return nil
	}, node.Options{}, requestLines("fill"))

	sent := 0
	for _, s := range got {
		if s.typ() == "batch" {
			sent++
		}
	}
	if sent != batches {
		t.Errorf("%d batches were sent, want %d", sent, batches)
	}
}

func TestExitWaitsForARequestThatTicksAdvance(t *testing.T) {
	const stepsToReply = 500
	got := stopAfter(actor.NewSimulator(1), func(n *node.Node) error {
		held := make(chan noneRequest, 1)
		steps := 0
		keep(n, func(q noneRequest) { held <- q })
		spawnTicking(n, ms, func() {
			steps += len(held)
			if steps == stepsToReply && len(held) > 0 {
				(<-held).Reply(node.None{})
			}
		})
		return nil
	}, node.Options{}, requestLines("wait"))

	if outcome := outcomes(t, got, 1); outcome != "ok" {
		t.Errorf("the outcome is %s, want ok", outcome)
	}
}

func TestLogNamesTheActorsThatDelayTheExit(t *testing.T) {
	sim := actor.NewSimulator(1)
	log, logs := logged(zap.WarnLevel)
	stopAfter(sim, func(n *node.Node) error {
		spawnTicking(n, ms, func() { n.Send("n2", "heartbeat", nil) })
		return nil
	}, node.Options{Log: log, DrainFor: 2 * time.Second}, nil)

	warnings := logs.FilterMessage("the exit is waiting for busy actors").All()
	if len(warnings) != 1 || fmt.Sprint(warnings[0].ContextMap()["actors"]) != "[ticked ticker]" {
		t.Errorf("the log has %v, want one warning about the actors ticked and ticker", logs.All())
	}
}

func TestStopFinishesARequestThatMayWaitButHasOnlyBegun(t *testing.T) {
	for _, src := range []string{"", "n1"} {
		onBothNodes(t, func(r *rig) {
			r.storeDelay = 200 * ms
			r.start(withTimeouts, func(n *node.Node) {
				n.MayWait("take")
				handle(n, "take", writeToStore(n))
			})

			r.request(src, "take")
			r.run(5 * ms)
			r.stop()
			r.expectExit(190*ms, 240*ms, "does not report")
			r.expectOneReply("take", succeeded)
		})
	}
}

func TestRequestsThatMayWaitDelayAStopByAQuarterOfASecondAtMost(t *testing.T) {
	for age, delay := range map[time.Duration]time.Duration{0: 250 * ms, 200 * ms: 50 * ms, time.Second: 0} {
		onBothNodes(t, func(r *rig) {
			r.start(withTimeouts, func(n *node.Node) {
				n.MayWait("wait")
				keep(n, func(noneRequest) {})
			})

			r.request("", "wait")
			r.run(age)
			r.stop()
			r.expectExit(max(delay-10*ms, 0), delay+40*ms, "does not report")
		})
	}

	onBothNodes(t, func(r *rig) { // A peer's requests keep arriving.
		r.start(withTimeouts, func(n *node.Node) {
			n.MayWait("wait")
			keep(n, func(noneRequest) {})
		})
		r.request("n1", "wait")
		r.run(ms)
		r.stop()
		r.after(200*ms, func() { r.request("n1", "wait") })
		r.expectExit(240*ms, 290*ms, "does not report")
	})
}

// The caller gets the reply that a real node writes at its exit.
func TestRetryOutlastsTheExitOfItsDestination(t *testing.T) {
	exit := run(t, holderService, node.Options{}, afterInit(lostPeerRequest))
	_, fields, _ := strings.Cut(string(exit.raw), `"in_reply_to":7`)
	fields = `,"type":"error"` + strings.TrimSuffix(fields, "}}\n")
	retried := node.Call{Dest: "n2", Type: "echo", Within: time.Minute, Retry: node.Retry{First: 100 * ms}}

	p := newProbe(1, node.Options{})
	p.call("a", retried)
	p.feedReply(0, "n2", fields)
	p.simulator.Run(150 * ms)
	p.feedReply(1, "n2", `,"type":"echo_ok","echo":1`)
	p.want(t, outcomeOf{"a", "1", nil, 150 * ms})

	for _, c := range []struct {
		call  node.Call
		reply string
	}{{call, fields}, {retried, `,"type":"error","code":13,"text":"the node exited before actor a had replied"`}} {
		p = newProbe(1, node.Options{})
		p.call("a", c.call)
		p.feedReply(0, "n2", c.reply)
		if len(p.calls) != 1 || !node.HasCode(p.calls[0].err, codeCrash) {
			t.Errorf("the reply %s to a call with %+v gave %v, want error 13", c.reply, c.call.Retry, p.calls)
		}
	}
}
