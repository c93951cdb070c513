package gossip

import (
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/servicekit/ticks"
)

// This file is the strategy push-pull (Demers et al., "Epidemic Algorithms for Replicated Database Maintenance"). On
// each tick, a node exchanges values with random peers, over the links in pushpull_link.go. A peer stays due until it
// has acknowledged the node's whole log.

const (
	pushPullType     = "push-pull"           // type of the messages between nodes
	pushPullInterval = 60 * time.Millisecond // default time between ticks
	pushPullFanout   = 2                     // number of peers per tick
)

func routePushPull(n *node.Node, _ Config, to actor.Ref[message]) {
	routeExchanges(n, pushPullType, to)
}

// pushPullConvergence estimates how long a value can take to reach every node. The number of nodes that have it roughly
// triples in each round, unless the topology needs more hops.
func pushPullConvergence(c *Config, in network) time.Duration {
	rounds := max(in.diameter, levels(in.nodes, 3))
	return time.Duration(rounds) * (c.Interval + in.latency)
}

// pushPull chooses the peers. It runs in the store.
type pushPull struct {
	store      *store `eddy:"-"`
	neighbours []string
	due        []string // the peers that may be missing values
	exchanger  *exchanger
	ticker     *ticks.Ticker
}

func newPushPull(s *store) strategy {
	p := &pushPull{store: s, neighbours: s.neighbours()}
	p.ticker = ticks.New[message](s.c, "ticker", "--interval", tick{})
	p.exchanger = newExchanger(s, pushPullType, p.makeDue)
	p.ticker.Start()
	return p
}

func (p *pushPull) handshake(bool) { p.spread() }

// spread makes all neighbours due, because the log has grown.
func (p *pushPull) spread() {
	p.due = append(p.due[:0], p.neighbours...)
	p.requestTick()
}

// makeDue is called for a peer that has not acknowledged the whole log.
func (p *pushPull) makeDue(peer string) {
	if !slices.Contains(p.due, peer) {
		p.due = append(p.due, peer)
		p.requestTick()
	}
}

// requestTick requests one tick if a peer is due, so an idle node receives none.
func (p *pushPull) requestTick() {
	if len(p.due) > 0 {
		p.ticker.After(p.store.config.Interval)
	}
}

func (p *pushPull) receive(m message) {
	switch m.(type) {
	case tick:
		for range min(pushPullFanout, len(p.due)) {
			i := p.store.c.Rand().IntN(len(p.due))
			p.exchanger.begin(p.due[i])
			p.due = slices.Delete(p.due, i, i+1)
		}
		p.ticker.Done()
		p.requestTick()
	default:
		grown := p.exchanger.receive(m)
		if grown {
			p.spread()
		}
	}
}
