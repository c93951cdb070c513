//go:build check

package overload

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// hiddenQueue describes nodes that overload a store for a minute. It handles 100 calls per second.
type hiddenQueue struct {
	name      string
	nodes     int
	rate      float64 // calls per second
	call      node.Call
	immediate int           // the number of requests that need no call, for each one that does
	stall     time.Duration // for how long the store is paused, from 15 s on
	from      time.Duration // when the goodput must be reached
	goodput   float64       // successful calls per second
}

func TestNodesKeepAStoreServingWhoseQueueTheyCannotSee(t *testing.T) {
	const s = time.Second
	retries, longTimeout := node.Call{Retry: node.DefaultRetry}, node.Call{Within: 5 * s}
	for _, q := range []hiddenQueue{
		{name: "one node", nodes: 1, rate: 300, from: 10 * s, goodput: 90},
		{name: "ten times the capacity", nodes: 2, rate: 1000, from: 15 * s, goodput: 90},
		{name: "eight nodes", nodes: 8, rate: 200, from: 15 * s, goodput: 80},
		{name: "eight nodes with long calls", nodes: 8, rate: 200, call: longTimeout, from: 15 * s, goodput: 80},
		{name: "eight nodes that retry", nodes: 8, rate: 130, call: retries, from: 15 * s, goodput: 50},
		{name: "half of the requests are immediate", nodes: 1, rate: 200, immediate: 1, from: 5 * s, goodput: 90},
		{name: "the same with long calls", nodes: 1, rate: 200, call: longTimeout, immediate: 1, goodput: 90},
		{name: "a long stall", nodes: 1, rate: 200, stall: 40 * s, from: 75 * s, goodput: 90},
		{name: "a long stall with long calls", nodes: 1, rate: 200, call: longTimeout, stall: 40 * s, from: 65 * s, goodput: 90},
	} {
		t.Run(q.name, func(t *testing.T) {
			end := q.from + 40*s
			seen := q.run(end)
			goodput := seen.goodput(q.from, end) / float64(1+q.immediate)
			_, recovered := seen.offered(end+10*s, end+20*s)
			t.Logf("%.0f calls succeed per second, and %.0f %% two timeouts after the overload", goodput, 100*recovered)
			if goodput < q.goodput || recovered < 0.99 {
				t.Errorf("want %v calls per second, and then 99 %%", q.goodput)
			}
		})
	}
}

// run overloads the store until the given time, and then offers it 70 calls per second.
func (q hiddenQueue) run(end time.Duration) *requests {
	q.call.Dest, q.call.Type = fmt.Sprint("n", q.nodes), "load"
	c := newCluster(1, q.nodes+1, clientTimeout, func(n *node.Node) {
		store := actor.Spawn(n, "store", func(*actor.Context[keyRequest]) actor.Actor[keyRequest] {
			return actor.Func[keyRequest](func(_ *actor.Context[keyRequest], r keyRequest) { r.Reply(node.None{}) })
		}, actor.ServiceTime(10*time.Millisecond))
		node.Handle(n, "load", store, func(r keyRequest) keyRequest { return r })
		task.Handle(n, "get", func(t *task.Task, b keyBody) (node.None, error) {
			if b.Key >= q.nodes {
				return node.None{}, nil
			}
			return task.RPC[node.None](t, q.call)
		})
	})
	c.entries, c.latency = q.nodes, 2*time.Millisecond
	if q.stall > 0 {
		c.inject(fault{"pause", q.call.Dest, 15 * time.Second, 15*time.Second + q.stall})
	}
	c.repeat(1+q.immediate, time.Duration(float64(time.Second)/q.rate), func(r *rand.Rand, next func()) {
		if next(); c.simulator.Elapsed() < end || r.Float64()*q.rate < 70 {
			c.send("get", r.IntN(q.nodes*(1+q.immediate)), nil)
		}
	})
	return c.run(end + 20*time.Second)
}
