package describe

import "cmp"

// Decision is a change in how a node runs its protocol. docs/traces.md lists the topics.
type Decision struct{ About, Peer, Old, New string }

const (
	// DecisionType is the type of the records and log lines of decisions.
	DecisionType = "decision"
	// Arrow separates the old and the new value in the value of such a record.
	Arrow = " -> "
)

// Decisions logs the decisions of one actor. It is nil if nobody would read them, and then its methods do nothing.
type Decisions struct {
	Nodes []string // the IDs of the cluster's nodes
	Write func(Decision)

	last map[topic]string
}

type topic struct{ about, peer string }

// Change logs a decision, unless the two values are equal. The peer may be empty.
func (d *Decisions) Change(about, peer, before, after string) {
	if d != nil && before != after {
		d.Write(Decision{about, peer, before, after})
	}
}

// Track logs a decision if a value differs from that in the previous call for the topic, or at first from initial.
func (d *Decisions) Track(about, peer, initial, value string) {
	if d != nil {
		d.Change(about, peer, d.swap(topic{about, peer}, initial, value), value)
	}
}

// Suspect logs that a peer is suspected or back, if that is a change.
func (d *Decisions) Suspect(peer string, silent bool) {
	if d == nil {
		return
	}

	about := "back"
	state := "replying"
	if silent {
		about = "suspected"
		state = "silent"
	}

	d.Change(about, peer, d.swap(topic{"suspected", peer}, "replying", state), state)
}

// Unwatch ends the suspicion of a peer, if there is one, because the node no longer awaits its replies.
func (d *Decisions) Unwatch(peer string) {
	if d != nil && d.swap(topic{"suspected", peer}, "replying", "replying") != "replying" {
		d.Change("suspected", peer, "silent", "abandoned")
	}
}

// Bypass logs that the node begins or ceases to use a store instead of the peer that owns the data.
func (d *Decisions) Bypass(owner string, bypassed bool) {
	state := "used"
	if bypassed {
		state = "bypassed"
	}
	d.Track("owner", owner, "used", state)
}

// Idle is the phase before and after a catch-up.
const Idle = "idle"

// CatchUp logs the phase of the catch-up with a peer, or of the whole node, if that is a change.
func (d *Decisions) CatchUp(peer, phase string) { d.Track("catch-up", peer, Idle, phase) }

// Abandon ends the catch-up with a peer before it is complete, if there is one.
func (d *Decisions) Abandon(peer string) {
	if d != nil {
		if phase := d.swap(topic{"catch-up", peer}, Idle, Idle); phase != Idle {
			d.Change("catch-up", peer, phase, "abandoned")
		}
	}
}

func (d *Decisions) swap(t topic, initial, value string) (previous string) {
	previous = cmp.Or(d.last[t], initial)
	if previous != value {
		if d.last == nil {
			d.last = make(map[topic]string)
		}
		d.last[t] = value
	}
	return previous
}
