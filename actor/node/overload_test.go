package node_test

import (
	"context"
	"fmt"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
)

type job = node.Request[node.None, node.None]

// jobLines returns an init and n requests of the type job. They come from a node, so that no reply is too late.
func jobLines(n int) []string {
	lines := []string{
		`{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}`,
	}
	for i := range n {
		lines = append(lines, fmt.Sprintf(`{"src":"n1","dest":"n0","body":{"type":"job","msg_id":%d}}`, i+1))
	}
	return lines
}

func spawnStage(n *node.Node, name string, f actor.Func[job], options ...actor.Option) actor.Ref[job] {
	return actor.Spawn(n, name, func(*actor.Context[job]) actor.Actor[job] { return f }, options...)
}

// runJobs runs a live node in virtual time, and checks that it replies to all of n jobs.
func runJobs(t *testing.T, service node.Service, n int) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		in := strings.NewReader(strings.Join(jobLines(n), "\n"))
		err := node.Run(service, node.Options{In: in, Out: &out, Log: zap.NewNop(), DrainFor: math.MaxInt64})
		if err != nil {
			t.Errorf("the node exited with %v, want no error", err)
		}
		if got := strings.Count(out.String(), "job_ok"); got != n {
			t.Errorf("got %d replies, want %d", got, n)
		}
	})
}

func TestInputWaitsForASlowActorTwoHopsAway(t *testing.T) {
	const jobs = 4000
	pipeline := func(work time.Duration) node.Service {
		return func(n *node.Node) error {
			var queued atomic.Int64
			slow := spawnStage(n, "slow", func(_ *actor.Context[job], j job) {
				time.Sleep(work)
				queued.Add(-1)
				j.Reply(node.None{})
			}, actor.ServiceTime(time.Millisecond))
			middle := spawnStage(n, "middle", func(_ *actor.Context[job], j job) { slow.Send(j) })
			front := spawnStage(n, "front", func(_ *actor.Context[job], j job) { middle.Send(j) })
			node.Handle(n, "job", front, func(j job) job {
				if queued.Add(1) == 8*actor.DefaultCapacity {
					t.Error("the node reads more than it can serve")
				}
				return j
			})
			return nil
		}
	}
	overload(t, pipeline, jobs)
}

func TestInputWaitsForQueuedWork(t *testing.T) {
	overload(t, func(work time.Duration) node.Service {
		return func(n *node.Node) error {
			queued := 0
			node.Handle(n, "job", spawnStage(n, "a", func(c *actor.Context[job], j job) {
				if !j.WantsReply() {
					return
				}

				queued++
				if queued == 8*actor.DefaultCapacity {
					t.Error("the node reads more than it can serve")
				}
				sleep := func(context.Context) (int, error) {
					time.Sleep(work)
					return 0, nil
				}
				actor.Do(c, sleep, func(actor.Answer[int]) job {
					queued--
					j.Reply(node.None{})
					return job{}
				}, actor.Takes(time.Millisecond))
			}, actor.Workers(1)), func(j job) job { return j })
			return nil
		}
	}, 2000)
}

func TestInputGetsPastWorkThatWaitsForIt(t *testing.T) {
	const jobs = 500
	runJobs(t, func(n *node.Node) error {
		seen := 0
		last := make(chan struct{})
		node.Handle(n, "job", spawnStage(n, "a", func(c *actor.Context[job], j job) {
			if !j.WantsReply() {
				return
			}
			j.Reply(node.None{})

			waitForLast := func(context.Context) (int, error) {
				<-last
				return 0, nil
			}
			actor.Do(c, waitForLast, func(actor.Answer[int]) job { return job{} })

			seen++
			if seen == jobs {
				close(last)
			}
		}), func(j job) job { return j })
		return nil
	}, jobs)
}

// overload sends more jobs than a service can take, live and simulated, and checks that all get replies. The service
// takes a millisecond for each, and its argument is how much of that it must spend asleep.
func overload(t *testing.T, service func(time.Duration) node.Service, jobs int) {
	runJobs(t, service(time.Millisecond), jobs)

	simulator := actor.NewSimulator(1)
	replies := 0
	simulated := node.Simulate(simulator, "n0", service(0), func(node.Line) { replies++ }, node.Options{})
	for _, line := range jobLines(jobs) {
		simulated.Feed([]byte(line))
		simulator.Run(time.Millisecond / 2)
	}
	simulator.Run(time.Minute)
	if replies != 1+jobs {
		t.Errorf("the simulated node has sent %d replies, want %d", replies, 1+jobs)
	}
}

func TestDrainWaitsForSlowWork(t *testing.T) {
	runJobs(t, func(n *node.Node) error {
		started := false
		node.Handle(n, "job", spawnStage(n, "a", func(c *actor.Context[job], j job) {
			if started {
				j.Reply(node.None{})
				return
			}
			started = true
			sleep := func(context.Context) (int, error) {
				time.Sleep(time.Minute)
				return 0, nil
			}
			actor.Do(c, sleep, func(actor.Answer[int]) job { return j })
		}), func(j job) job { return j })
		return nil
	}, 1)
}

func TestCallWithTheLongestTimeoutWaitsForItsReply(t *testing.T) {
	type outcome = actor.Answer[node.None]
	var outcomes []outcome
	sent := 0
	simulator := actor.NewSimulator(1)
	simulated := node.Simulate(simulator, "n0", func(n *node.Node) error {
		actor.Spawn(n, "a", func(c *actor.Context[outcome]) actor.Actor[outcome] {
			retry := node.Retry{First: time.Second, Factor: 1e30}
			call := node.Call{Dest: "n1", Type: "job", Within: math.MaxInt64, Retry: retry}
			node.RPC(c, n, call, func(o outcome) outcome { return o })
			return actor.Func[outcome](func(_ *actor.Context[outcome], o outcome) { outcomes = append(outcomes, o) })
		}, actor.ServiceTime(time.Millisecond))
		return nil
	}, func(node.Line) { sent++ }, node.Options{})

	simulated.Feed([]byte(jobLines(0)[0]))
	simulator.Run(time.Hour)
	simulated.Feed([]byte(`{"src":"n1","dest":"n0","body":{"type":"job_ok","in_reply_to":1}}`))
	simulator.Run(time.Second)

	if len(outcomes) != 1 || outcomes[0].Err != nil {
		t.Errorf("the outcomes are %v, want one success", outcomes)
	}
	if sent != 3 {
		t.Errorf("the node wrote %d lines, want init_ok, the call and one retry", sent)
	}
}

func TestRepliesDoNotWaitForABacklog(t *testing.T) {
	type outcome = actor.Answer[node.None]
	const calls = 100
	replies := 0
	simulator := actor.NewSimulator(1)
	simulated := node.Simulate(simulator, "n0", func(n *node.Node) error {
		slow := spawnStage(n, "slow", func(*actor.Context[job], job) {}, actor.ServiceTime(time.Second))
		actor.Spawn(n, "a", func(c *actor.Context[outcome]) actor.Actor[outcome] {
			for range calls {
				slow.Send(job{})
				node.RPC(c, n, node.Call{Dest: "n1", Type: "job"}, func(o outcome) outcome { return o })
			}
			return actor.Func[outcome](func(_ *actor.Context[outcome], o outcome) {
				if o.Err == nil {
					replies++
				}
			})
		})
		return nil
	}, func(node.Line) {}, node.Options{})

	simulated.Feed([]byte(jobLines(0)[0]))
	simulator.Run(time.Millisecond)
	for i := range calls {
		simulated.Feed(fmt.Appendf(nil, `{"src":"n1","dest":"n0","body":{"type":"job_ok","in_reply_to":%d}}`, i+1))
	}
	simulator.Run(time.Hour)

	if replies != calls {
		t.Errorf("%d calls have succeeded, want %d", replies, calls)
	}
}
