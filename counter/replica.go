package counter

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/servicekit/route"
)

// replica is the state machine that owns a node's shards with the CRDT strategy. It merges the shards that neighbours
// send, and gives the links snapshots to send from (Almeida, Shoker, Baquero: Delta state replicated data types,
// Journal of Parallel and Distributed Computing 111, 2018). The links decide what must be retransmitted.
//
// A shard belongs to an incarnation of a node, not to the node, and a new incarnation starts from zero. If it continued
// its predecessor's shard, the other nodes would ignore its adds if they hold a larger state of that shard. That is
// possible even with a journal, which may be an older copy. An incarnation that accepts no add leaves no shard.
type replica struct {
	host        replicaHost
	roster      roster
	incarnation int64
	own         owner // identifies this node's shard
	joinAdds    bool  // enables the deliberate bug JoinAdds

	shards     []entry       // append-only, so a shard's index never changes
	positions  map[owner]int // index in shards, by owner
	lastChange int64         // number of the latest change; numbers increase but may have gaps
	restored   int64         // number of shards that came from the journal; they were the first changes
	cachedCopy []entry       // an immutable copy of shards; nil if it is out of date
	sum        *big.Int      // the sum of all shards; nil if it is out of date

	usualNeighbours []int                // node indices of the neighbours when there are no faults, in ascending order
	awaited         map[int]bool         // peers that have not sent this incarnation their state yet
	histories       map[int]*linkHistory `eddy:"-"` // by peer
	stopChange      int64                // the change that a peer must confirm before the exit; 0 before the stop

	router       *route.Router // chooses the neighbours in a star; nil in a mesh
	incarnations map[int]int64 // by peer, the incarnation that sent the last message
	flushPending bool          // timerFlush is set
	flushed      route.Advert  // the advert when timerFlush last fired
}

// replicaHost is the interface through which a replica reaches its links and its clock.
type replicaHost interface {
	// sendToLink sends a command to the link to a peer. The command may be lost; the host then calls [replica.resync].
	sendToLink(peer int, command linkCommand)
	now() time.Duration
	// setTimer calls [replica.expire] after a delay. It replaces a pending timer of the same kind.
	setTimer(t route.Timer, after time.Duration)
}

// roster lists the nodes of the cluster. [node.Node] implements it.
type roster interface {
	IDs() []string
	Place(id string) (index int, ok bool)
}

// entry is a shard in a replica.
type entry struct {
	owner
	shard
	changed int64 // number of its last change
}

func newReplica(host replicaHost, nodes roster, config Config, own owner, incarnation int64) *replica {
	r := &replica{
		host:         host,
		roster:       nodes,
		incarnation:  incarnation,
		own:          own,
		joinAdds:     config.Bug == JoinAdds,
		positions:    make(map[owner]int),
		awaited:      make(map[int]bool),
		incarnations: make(map[int]int64),
		histories:    make(map[int]*linkHistory),
	}

	if config.Topology != Mesh {
		r.router = route.New(routerHost{r}, route.Config{
			Layout:         route.Layout{Nodes: len(nodes.IDs())},
			Self:           own.node,
			Window:         min(config.Interval, maxRouterWindow),
			InitialTimeout: initialTimeout,
		})
		r.flushed = r.router.Advert()
	}

	for peer := range nodes.IDs() {
		adjacent := config.Topology == Mesh || peer == hub || own.node == hub
		if adjacent && peer != own.node {
			r.usualNeighbours = append(r.usualNeighbours, peer)
			r.awaited[peer] = true
		}
	}
	return r
}

// restore adds the shards from the journal to a new replica. Their names must be valid.
func (r *replica) restore(shards map[string]shard) {
	for _, name := range slices.Sorted(maps.Keys(shards)) {
		o, _ := parseOwner(name, r.roster)
		r.merge(o, shards[name])
	}
	r.restored = r.lastChange
}

// copiesSince returns the shards other than this node's own that have changed since the given change, by name.
func (r *replica) copiesSince(change int64) map[string]shard {
	states := make(map[string]shard)
	for _, e := range r.shards {
		if e.changed > change && e.owner != r.own {
			states[e.name(r.roster.IDs())] = e.shard
		}
	}
	return states
}

// setOwn records the current state of this node's shard.
func (r *replica) setOwn(state shard) { r.merge(r.own, state) }

// startHandshake announces this node to its neighbours, which reply with their shards.
func (r *replica) startHandshake() {
	for _, peer := range r.linkedPeers() {
		r.historyOf(peer).hasHandshake = true
		r.host.sendToLink(peer, handshake{r.snapshot(peer)})
	}
}

// tick notifies all links that the gossip interval has ended.
func (r *replica) tick() {
	for _, peer := range r.linkedPeers() {
		r.host.sendToLink(peer, batchDue{r.snapshot(peer)})
	}
}

// caughtUp reports whether every neighbour has sent its state.
func (r *replica) caughtUp() bool { return len(r.awaited) == 0 }

// receive merges the shards in a message, and reports whether any has changed. It ignores messages from outside the
// cluster. After an error, the shards before the invalid one have been merged.
func (r *replica) receive(from string, m *stateBody) (changed bool, err error) {
	neighbour, known := r.roster.Place(from)
	if !known || neighbour == r.own.node {
		return false, nil
	}

	if m.From <= 0 {
		return false, fmt.Errorf("invalid \"from\" field %d: expected a positive incarnation number", m.From)
	}
	command := received{header: m.header()}
	if nodes := len(r.roster.IDs()); !command.header.Valid(neighbour, nodes) {
		return false, fmt.Errorf("invalid \"parent\", \"path\" or \"missing\" field: expected node indices below %d, "+
			"and a path that ends with the sender", nodes)
	}

	before := r.lastChange
	for p := jsontext.In(m.State); p.Next(); {
		o, known := parseOwner(jsontext.Unescape(p.Name), r.roster)
		if !known {
			return false, fmt.Errorf("%.80q is not the name of a shard: expected a node and its incarnation", p.Name)
		}
		var state shard
		if err := state.UnmarshalJSON(p.Value); err != nil {
			return false, err
		}
		i, covers := r.merge(o, state)
		if covers {
			command.covered = append(command.covered, version{i, r.shards[i].changed})
		}
	}
	command.covered = append(command.covered, r.coveredBy(m.Sketch)...)
	changed = r.lastChange > before

	r.observe(neighbour, &command.header, changed)
	if command.header.addressedTo(r.incarnation) && !m.Bare {
		delete(r.awaited, neighbour)
	}

	r.lastChange++ // use a change number that no earlier message has carried; see received.state
	command.state = r.position(neighbour)
	if m.Hello {
		command.state = r.snapshot(neighbour)
	}
	command.number = r.historyOf(neighbour).add(command)
	r.host.sendToLink(neighbour, command)
	return changed, nil
}

// merge merges state into the shard of o. It returns the shard's index, and whether state is at least as new as the
// replica's previous copy.
func (r *replica) merge(o owner, state shard) (position int, covers bool) {
	position, known := r.positions[o]
	if !known {
		position = len(r.shards)
		r.positions[o] = position
		r.shards = append(r.shards, entry{owner: o})
	}

	e := &r.shards[position]
	covers = state.covers(e.shard)
	if e.covers(state) {
		return position, covers
	}

	if r.joinAdds {
		e.shard = e.plus(state)
	} else {
		e.shard = e.join(state)
	}

	r.lastChange++
	e.changed = r.lastChange
	r.cachedCopy = nil
	r.sum = nil
	return position, covers
}

// position returns a snapshot for the link to a peer, without the shards.
func (r *replica) position(peer int) snapshot {
	s := snapshot{lastChange: r.lastChange, stopChange: r.stopChange, neighbour: r.isNeighbour(peer)}
	if h := r.histories[peer]; h != nil {
		s.hasHandshake = h.hasHandshake
		s.checks = h.checks
		s.recent = h.recent
	}
	if r.router != nil {
		s.advert = r.router.AdvertFor(peer)
		s.timing = r.router.Timing(peer)
		s.signals = r.router.Signals(peer)
		s.to = r.incarnations[peer]
	}
	return s
}

// snapshot returns a snapshot for the link to a peer.
func (r *replica) snapshot(peer int) snapshot {
	if r.cachedCopy == nil {
		r.cachedCopy = slices.Clone(r.shards)
	}
	s := r.position(peer)
	s.shards = r.cachedCopy
	return s
}

// total returns the sum of all shards. The caller must not modify it.
func (r *replica) total() *big.Int {
	if r.sum == nil {
		r.sum = new(big.Int)
		for i := range r.shards {
			r.shards[i].addTo(r.sum)
		}
	}
	return r.sum
}

func (r *replica) view() string {
	var lines []string
	for _, e := range r.shards {
		if !e.empty() {
			lines = append(lines, fmt.Sprintf("shard of %s: %v", e.name(r.roster.IDs()), e.shard))
		}
	}
	slices.Sort(lines)
	return strings.Join(append([]string{"sum " + r.total().String()}, lines...), "\n")
}
