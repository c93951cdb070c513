package node_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/test/testscale"
)

// withTimeouts holds the options of a node whose clients have timeouts.
var withTimeouts = node.Options{ClientTimeout: clientTimeout}

// inBothModes runs a test with nodes that reject requests, and with nodes that slow down their input.
func inBothModes(t *testing.T, test func(r *rig, o node.Options)) {
	t.Run("rejecting", func(t *testing.T) { onBothNodes(t, func(r *rig) { test(r, withTimeouts) }) })
	t.Run("slowing", func(t *testing.T) { onBothNodes(t, func(r *rig) { test(r, node.Options{}) }) })
}

func TestOverloadedNodeServesAtItsCapacityAndRejectsTheRestInTime(t *testing.T) {
	for _, c := range testscale.Cases([]struct {
		takes time.Duration
		rate  int
	}{{10 * ms, 200}, {100 * ms, 30}, {500 * ms, 4}, {10 * ms, 1000}}, 3) {
		t.Run(fmt.Sprint(c.takes, c.rate), func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				r.storeDelay = 5 * ms
				var started atomic.Int64
				r.start(node.Options{}, func(n *node.Node) {
					n.RejectOverload()
					worker := r.slow(n, "worker", c.takes)
					handle(n, "put", func(t *task.Task, _ int) error {
						started.Add(1)
						if err := visit(t, worker); err != nil {
							return err
						}
						return task.Write(t, n.LinKV(), "key", 1)
					})
				})

				r.load("put", c.rate, 20*time.Second)
				r.expectGoodput("put", 0.9/c.takes.Seconds())
				r.run(clientTimeout + time.Second)

				rejected := r.where("put", func(x *exchange) bool {
					return x.code == codeUnavailable && x.replied-x.sent < latestReply
				})
				if all := len(r.exchanges); int(started.Load()) != all-len(rejected) {
					r.t.Errorf("of %d requests, %d were started and %d were rejected in time, want no others",
						all, started.Load(), len(rejected))
				}

				wantCauses := []string{"its actor worker is busy"}
				if causes := r.causes("put"); c.takes < 500*ms && !slices.Equal(causes, wantCauses) {
					r.t.Errorf("the rejections name the causes %q, want %q", causes, wantCauses)
				}

				warnings := r.logs.FilterMessage("overloaded").All()
				if len(warnings) < 3 || len(warnings) > 5 {
					r.t.Fatalf("the warnings in 26 s are %v, want 3 to 5", warnings)
				}
				if remedy, _ := warnings[0].ContextMap()["remedy"].(string); remedy == "" {
					r.t.Errorf("the first warning is %v, want one with a remedy", warnings[0])
				}
			})
		})
	}
}

func TestNodeWhoseClientsHaveNoTimeoutsRejectsNothing(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		var order []int
		r.start(node.Options{}, func(n *node.Node) {
			r.routeToSlowActor(n, "a", ms, func(n int) { order = append(order, n) }, "even", "odd")
		})

		const requests = 20_000 // more than the admitter reads ahead
		for i := range requests {
			r.request("", []string{"even", "odd"}[i%2])
		}
		r.run(time.Minute)

		replied := r.where("odd", func(x *exchange) bool { return x.replyType == "odd_ok" })
		if len(replied) != requests/2 {
			r.t.Errorf("%d requests have succeeded, want %d", len(replied), requests/2)
		}
		if !slices.IsSorted(order) {
			r.t.Error("the actor got the requests out of order")
		}
		if r.logs.FilterMessage("overloaded").Len() == 0 {
			r.t.Error("there is no warning that the input has waited")
		}
	})
}

func TestPeersAndOtherActorsDoNotWaitBehindClients(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(withTimeouts, func(n *node.Node) {
			r.routeToSlowActor(n, "a", 10*ms, func(int) {}, "work", "heartbeat")
			handle(n, "ping", func(*task.Task, int) error { return nil })
		})

		r.every(100*ms, 10*time.Second, func() {
			for range 50 {
				r.request("", "work")
			}
			r.request("n1", "heartbeat")
			r.request("", "ping")
		})

		r.expectAllServed("heartbeat", 400*ms)
		r.expectAllServed("ping", 10*ms)
	})
}

func TestFrequentRequestsDoNotShutOutRareOnes(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(withTimeouts, func(n *node.Node) {
			// The worker must not finish at the instant of an arrival, because Go's scheduler would then choose the
			// order of the two events. In rare orders, one ping at the onset of the overload takes 1.6 s.
			worker := r.slow(n, "worker", 20*ms-time.Microsecond)
			handle(n, "put", func(t *task.Task, _ int) error { return visit(t, worker) })
			handle(n, "ping", func(*task.Task, int) error { return nil })
		})

		r.every(0, 15*time.Second, func() {
			r.load("put", 250, 300*ms)
			r.request("", "ping")
		})
		r.expectAllServed("ping", 1500*ms)
	})
}

func TestManyTypesDoNotFillALargeMailbox(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		const types = 50
		r.start(withTimeouts, func(n *node.Node) {
			worker := r.slow(n, "worker", 50*ms, actor.Capacity(1000))
			for i := range types {
				handle(n, fmt.Sprint("put", i), func(t *task.Task, _ int) error { return visit(t, worker) })
			}
		})

		r.every(15*ms, 20*time.Second, func() { r.request("", fmt.Sprint("put", len(r.exchanges)%types)) })

		var served, servedTypes int
		from := r.now() - 5*time.Second
		for i := range types {
			recent := r.where(fmt.Sprint("put", i), func(x *exchange) bool { return x.isServed() && x.replied >= from })
			served += len(recent)
			servedTypes += min(len(recent), 1)
		}

		// The worker has time for 100 requests, whose types are a matter of chance.
		if served < 90 {
			r.t.Errorf("in the last 5 s, %d requests were served, want at least 90", served)
		}
		if servedTypes < types/2 {
			r.t.Errorf("in the last 5 s, requests of %d types were served, want at least %d", servedTypes, types/2)
		}
	})
}

func TestNodeThatIsToldOfNoTimeoutRejectsNothing(t *testing.T) {
	const requests = 8000
	r := &rig{t: t}
	r.start(node.Options{ClientTimeout: -1}, func(n *node.Node) {
		n.RejectOverload()
		r.routeToSlowActor(n, "a", ms, func(int) {}, "put")
	})

	for range requests {
		r.request("c1", "put")
	}
	r.run(time.Minute)

	if served := r.where("put", func(x *exchange) bool { return x.replyType == "put_ok" }); len(served) != requests {
		t.Errorf("%d requests have succeeded, want %d", len(served), requests)
	}
}

func TestEachSenderKeepsItsOrderAndNoMessageWithoutAnIDIsLost(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		const senders, rounds = 3, 1000
		var seen []int
		r.start(withTimeouts, func(n *node.Node) {
			r.routeToSlowActor(n, "a", 10*ms, func(n int) { seen = append(seen, n) }, "x", "y", "note")
		})

		const firstNote = 1 << 20
		var sent [senders][]int
		for i := range senders * rounds {
			src := fmt.Sprint("c", 1+i%senders)
			number := len(r.exchanges)
			if i%5 == 0 {
				number = firstNote + i
				r.feed(fmt.Sprintf(`{"src":%q,"dest":"n0","body":{"type":"note","n":%d}}`, src, number))
			} else {
				r.request(src, []string{"x", "y"}[i%2])
			}
			sent[i%senders] = append(sent[i%senders], number)
			r.run(2 * ms)
		}
		r.run(time.Minute)

		for _, numbers := range sent {
			want := slices.DeleteFunc(slices.Clone(numbers), func(n int) bool {
				return n < firstNote && r.exchanges[n].code == codeUnavailable
			})
			if len(want) == len(numbers) {
				r.t.Errorf("none of %d messages was rejected, want an overload", len(numbers))
			}

			got := slices.DeleteFunc(slices.Clone(seen), func(n int) bool { return !slices.Contains(numbers, n) })
			if !slices.Equal(got, want) {
				r.t.Errorf("the actor got %d messages, want the %d that were not rejected, in their order",
					len(got), len(want))
			}
		}
	})
}

func TestWhatIsServedInTimeIsNotRejected(t *testing.T) {
	for name, c := range map[string]struct {
		handler func(t *task.Task, n int, worker actor.Ref[func()]) error
		offer   func(r *rig)
	}{
		"a burst that takes 4.7 s": {
			func(t *task.Task, _ int, worker actor.Ref[func()]) error { return visit(t, worker) },
			func(r *rig) {
				for range 3 {
					for range 470 {
						r.request("", "put")
					}
					r.run(6 * time.Second)
				}
			},
		},
		"twice the capacity for 4 s": {
			func(t *task.Task, _ int, worker actor.Ref[func()]) error { return visit(t, worker) },
			func(r *rig) { r.load("put", 200, 3900*ms) },
		},
		"a handler that waits for 4.5 s": {
			func(t *task.Task, _ int, _ actor.Ref[func()]) error { t.Sleep(4500 * ms); return nil },
			func(r *rig) { r.load("put", 200, 20*time.Second) },
		},
		"handlers that wait for up to 4.5 s": {
			func(t *task.Task, n int, _ actor.Ref[func()]) error {
				const prime = 7919 // scatters the waits
				t.Sleep(time.Duration(n*n*prime%4500) * ms)
				return nil
			},
			func(r *rig) {
				for _, rate := range []int{5, 20, 200} {
					r.load("put", rate, 15*time.Second)
				}
			},
		},
		"handlers that begin to wait for 4.5 s": {
			func(t *task.Task, n int, _ actor.Ref[func()]) error {
				t.Sleep(time.Duration(min(n/200, 1)) * 4500 * ms)
				return nil
			},
			func(r *rig) { r.load("put", 100, 20*time.Second) },
		},
		"a store that gets slower": {
			func(t *task.Task, n int, _ actor.Ref[func()]) error { t.Sleep(time.Duration(n) * ms); return nil },
			func(r *rig) { r.load("put", 200, 15*time.Second) },
		},
		"a store that is 200 ms away": {
			func(t *task.Task, _ int, _ actor.Ref[func()]) error { return task.Write(t, t.Node().LinKV(), "key", 1) },
			func(r *rig) { r.load("put", 1000, 6*time.Second) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				r.storeDelay = 400 * ms
				r.start(withTimeouts, func(n *node.Node) {
					worker := r.slow(n, "worker", 10*ms)
					handle(n, "put", func(t *task.Task, n int) error { return c.handler(t, n, worker) })
				})

				c.offer(r)
				r.expectAllServed("put", clientTimeout)
			})
		})
	}
}

func TestRequestsThatTimeOutDoNotShutOutOthersOfTheirType(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(withTimeouts, func(n *node.Node) {
			handle(n, "put", func(t *task.Task, n int) error {
				if n%3 == 0 { // These need a peer that is unreachable.
					t.Sleep(time.Minute)
				}
				return nil
			})
		})
		r.load("put", 150, 20*time.Second)
		r.expectGoodput("put", 99)
	})
}

func TestRequestsThatQueueElsewhereAreLimited(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(withTimeouts, func(n *node.Node) {
			var free time.Duration // when a server that the node cannot see will have handled its queue
			handle(n, "put", func(t *task.Task, _ int) error {
				free = max(free, t.Elapsed()) + 10*ms
				t.Sleep(free - t.Elapsed())
				return nil
			})
		})

		r.load("put", 300, 15*time.Second)
		r.expectGoodput("put", 95)
		wantCauses := []string{"its requests of type put are taking too long"}
		if causes := r.causes("put"); !slices.Equal(causes, wantCauses) {
			r.t.Errorf("the rejections name the causes %q, want %q", causes, wantCauses)
		}

		r.load("put", 50, 5*time.Second)
		timeouts := r.where("put", func(x *exchange) bool { return x.replyType == "error" && x.code == codeTimeout })
		if len(timeouts) > 0 {
			r.t.Errorf("%d requests have timed out instead of being rejected", len(timeouts))
		}

		calm := r.now()
		r.load("put", 90, 10*time.Second)
		r.run(time.Second)
		slow := r.where("put", func(x *exchange) bool {
			return x.sent >= calm && (!x.isServed() || x.replied-x.sent > 20*ms)
		})
		if len(slow) > 0 {
			r.t.Errorf("%d requests are slow after the overload, want none; first %+v", len(slow), slow[0])
		}
	})
}

func TestTimeAtTheEdgeCountsTowardsTheDeadline(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(withTimeouts, func(n *node.Node) {
			worker := r.slow(n, "worker", 10*ms, actor.Capacity(1))
			handle(n, "put", func(t *task.Task, _ int) error { return visit(t, worker) })
			handle(n, "hang", func(t *task.Task, _ int) error { t.Sleep(time.Hour); return nil })
		})

		r.every(ms, 300*ms, func() { r.request("c1", "put") })
		r.request("c1", "hang")
		r.run(time.Minute)

		x := r.where("hang", anyExchange)[0]
		if x.replyType != "error" || x.code != codeTimeout {
			r.t.Errorf("got %+v, want a timeout", x)
		}
		if took := x.replied - x.sent; took != requestDeadline {
			r.t.Errorf("the reply came after %v, want %v", took, requestDeadline)
		}
	})
}

func TestBacklogThatTheInputDoesNotCauseDoesNotLimitIt(t *testing.T) {
	const backgroundEnd = 22 * time.Second // The background work outlasts the load of pings.

	// produce sends a number of messages at an interval.
	produce := func(n *node.Node, to actor.Ref[func()], count int, interval time.Duration) {
		task.Spawn(n, "producer", func(t *task.Task) {
			for ; t.Elapsed() < backgroundEnd; t.Sleep(interval) {
				for range count {
					to.Send(func() {})
				}
			}
		})
	}

	for name, background := range map[string]func(r *rig, n *node.Node){
		"calls in flight": func(r *rig, n *node.Node) {
			index := r.slow(n, "index", 5*ms)
			task.Spawn(n, "scan", func(t *task.Task) {
				_, _ = task.Each(t, make([]int, 200), func(int) (int, error) {
					for t.Elapsed() < backgroundEnd && visit(t, index) == nil {
					}
					return 0, nil
				})
			})
		},
		"queued work": func(r *rig, n *node.Node) {
			actor.Spawn(n, "uploader", func(c *actor.Context[int]) actor.Actor[int] {
				for range 400 {
					actor.Do(c, func(context.Context) (int, error) {
						if r.isLive {
							time.Sleep(500 * ms)
						}
						return 0, nil
					}, func(actor.Answer[int]) int { return 0 }, actor.Takes(500*ms))
				}
				return actor.Func[int](func(*actor.Context[int], int) {})
			})
		},
		"a backlog that grows": func(r *rig, n *node.Node) { produce(n, r.slow(n, "a", 10*ms), 20, 100*ms) },
		"batches":              func(r *rig, n *node.Node) { produce(n, r.slow(n, "a", 5*ms), 500, 3*time.Second) },
		"frequent batches":     func(r *rig, n *node.Node) { produce(n, r.slow(n, "a", 5*ms), 360, 2*time.Second) },
		"an actor that hangs":  func(r *rig, n *node.Node) { produce(n, r.slow(n, "a", time.Minute), 100, time.Hour) },
	} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(r *rig, o node.Options) {
				r.start(o, func(n *node.Node) {
					background(r, n)
					handle(n, "ping", func(*task.Task, int) error { return nil })
				})

				r.load("ping", 100, 20*time.Second)
				// A gate may wait for half of the timeout, and then lets the input resume gradually.
				r.expectAllServed("ping", 4*time.Second)
				slow := r.where("ping", func(x *exchange) bool { return x.replied-x.sent > 500*ms })
				if len(slow) > 600 {
					r.t.Errorf("%d of 2000 pings were delayed, want at most 600", len(slow))
				}
			})
		})
	}
}

func TestHandlersThatPollGetTheRequestThatReleasesThem(t *testing.T) {
	inBothModes(t, func(r *rig, o node.Options) {
		r.start(o, func(n *node.Node) {
			flag := r.slow(n, "flag", ms)
			isSet := false
			handle(n, "wait", func(t *task.Task, _ int) error {
				for !isSet && visit(t, flag) == nil {
				}
				return nil
			})
			handle(n, "set", func(*task.Task, int) error { isSet = true; return nil })
		})

		r.load("wait", 1000, 200*ms)
		r.request("", "set")
		r.expectAllServed("wait", clientTimeout)
	})
}

func TestBacklogBehindAWaitStaysFlat(t *testing.T) {
	for _, c := range testscale.Cases([]struct {
		wait   time.Duration
		fanOut int
		src    string
	}{{20 * ms, 1, ""}, {20 * ms, 1, "n1"}, {500 * ms, 1, ""}, {0, 100, ""}}, 1) {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			inBothModes(t, func(r *rig, o node.Options) {
				var queued, most, handled atomic.Int64
				r.start(o, func(n *node.Node) {
					slow := r.slow(n, "slow", 5*ms)
					handle(n, "put", func(t *task.Task, _ int) error {
						t.Sleep(c.wait)
						for range c.fanOut {
							most.Store(max(most.Load(), queued.Add(1)))
							slow.Send(func() {
								queued.Add(-1)
								handled.Add(1)
							})
						}
						return nil
					})
				})

				// The actor handles 200 messages per second, and is offered twice as many.
				const seconds = 30
				interval := 2500 * time.Microsecond * time.Duration(c.fanOut)
				offer := func() { r.every(interval, seconds*time.Second, func() { r.request(c.src, "put") }) }

				offer()
				if early := most.Swap(0); early > 2000 {
					r.t.Errorf("the backlog reached %d at first, want at most 2000", early)
				}

				before := handled.Load()
				offer()
				if late := most.Load(); late > 1000 {
					r.t.Errorf("the backlog reached %d later, want at most 1000", late)
				}
				if rate := (handled.Load() - before) / seconds; rate < 150 {
					r.t.Errorf("the actor handles %d messages per second, want at least 150", rate)
				}
			})
		})
	}
}

func TestSlowOutputCausesNoLateReply(t *testing.T) {
	r := &rig{t: t}
	o := withTimeouts
	o.Actors = []string{"stdout:service-time=10ms"}
	r.start(o, func(n *node.Node) {
		handle(n, "ping", func(*task.Task, int) error { return nil })
		handle(n, "flood", func(*task.Task, int) error {
			for range 600 {
				n.Send("lin-kv", "write", nil)
			}
			return nil
		})
	})

	r.load("ping", 1000, 10*time.Second)
	r.expectGoodput("ping", 95)
	r.run(10 * time.Second)
	lost := r.where("ping", func(x *exchange) bool {
		return !x.isServed() && !strings.Contains(x.text, "stdout is busy")
	})
	if len(lost) > 0 {
		t.Errorf("%d requests were neither served nor rejected because of stdout, first %+v", len(lost), lost[0])
	}

	r.request("", "flood")
	r.run(time.Minute)
	if replies := r.where("flood", func(x *exchange) bool { return x.replyType != "" }); len(replies) > 0 {
		t.Errorf("a reply has come after the timeout: %+v", replies)
	}
}

func TestMailboxWithinItsCapacityDelaysOnlyItsUsers(t *testing.T) {
	r := &rig{t: t}
	r.start(withTimeouts, func(n *node.Node) {
		worker := r.slow(n, "worker", 200*ms)
		handle(n, "report", func(t *task.Task, _ int) error { return visit(t, worker) })
		handle(n, "ping", func(*task.Task, int) error { return nil })
	})

	r.every(0, 30*time.Second, func() {
		r.request("", "report")
		r.load("ping", 50, 100*ms)
	})

	r.expectGoodput("report", 4.5)
	r.expectAllServed("ping", ms)
}

func TestLongWaitsDoNotShortenTheTimeOfABurst(t *testing.T) {
	r := &rig{t: t}
	o := withTimeouts
	o.Actors = []string{"handlers:service-time=1ms"}
	r.start(o, func(n *node.Node) {
		handle(n, "get", func(t *task.Task, i int) error {
			if i < 120 {
				t.Sleep(4500 * ms)
			}
			return nil
		})
	})

	r.load("get", 20, 6*time.Second)
	for range 2000 {
		r.request("", "get")
	}
	r.expectAllServed("get", clientTimeout)
}
