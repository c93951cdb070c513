//go:build check

package overload

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/cluster/network"
)

// clientTimeout is how long the clients of a cluster wait.
const clientTimeout = 5 * time.Second

// cluster simulates a program that has no workload in the test bench.
type cluster struct {
	simulator *actor.Simulator
	seeds     *rand.Rand
	nodes     map[string]*node.Simulated
	latency   time.Duration            // between nodes
	delays    map[string]time.Duration // the additional latency of the messages to a node
	isCutOff  map[string]bool
	noise     noise
	warnings  *observer.ObservedLogs

	entries   int           // clients use this number of nodes
	oneSender bool          // all requests have the same source
	end       time.Duration // when the clients stop
	seen      *requests
	callbacks []func(isServed bool) // by msg_id; nil once the request has ended
}

func newCluster(seed uint64, count int, timeout time.Duration, serve func(*node.Node)) *cluster {
	c := &cluster{
		simulator: actor.NewSimulator(seed), seeds: rand.New(rand.NewPCG(seed, 1)), nodes: make(map[string]*node.Simulated),
		delays: make(map[string]time.Duration), isCutOff: make(map[string]bool), entries: 1, seen: requestsWithin(clientTimeout),
	}
	core, warnings := observer.New(zap.WarnLevel)
	c.warnings = warnings
	var ids []string
	for i := range count {
		ids = append(ids, fmt.Sprint("n", i))
	}
	list, _ := json.Marshal(ids)
	service := func(n *node.Node) error {
		serve(n)
		return nil
	}
	for _, id := range ids {
		options := node.Options{ClientTimeout: timeout, Log: zap.New(core)}
		c.nodes[id] = node.Simulate(c.simulator, id, service, func(l node.Line) { c.deliver(id, l) }, options)
		c.nodes[id].Feed(fmt.Appendf(nil, `{"src":"c0","dest":%q,"body":{"type":"init","node_id":%[1]q,"node_ids":%s}}`, id, list))
	}
	return c
}

// run lets the clients work for a time, waits for the last replies, and ends the nodes.
func (c *cluster) run(length time.Duration) *requests {
	c.end = length
	c.simulator.Run(length + 2*clientTimeout)
	for _, n := range c.nodes {
		n.Kill()
	}
	c.simulator.Run(clientTimeout)
	return c.seen
}

// hasLoggedRemedy reports whether the remedy in a warning of any node contains a text.
func (c *cluster) hasLoggedRemedy(text string) bool {
	return slices.ContainsFunc(c.warnings.All(), func(e observer.LoggedEntry) bool {
		return strings.Contains(fmt.Sprint(e.ContextMap()["remedy"]), text)
	})
}

func (c *cluster) after(d time.Duration, f func()) { c.simulator.At(c.simulator.Elapsed()+d, f) }

// newRand returns a generator for one client, whose choices thus do not depend on the replies to others.
func (c *cluster) newRand() *rand.Rand { return rand.New(rand.NewPCG(c.seeds.Uint64(), 0)) }

func (c *cluster) deliver(src string, l node.Line) {
	if to := c.nodes[l.Dest]; to != nil {
		if !c.isCutOff[src] && !c.isCutOff[l.Dest] {
			copies := 1
			if bytes.Contains(l.Data, []byte(`"in_reply_to"`)) {
				copies += c.noise.duplicates
			}
			for i := range copies {
				c.after(c.latency+c.delays[l.Dest]+time.Duration(i)*duplicateInterval, func() { to.Feed(l.Data) })
			}
		}
		return
	}
	var decoder wire.Decoder
	m, _ := decoder.Decode(l.Data)
	c.seen.Sent(c.simulator.Elapsed(), &network.Message{Src: src, Dest: l.Dest, Body: []byte(m.Body)})
	c.finish(int(m.InReplyTo))
}

// send sends a request, and calls then, which may be nil, after the reply or the timeout.
func (c *cluster) send(typ string, key int, then func(isServed bool)) {
	id := len(c.callbacks)
	c.callbacks = append(c.callbacks, then)
	src, dest := fmt.Sprint("c", id+1), fmt.Sprint("n", key%c.entries)
	if c.oneSender {
		src = "c1"
	}
	body := fmt.Appendf(nil, `{"type":%q,"msg_id":%d,"key":%d}`, typ, id, key)
	c.seen.Sent(c.simulator.Elapsed(), &network.Message{Src: src, Dest: dest, Body: body})
	c.nodes[dest].Feed(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":%s}`, src, dest, body))
	c.after(clientTimeout, func() { c.finish(id) })
}

func (c *cluster) finish(id int) {
	if then := c.callbacks[id]; then != nil {
		c.callbacks[id] = nil
		then(c.seen.all[id].outcome == served)
	}
}

// repeat starts clients. Each calls step, and does so again at a random time after step has called next.
func (c *cluster) repeat(clients int, meanPause time.Duration, step func(r *rand.Rand, next func())) {
	for range clients {
		r := c.newRand()
		var next func()
		next = func() {
			c.after(exponential(r, meanPause), func() {
				if c.simulator.Elapsed() < c.end {
					step(r, next)
				}
			})
		}
		next()
	}
}

// noise describes replies for which no call is waiting, although there is no backlog.
type noise struct {
	duplicates int           // the number of additional copies of each reply between nodes, as after retransmissions
	lateEvery  time.Duration // the mean time between the late replies that n0 gets to unrelated calls; 0 if there are none
}

func (n noise) String() string {
	return fmt.Sprintf("of %d duplicates and late replies every %v", n.duplicates, n.lateEvery)
}

const duplicateInterval = 200 * time.Millisecond

func drawNoise(r *rand.Rand) (n noise) {
	if n.duplicates = pick(r, 0, 0, 1, 5); r.IntN(2) == 0 {
		n.lateEvery = drawDuration(r, 10*time.Millisecond, 2*time.Second)
	}
	return n
}

// addNoise takes its random numbers from r, so that those of the clients do not depend on it.
func (c *cluster) addNoise(n noise, r *rand.Rand) {
	var late func()
	late = func() {
		if c.simulator.Elapsed() < c.end {
			c.nodes["n0"].Feed([]byte(`{"src":"lin-kv","dest":"n0","body":{"type":"write_ok","in_reply_to":0}}`))
			c.after(exponential(r, n.lateEvery), late)
		}
	}
	if c.noise = n; n.lateEvery > 0 {
		c.after(time.Second, late)
	}
}

// fault affects one node for a span of time.
type fault struct {
	kind     string // pause, cut or slow
	node     string
	from, to time.Duration
}

func (f fault) String() string {
	return fmt.Sprintf("%s %s from %v to %v", f.kind, f.node, f.from, f.to)
}

func (c *cluster) inject(f fault) {
	begin, end := c.nodes[f.node].Pause, c.nodes[f.node].Resume
	switch f.kind {
	case "cut":
		begin, end = func() { c.isCutOff[f.node] = true }, func() { delete(c.isCutOff, f.node) }
	case "slow":
		begin, end = func() { c.delays[f.node] = 1500 * time.Millisecond }, func() { delete(c.delays, f.node) }
	}
	c.simulator.At(f.from, begin)
	c.simulator.At(f.to, end)
}
