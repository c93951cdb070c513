//go:build check

package overload

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// stalledStore describes nodes that call a store at 70 % of its capacity. The store has one queue, and stalls several
// times. It keeps the calls that arrive meanwhile, and works them off afterwards.
type stalledStore struct {
	nodes    int
	capacity float64 // calls per second
	within   time.Duration
	retry    node.Retry
	stalls   []time.Duration
}

const (
	stalledLoad = 0.7
	// minDrainShare is the lowest result of drainShare for which the test expects a recovery. Below it, the retries
	// between two limits refill the store's queue about as fast as it drains; see the package comment.
	minDrainShare = 0.25
)

func drawStalledStore(r *rand.Rand) (s stalledStore) {
	for s.nodes == 0 || s.drainShare() < minDrainShare {
		s = stalledStore{
			nodes: pick(r, 1, 1, 2, 3), capacity: float64(20 + r.IntN(81)),
			within: pick(r, time.Second, clientTimeout), retry: pick(r, node.Retry{}, node.DefaultRetry),
		}
	}
	for range 1 + r.IntN(3) {
		s.stalls = append(s.stalls, drawDuration(r, 10*time.Second, 300*time.Second).Round(time.Second))
	}
	return s
}

func (s stalledStore) String() string {
	return fmt.Sprintf("%d nodes, %v calls per second, timeout %v, retry after %v, stalls %v", s.nodes, s.capacity, s.within, s.retry.First, s.stalls)
}

// copies returns how often a call is sent before it times out.
func (s stalledStore) copies() float64 {
	if s.retry.First == 0 {
		return 1
	}
	return math.Ceil(math.Log2(1 + s.within.Seconds()/s.retry.First.Seconds()))
}

// drainShare returns the share of the store's capacity that reduces its backlog. A limit admits two requests at a time,
// and lasts for five timeouts. The node then admits all requests until 32 of them have timed out.
func (s stalledStore) drainShare() float64 {
	rate, nodes := stalledLoad*s.capacity, float64(s.nodes)
	limited, unlimited := 5*clientTimeout.Seconds(), s.within.Seconds()+32/(rate/nodes)+clientTimeout.Seconds()/8
	admitted := 2*nodes/s.within.Seconds()*limited + rate*unlimited
	return 1 - s.copies()*admitted/(s.capacity*(limited+unlimited))
}

// recovery returns how long the nodes may take to recover from a stall: twice as long as its backlog needs to drain,
// and a minute for the last limit.
func (s stalledStore) recovery(stall time.Duration) time.Duration {
	return (time.Duration(2*float64(stall)*stalledLoad*s.copies()/s.drainShare()) + time.Minute).Round(time.Second)
}

// run returns how long the nodes take after each stall until they have served nearly all requests for a calm period.
// The next stall follows that period. It gives up after a stall from which they do not recover in time.
func (s stalledStore) run(seed uint64) (took []time.Duration) {
	const calm = 20 * time.Second
	store := fmt.Sprint("n", s.nodes)
	c := newCluster(seed, s.nodes+1, clientTimeout, func(n *node.Node) {
		queue := actor.Spawn(n, "store", func(*actor.Context[keyRequest]) actor.Actor[keyRequest] {
			return actor.Func[keyRequest](func(_ *actor.Context[keyRequest], r keyRequest) { r.Reply(node.None{}) })
		}, actor.ServiceTime(time.Duration(float64(time.Second)/s.capacity)))
		node.Handle(n, "load", queue, func(r keyRequest) keyRequest { return r })
		task.Handle(n, "get", func(t *task.Task, _ keyBody) (node.None, error) {
			return task.RPC[node.None](t, node.Call{Dest: store, Type: "load", Within: s.within, Retry: s.retry})
		})
	})
	c.entries, c.latency, c.end = s.nodes, 2*time.Millisecond, 24*time.Hour
	c.repeat(1, time.Duration(float64(time.Second)/(stalledLoad*s.capacity)), func(r *rand.Rand, next func()) {
		next()
		c.send("get", r.IntN(s.nodes), nil)
	})
	defer c.run(0)
	c.simulator.Run(calm)
	for _, stall := range s.stalls {
		c.nodes[store].Pause()
		c.simulator.Run(stall)
		c.nodes[store].Resume()
		resumed, since := c.simulator.Elapsed(), time.Duration(0)
		for ; since <= s.recovery(stall); since = c.simulator.Elapsed() - resumed {
			first, from := len(c.seen.all), c.simulator.Elapsed()
			c.simulator.Run(calm + clientTimeout)
			recent := requests{all: c.seen.all[first:]}
			if _, share := recent.offered(from, from+calm); share >= 0.98 {
				break
			}
		}
		if took = append(took, since); since > s.recovery(stall) {
			break
		}
	}
	return took
}

func (s stalledStore) check(t *testing.T, seed uint64) {
	took := s.run(seed)
	t.Logf("%v: the nodes recover after %v", s, took)

	last := len(took) - 1
	if limit := s.recovery(s.stalls[last]); took[last] > limit {
		t.Errorf("after a stall of %v, they do not recover within %v", s.stalls[last], limit)
	}
}

func TestNodesRecoverAfterEachStallOfAStore(t *testing.T) {
	for _, seed := range seeds(1, 2, 4, 30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			drawStalledStore(rand.New(rand.NewPCG(seed, 5))).check(t, seed)
		})
	}
}

// The first calls that succeed after a backlog are slow. If the nodes take their latency for normal, they keep the
// store's queue longer than the delay of a retry, and the duplicates take half of its capacity for minutes.
func TestRetriesDoNotKeepAStoreOverloadedAfterItsBacklog(t *testing.T) {
	s := stalledStore{
		nodes: 3, capacity: 29, within: time.Second, retry: node.DefaultRetry,
		stalls: []time.Duration{39 * time.Second, 56 * time.Second, 36 * time.Second},
	}
	s.check(t, 20)
}
