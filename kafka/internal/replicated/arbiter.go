package replicated

import (
	"slices"

	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/history"
)

// arbiter is the state machine that keeps nodes of different histories apart. It has no clock and no I/O.
//
// A node with a journal sends its standing before any other item. It sends its history when it first receives a frame
// from a peer's incarnation, and again when its own incarnations or its standing change. The receiver holds the other
// items until it has accepted that history. Two nodes whose histories conflict ignore each other until one of them
// restarts, and their standings decide which of them continues to serve: a running cluster prevails over a node that
// starts, and otherwise the larger group does.
//
// A node without a journal sends no history and is always accepted.
type arbiter struct {
	links       peerLinks
	self        string
	history     history.History // nil if this node keeps none
	incarnation int64           // this incarnation's ID in the history
	lastWrite   int64           // the number of the last write that has been started
	standing    standing
	overdue     bool // the handshake has timed out
	disputed    bool // some of the histories conflict, and none prevails yet
	sealed      bool // this incarnation has sealed its predecessors
	unsaved     bool // the history has changes that no record in the journal implies
	peers       []*applicant

	// loadedWrites holds the highest stamp of each incarnation in the journal. A client's write does not wait for the
	// record of the history, so the journal may have stamps of an incarnation that only the peers know.
	loadedWrites map[int64]int64
}

// standing is what a node has concluded about its own history. It only increases. The values are sent to peers.
type standing int64

const (
	undecided   standing = iota // the node waits for its peers' histories, and serves no requests
	unconfirmed                 // no conflict is known, but only a minority has been reached
	confirmed                   // a majority has shared the history
	foreign                     // the cluster has another history, so the node rejects all requests
)

// verdict is what a node does with the items of a peer.
type verdict uint8

const (
	held verdict = iota
	accepted
	ignored
)

// applicant is the state of one incarnation of a peer.
type applicant struct {
	incarnation int64 // as in [exchange.Delivery]
	known       bool  // it has sent a frame to this incarnation, so it is not a predecessor whose frames were delayed
	verdict     verdict
	waiting     exchange.Delivery // the sum of the deliveries that have not been released

	keepsHistory bool            // it has begun with its standing or its history
	partial      history.History // the parts of a history that is arriving
	history      history.History // its last complete history, or nil
	unchecked    bool            // history has not been compared with this node's yet
	standing     standing
	opposes      bool // it ignores this node
}

// conflicts reports whether the peer's history conflicts with a node that has the given standing.
func (p *applicant) conflicts(h history.History, s standing) bool {
	switch {
	case s == confirmed && p.standing < confirmed:
		return !p.history.MayJoin(h)
	case s < confirmed && p.standing == confirmed:
		return !h.MayJoin(p.history)
	}
	return h.Conflicts(p.history)
}

func newArbiter(links peerLinks, self string, peers int, h history.History, incarnation int64) *arbiter {
	a := &arbiter{links: links, self: self, history: h, incarnation: incarnation}
	for range peers {
		a.peers = append(a.peers, new(applicant))
	}
	if h == nil || peers == 0 {
		a.standing = confirmed
	}
	if h != nil {
		h.Add(self, incarnation)
	}
	return a
}

// keepsHistory reports whether this node has a history to compare. Without one, it accepts every peer.
func (a *arbiter) keepsHistory() bool { return a.history != nil }

// announce sends the history to a peer. It must be called before any other item is pushed, also after a loss.
func (a *arbiter) announce(peer int) {
	if !a.keepsHistory() {
		return
	}
	if a.peers[peer].incarnation != 0 { // Otherwise the history could be out of date when it arrives.
		for i, part := range a.history.EncodeParts() {
			a.links.Push(peer, item{Type: itemHistory, Offset: int64(i), Value: part}.Encode(), 0)
		}
	}
	end := item{Type: itemStanding, Offset: int64(a.standing)}.WithFlag(a.peers[peer].verdict == ignored)
	a.links.Push(peer, end.Encode(), 0)
}

func (a *arbiter) announceToAll() {
	for peer := range a.peers {
		a.announce(peer)
	}
}

// receive takes a delivery from a peer, which release returns if the peer is accepted. The caller must then call
// decide.
func (a *arbiter) receive(d exchange.Delivery) (err error) {
	p := a.peers[d.From]
	isNew := d.Incarnation != 0 && d.Incarnation != p.incarnation
	if isNew {
		*p = applicant{incarnation: d.Incarnation}
	}
	if isNew || d.Lost {
		a.announce(d.From)
	}
	p.known = p.known || d.Known

	for i := range d.Items {
		it := &d.Items[i]
		p.keepsHistory = p.keepsHistory || it.Type == itemHistory || it.Type == itemStanding
		switch {
		case it.Type == itemHistory:
			if it.Offset == 0 || p.partial == nil {
				p.partial = make(history.History)
			}
			if invalid := p.partial.Decode(it.Value); invalid != nil {
				err = invalid
			}
		case it.Type == itemStanding && p.partial != nil:
			p.history = p.partial
			p.partial = nil
			p.unchecked = true
			p.standing = standing(it.Offset)
			p.opposes = it.Flag()
		case !p.keepsHistory:
			p.verdict = accepted
		}
	}

	if !a.ignores(d.From) {
		if len(p.waiting.Items) > 0 {
			d.Items = append(p.waiting.Items, d.Items...)
		}
		p.waiting = exchange.Delivery{
			From:        d.From,
			Incarnation: p.incarnation,
			Items:       d.Items,
			Clock:       max(p.waiting.Clock, d.Clock),
			Known:       p.waiting.Known || d.Known,
		}
	}
	return err
}

// release returns what a peer has delivered since the last release, if the peer is accepted.
func (a *arbiter) release(peer int) (d exchange.Delivery, ok bool) {
	p := a.peers[peer]
	if p.verdict == held {
		return d, false
	}
	d = p.waiting
	p.waiting = exchange.Delivery{}
	return d, d.Incarnation != 0 && !a.ignores(peer)
}

// decide updates the verdicts and this node's standing. It returns the peers that are ignored from now on.
func (a *arbiter) decide() (rejected []int) {
	if a.standing == foreign {
		return nil
	}
	before := a.standing
	changed := false

	// Confirmed peers go first, so that a node whose history fits both sides of a conflict joins the cluster's side.
	for _, onlyConfirmed := range []bool{true, false} {
		for i, p := range a.peers {
			if !p.unchecked || !p.known || p.verdict == ignored {
				continue
			}
			awaitsConfirmed := onlyConfirmed || a.standing == undecided || a.disputed
			if awaitsConfirmed && p.standing != confirmed {
				continue
			}

			p.unchecked = false
			if a.conflictsWith(p) {
				if p.verdict == accepted && p.opposes && p.standing == confirmed {
					a.standing = foreign // Only the peer has found the conflict, which arose during the handshake.
				}
				p.verdict = ignored
				rejected = append(rejected, i)
				continue
			}
			ownChanged := a.accept(p)
			changed = changed || ownChanged
		}

		a.updateStanding()
		if a.standing == foreign {
			break
		}
	}

	for peer := range a.peers {
		if changed || a.standing != before || slices.Contains(rejected, peer) {
			a.announce(peer)
		}
	}
	return rejected
}

// accept adopts the history of a peer, and reports whether that has changed this node's own incarnations.
func (a *arbiter) accept(p *applicant) bool {
	p.verdict = accepted
	changed := a.history.Merge(p.history)
	if len(changed) == 0 {
		return false
	}
	a.unsaved = true

	// A seal that left out these writes would exclude this node's own journal at a later start.
	a.history.ObserveAll(a.loadedWrites)

	// A peer does not announce the restarts of other nodes, so the copy of its history would become too old to compare.
	for _, other := range a.peers {
		if other.verdict == accepted && other.history != nil && !other.unchecked {
			other.history.Merge(a.history)
		}
	}
	return slices.Contains(changed, a.self)
}

// conflictsWith reports whether a peer's data must not be mixed with the data that this node has or is receiving.
func (a *arbiter) conflictsWith(p *applicant) bool {
	if p.verdict == ignored || p.opposes || p.standing == foreign {
		return true
	}
	if p.conflicts(a.history, a.standing) {
		return true
	}
	return p.verdict == held && slices.ContainsFunc(a.peers, func(other *applicant) bool {
		return other.verdict == accepted && p.conflicts(other.history, max(other.standing, a.standing))
	})
}

func (a *arbiter) isMajority(nodes int) bool { return 2*nodes > len(a.peers)+1 }

func (a *arbiter) updateStanding() {
	against := 0
	for _, p := range a.peers {
		if p.verdict == ignored && p.standing == confirmed {
			against++
		}
	}

	overruled := a.isMajority(against) || (against > 0 && a.standing != confirmed)
	switch {
	case a.standing == foreign || overruled:
		a.standing = foreign
	case a.standing != confirmed:
		a.seekConfirmation()
	}
}

// seekConfirmation raises the standing as far as the histories of the peers allow.
func (a *arbiter) seekConfirmation() {
	var compatible, opponents []*applicant
	joined := false  // a compatible peer is confirmed
	complete := true // no peer's history is awaited
	for _, p := range a.peers {
		switch {
		case p.verdict == held && (p.history == nil || !p.known):
			complete = false
		case p.standing == foreign:
		case a.conflictsWith(p):
			opponents = append(opponents, p)
		default:
			compatible = append(compatible, p)
			joined = joined || p.standing == confirmed
		}
	}

	// A history from before the fork, such as an empty one, is compatible with both sides and supports neither.
	supporters := 1
	split := false
	for _, p := range compatible {
		conflicts := func(other *applicant) bool { return p.conflicts(other.history, other.standing) }
		if slices.ContainsFunc(opponents, conflicts) {
			supporters++
		}
		split = split || slices.ContainsFunc(compatible, conflicts)
	}

	majority := a.isMajority(1 + len(compatible))
	contested := len(opponents) > 0 && (!majority || supporters <= len(opponents))
	a.disputed = !joined && (split || contested)

	awaitsHistories := !joined && !complete && !a.overdue
	switch {
	case a.disputed || awaitsHistories:
	case majority:
		a.standing = confirmed
	default:
		a.standing = unconfirmed
	}
}

// seal seals the predecessors of this incarnation, unless it has done so. All peers must have completed a transfer. A
// peer without a history returns writes without their stamps, and so prevents a seal.
func (a *arbiter) seal() {
	if !a.keepsHistory() || a.sealed || a.standing != confirmed {
		return
	}
	preventsSeal := func(p *applicant) bool { return p.verdict != accepted || p.history == nil }
	if slices.ContainsFunc(a.peers, preventsSeal) {
		return
	}

	a.history.Seal(a.self, a.incarnation)
	a.sealed = true
	a.unsaved = true
	a.announceToAll()
}

// nextStamp returns the stamp for a new write. Without a majority, this node may not have learned of its last sealer,
// and a stamp would look like a conflict. The result is then zero.
func (a *arbiter) nextStamp() history.Stamp {
	if !a.keepsHistory() || a.standing != confirmed {
		return history.Stamp{}
	}
	a.lastWrite++
	return history.Stamp{Incarnation: a.incarnation, Writes: a.lastWrite}
}

// mayServe reports whether the node may serve clients.
func (a *arbiter) mayServe() bool {
	return a.standing == confirmed || (a.standing == unconfirmed && !a.disputed)
}

// ignores reports whether this node exchanges no data with a peer.
func (a *arbiter) ignores(peer int) bool {
	return a.standing == foreign || a.peers[peer].verdict == ignored
}

// acceptedBy reports whether a peer applies the items that its link acknowledges.
func (a *arbiter) acceptedBy(peer int) bool {
	if !a.keepsHistory() {
		return true
	}
	p := a.peers[peer]
	return p.verdict == accepted && (p.history == nil || p.standing != undecided)
}
