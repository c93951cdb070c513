//go:build check

package overload

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// This file has programs whose actors take no time, so that their nodes are never overloaded.

// program is a service with its clients.
type program struct {
	about string
	nodes int
	waits string // the type of request that may wait
	// isDeliberate is set if those requests wait on purpose, instead of for a peer or a store.
	isDeliberate bool
	// isTooSlow is set if they wait for a store whose mean latency comes to exceed the timeout of their calls.
	isTooSlow bool
	serve     func(n *node.Node)
	clients   func(c *cluster)
}

// programs holds the functions that draw a program.
var programs = []func(*rand.Rand) program{longPolls, barrier, locks, forwarding, slowStore, mixture}

// keyBody is the body of every request.
type keyBody struct {
	Key int `json:"key"`
}

type keyRequest = node.Request[keyBody, node.None]

// own routes requests to one actor.
func own(n *node.Node, receive func(*actor.Context[keyRequest], keyRequest), types ...string) {
	to := actor.Spawn(n, "owner", func(*actor.Context[keyRequest]) actor.Actor[keyRequest] { return actor.Func[keyRequest](receive) })
	for _, typ := range types {
		node.Handle(n, typ, to, func(q keyRequest) keyRequest { return q })
	}
}

func replyToAll(requests []keyRequest) {
	for _, q := range requests {
		q.Reply(node.None{})
	}
}

func drawClients(r *rand.Rand) int { return pick(r, 1+r.IntN(300), int(logUniform(r, 1, 300))) }

func drawDuration(r *rand.Rand, low, high time.Duration) time.Duration {
	return time.Duration(logUniform(r, float64(low), float64(high))).Round(time.Millisecond)
}

// exponential returns a random duration with the given mean.
func exponential(r *rand.Rand, mean time.Duration) time.Duration {
	return time.Duration(r.ExpFloat64() * float64(mean))
}

// keys is a distribution of keys. A skew above 1 favours the first ones.
type keys struct {
	count int
	skew  float64
}

func drawKeys(r *rand.Rand, counts ...int) keys { return keys{pick(r, counts...), pick(r, 1.0, 2, 6)} }

func (k keys) next(r *rand.Rand) int { return int(math.Pow(r.Float64(), k.skew) * float64(k.count)) }

// load describes clients that send independent requests.
type load struct {
	clients   int
	interval  time.Duration // the mean time between two requests of a client
	isOpen    bool          // a client does not wait for its replies
	burst     int           // the number of requests in each of two bursts
	oneSender bool          // the clients share a connection
}

func drawLoad(r *rand.Rand) load {
	l := load{clients: drawClients(r), isOpen: r.IntN(2) == 0, burst: pick(r, 0, 100, 1000), oneSender: r.IntN(4) == 0}
	l.interval = time.Duration(float64(l.clients) / logUniform(r, 10, 400) * float64(time.Second)).Round(time.Millisecond)
	return l
}

// gets returns clients that send requests of type get.
func (l load) gets(key func(*rand.Rand) int) func(*cluster) {
	return func(c *cluster) {
		c.oneSender = l.oneSender
		c.repeat(l.clients, l.interval, func(r *rand.Rand, next func()) {
			if l.isOpen {
				next()
				next = func() {}
			}
			c.send("get", key(r), func(bool) { next() })
		})
		for range 2 {
			r := c.newRand()
			c.after(drawDuration(r, time.Second, pairLength/2), func() {
				for range l.burst {
					c.send("get", key(r), nil)
				}
			})
		}
	}
}

// longPolls draws clients that wait for the next event of a topic. Events are regular or not, and may pause.
func longPolls(r *rand.Rand) program {
	clients, topics, interval := drawClients(r), drawKeys(r, 1, 1, 3, 30), drawDuration(r, 500*time.Millisecond, 6*time.Second)
	isRegular, quiet := r.IntN(2) == 0, pick(r, 0, 6*time.Second, 15*time.Second)
	return program{
		about: fmt.Sprintf("%d long polls, topics %+v, events every %v (regular: %v) but for %v", clients, topics, interval, isRegular, quiet),
		nodes: 1, waits: "poll", isDeliberate: true,
		serve: func(n *node.Node) {
			waiting := make(map[int][]keyRequest)
			own(n, func(_ *actor.Context[keyRequest], q keyRequest) {
				topic := q.Body.Key
				if waiting[topic] = append(waiting[topic], q); q.MessageType() == "publish" {
					replyToAll(waiting[topic])
					delete(waiting, topic)
				}
			}, "poll", "publish")
		},
		clients: func(c *cluster) {
			c.repeat(clients, 20*time.Millisecond, func(r *rand.Rand, next func()) { c.send("poll", topics.next(r), func(bool) { next() }) })
			r := c.newRand()
			for topic := range topics.count {
				for at := exponential(r, interval); at < pairLength; {
					if at < 5*time.Second || at > 5*time.Second+quiet {
						c.after(at, func() { c.send("publish", topic, nil) })
					}
					if isRegular {
						at += interval
					} else {
						at += exponential(r, interval)
					}
				}
			}
		},
	}
}

// barrier draws clients that wait for each other in rounds. Some rounds remain incomplete.
func barrier(r *rand.Rand) program {
	clients, interval, spread := drawClients(r), drawDuration(r, time.Second, 8*time.Second), drawDuration(r, 10*time.Millisecond, 6*time.Second)
	return program{
		about: fmt.Sprintf("a barrier of %d clients every %v, which arrive within %v", clients, interval, spread),
		nodes: 1, waits: "arrive", isDeliberate: true,
		serve: func(n *node.Node) {
			arrived := make(map[int][]keyRequest)
			own(n, func(_ *actor.Context[keyRequest], q keyRequest) {
				round := q.Body.Key
				if arrived[round] = append(arrived[round], q); len(arrived[round]) == clients {
					replyToAll(arrived[round])
				}
			}, "arrive")
		},
		clients: func(c *cluster) {
			r := c.newRand()
			for round := range int(pairLength / interval) {
				for range clients - pick(r, 0, 0, 0, 1) {
					c.after(time.Duration(round)*interval+r.N(spread), func() { c.send("arrive", round, nil) })
				}
			}
		},
	}
}

// locks draws clients that queue for locks. A lock skips the requests whose deadline has passed.
func locks(r *rand.Rand) program {
	clients, names, hold := drawClients(r), drawKeys(r, 1, 3, 30, 1000), drawDuration(r, 10*time.Millisecond, 500*time.Millisecond)
	pause, oneSender := time.Duration(clients)*drawDuration(r, 5*time.Millisecond, 50*time.Millisecond), r.IntN(3) == 0
	return program{
		about: fmt.Sprintf("%d clients hold locks %+v for %v and pause for %v, one sender: %v", clients, names, hold, pause, oneSender),
		nodes: 1, waits: "acquire", isDeliberate: true,
		serve: func(n *node.Node) {
			queues, heldUntil := make(map[int][]keyRequest), make(map[int]time.Duration)
			own(n, func(c *actor.Context[keyRequest], q keyRequest) {
				name, now := q.Body.Key, c.Elapsed()
				if q.MessageType() == "release" {
					heldUntil[name] = 0
					q.Reply(node.None{})
				} else {
					queues[name] = append(queues[name], q)
				}
				for ; len(queues[name]) > 0 && heldUntil[name] <= now; queues[name] = queues[name][1:] {
					if first := queues[name][0]; now < first.Deadline() {
						heldUntil[name] = now + hold + time.Second // The lease frees a lock whose release is lost.
						first.Reply(node.None{})
					}
				}
			}, "acquire", "release")
		},
		clients: func(c *cluster) {
			c.oneSender = oneSender
			c.repeat(clients, pause, func(r *rand.Rand, next func()) {
				name := names.next(r)
				c.send("acquire", name, func(isServed bool) {
					if !isServed {
						next()
						return
					}
					c.after(hold, func() { c.send("release", name, func(bool) { next() }) })
				})
			})
		},
	}
}

// forwarding draws nodes that pass each request to the owner of its key.
func forwarding(r *rand.Rand) program {
	owners, l, within := drawKeys(r, 2, 3, 5, 9), drawLoad(r), pick(r, 0, 0, 300*time.Millisecond, 5*time.Second)
	retry, first := pick(r, node.Retry{}, node.DefaultRetry), r.IntN(2)
	return program{
		about: fmt.Sprintf("forwarding to owners %+v from n%d on, timeout %v, retry after %v, load %+v", owners, first, within, retry.First, l),
		nodes: first + owners.count, waits: "get",
		serve: func(n *node.Node) {
			task.Handle(n, "get", func(t *task.Task, b keyBody) (node.None, error) {
				if owner := n.IDs()[first+b.Key]; owner != n.ID() {
					return task.RPC[node.None](t, node.Call{Dest: owner, Type: "get", Fields: b, Within: within, Retry: retry})
				}
				return node.None{}, nil
			})
		},
		clients: l.gets(owners.next),
	}
}

// slowStore draws a node that uses n1 as a store, which has no queue, but whose latency changes.
func slowStore(r *rand.Rand) program {
	before, after := drawDuration(r, time.Millisecond, time.Second), drawDuration(r, 50*time.Millisecond, 6*time.Second)
	change, isUneven, l := drawDuration(r, 100*time.Millisecond, 30*time.Second), r.IntN(2) == 0, drawLoad(r)
	within, cached := pick(r, 0, 5*time.Second), pick(r, 0, 0, 30, 90)
	return program{
		about: fmt.Sprintf("a store that goes from %v to %v in %v (uneven: %v), timeout %v, %d %% cached, load %+v",
			before, after, change, isUneven, within, cached, l),
		nodes: 2, waits: "get", isTooSlow: after > cmp.Or(within, node.WithinDefault),
		serve: func(n *node.Node) {
			task.Handle(n, "get", func(t *task.Task, b keyBody) (node.None, error) {
				if b.Key%100 < cached {
					return node.None{}, nil
				}
				return task.RPC[node.None](t, node.Call{Dest: "n1", Type: "load", Fields: b, Within: within})
			})
			task.Handle(n, "load", func(t *task.Task, b keyBody) (node.None, error) {
				progress := min(max((t.Elapsed()-5*time.Second).Seconds()/change.Seconds(), 0), 1)
				latency := before + time.Duration(progress*float64(after-before))
				if isUneven {
					latency = exponential(rand.New(rand.NewPCG(uint64(b.Key), 0)), latency)
				}
				t.Sleep(latency)
				return node.None{}, nil
			})
		},
		clients: l.gets(func(r *rand.Rand) int { return r.IntN(1e9) }),
	}
}

// mixture draws fast and slow requests of one type. The key of a request is its time in milliseconds.
func mixture(r *rand.Rand) program {
	fast, slow := pick(r, 0, 10, 200), int(logUniform(r, 500, 10_000))
	slowShare, isUneven, l := pick(r, 0.05, 0.3, 0.5, 0.95, 1), r.IntN(2) == 0, drawLoad(r)
	return program{
		about: fmt.Sprintf("%v of the requests take %d ms (uneven: %v) and the others %d ms, load %+v", slowShare, slow, isUneven, fast, l),
		nodes: 1, waits: "get", isDeliberate: true,
		serve: func(n *node.Node) {
			task.Handle(n, "get", func(t *task.Task, b keyBody) (node.None, error) {
				t.Sleep(time.Duration(b.Key) * time.Millisecond)
				return node.None{}, nil
			})
		},
		clients: l.gets(func(r *rand.Rand) int {
			switch {
			case r.Float64() >= slowShare:
				return fast
			case isUneven:
				return r.IntN(slow)
			}
			return slow
		}),
	}
}
