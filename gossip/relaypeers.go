package gossip

import (
	"slices"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/gossip/internal/relay"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/link"
)

// This file holds how a [relayer] derives its peers from the topology, and sets up the links to them.

// peer is a node that this one sends values to, or has received a message from.
type peer struct {
	id           string
	index        int32 // position in relayer.peers, as in [set.Origin]
	role         relay.Role
	pendingTicks int // number of further ticks to deliver to the link

	detector  relay.RestartDetector
	restarts  int  // number of restarts that detector has found
	auditUpTo int  // see [relay.Resync]
	silent    bool // the link's last report
}

func (r *relayer) applyTopology(m topologyRequest) {
	r.handshake(true)

	neighbours, err := givenTo(r.node.ID(), m.Body.Topology)
	if err != nil {
		m.Fail(node.Errorf(maelstrom.MalformedRequest, "topology: %v", err))
		return
	}

	r.connect(slices.DeleteFunc(neighbours, func(id string) bool {
		_, listed := r.node.Place(id)
		return !listed
	}))
	if r.set.Len() > 0 {
		r.spread()
	}
	m.Reply(node.None{})
}

// connect sets this node's neighbours. With origin and detour, all other nodes become peers too.
func (r *relayer) connect(neighbours []string) {
	r.interval = r.config.Interval
	if len(neighbours) == 1 {
		r.interval = r.config.LeafInterval
	}

	ids := neighbours
	if r.rules.SendsToAll {
		ids = r.node.IDs()
	}
	for _, id := range ids {
		if r.byID[id] == nil && id != r.node.ID() {
			r.addPeer(id)
		}
	}

	for _, p := range r.peers {
		p.role = r.role(p.id, neighbours)
		if r.greeting || r.links.Has(int(p.index)) {
			r.resyncLink(int(p.index), 0)
		}
		if p.role.Interval > 0 {
			r.tickerOf(p).Next(p.role.Interval) // the first tick sets the phase of all later ticks
		}
	}
}

// role returns how the link to a peer is used, given this node's neighbours.
func (r *relayer) role(id string, neighbours []string) relay.Role {
	self, _ := r.node.Place(r.node.ID())
	other, _ := r.node.Place(id)
	role := relay.Role{
		Neighbour:   slices.Contains(neighbours, id),
		Interval:    r.interval,
		BetweenHubs: r.store.topology.betweenHubs(self, other),
	}
	if role.BetweenHubs && r.config.HubInterval > 0 && role.Interval > 0 {
		role.Interval = r.config.HubInterval
	}
	return role
}

func (r *relayer) addPeer(id string) *peer {
	p := &peer{id: id, index: int32(len(r.peers))}
	r.peers = append(r.peers, p)
	r.byID[id] = p
	return p
}

func (r *relayer) openLink(index int) (string, link.Constructor[relay.Command, relay.Report]) {
	p := r.peers[index]
	config := relay.Config{
		Rules:        r.rules,
		Index:        p.index,
		Role:         p.role,
		Durable:      r.store.storage.hasJournal(),
		Restored:     r.set.restored,
		MessageBytes: peers.PayloadMax(r.node),
		Ack:          relay.Ack(r.config.Ack),
		AckDelay:     r.config.AckDelay,
		Retry:        r.config.Retry,
		RetryMax:     r.config.RetryMax,
		BatchBytes:   r.store.batchBytes(),
		Bug:          r.config.Bug,
	}
	return p.id, func(env relay.Env, start link.Start) link.Machine[relay.Command] {
		return relayLink{relay.NewLink(env, &config, start.Incarnation(), start.Restarts > 0)}
	}
}

func (r *relayer) resyncLink(index, _ int) {
	p := r.peers[index]
	r.sendToLink(p, relay.Resync{
		Log: r.set.Log, Role: p.role, Greet: r.greeting, PeerRestarts: p.restarts, AuditUpTo: p.auditUpTo,
	})
}
