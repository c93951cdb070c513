package serial

import "eddy/actor/node/wire"

// Bug names a deliberate bug, which tests are expected to detect.
type Bug string

// These are the deliberate bugs.
const (
	// StaleRead serves read-only transactions from the last state that the node saw.
	StaleRead Bug = "stale-read"
	// Interleaved delays all but the first append of a transaction until after the next transaction.
	Interleaved Bug = "interleaved"
	// BlindRoot moves the root even if another node has moved it.
	BlindRoot Bug = "blind-root"
)

// heldName is the key under which Interleaved keeps the delayed appends. They are part of the replicated state, so that
// all replicas agree on them.
const heldName = `{"held":true}`

// interleave executes the first append of a transaction, followed by the delayed appends of the previous transaction.
func interleave(on lists, t transaction) wire.Raw {
	if t.reads() {
		return t.execute(on)
	}
	result := t.execute(over(on.get))
	var held transaction
	if kept := on.get(heldName); kept != nil {
		held, _ = parse(kept)
	}
	var now, later transaction
	for _, m := range t {
		switch {
		case !m.Reads() && len(now) > 0:
			later = append(later, m)
		case !m.Reads():
			now = append(now, m)
		}
	}
	now.execute(on)
	held.execute(on)
	on.put(heldName, later.execute(over(on.get)))
	return result
}
