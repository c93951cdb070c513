package stores

import "time"

// Uncertain reports whether the messages leave a doubt that the key held Held, or that a write replaced it. seq-kv may
// apply a write to a past state in which the key already had that value. The write then changes nothing, but its reply
// is the same. lww-kv may apply a write to a replica that does not have Held. A later access of the same replay can
// remove the doubt about a write.
func (a *Access) Uncertain() bool { return a.uncertain }

// pastStates follows the writes that seq-kv may have applied to a past state.
type pastStates struct {
	doubts  map[key]*doubt           // the keys whose last write is in doubt
	current map[string]time.Duration // when each node last changed the store for certain; it sees no older state
}

// doubt is a write of a value that the key had held before.
type doubt struct {
	write *Access       // nil if it would remain uncertain even if the key has that value now
	since time.Duration // when the key had last lost that value
}

// write records a successful write or cas. versions holds the earlier values of the key.
func (p *pastStates) write(a *Access, versions []*Version) {
	at := key{a.Store, a.Key}
	if a.Type == "cas" && a.From == a.Replaced() { // A cas that changes a value is compared with the latest state.
		p.confirm(a)
	}

	if a.Type == "write" && a.Value == a.Replaced() {
		if d := p.doubts[at]; d != nil && d.write != nil {
			d.write.repeated = true
		}
		return
	}

	for i := len(versions) - 1; i > 0 && a.Type == "write"; i-- {
		// The node may still see the state before the next version, unless it has changed the store since.
		next := versions[i]
		mayBeVisible := next.Since >= p.current[a.Node] && next.Node != a.Node
		if versions[i-1].Value == a.Value && mayBeVisible {
			p.doubts[at] = &doubt{since: next.Since}
			if !a.uncertain {
				p.doubts[at].write = a
				a.uncertain = true
			}
			return
		}
	}

	p.current[a.Node] = a.At
	delete(p.doubts, at)
}

// read records a read. It confirms the last write if it returns that value to a node that cannot see its earlier copy.
func (p *pastStates) read(a *Access) {
	if d := p.doubts[key{a.Store, a.Key}]; d != nil && a.Value == a.Replaced() && p.current[a.Node] >= d.since {
		p.confirm(a)
	}
}

// confirm records that an access has found the value of the last write in its key.
func (p *pastStates) confirm(a *Access) {
	at := key{a.Store, a.Key}
	if d := p.doubts[at]; d != nil && d.write != nil {
		d.write.uncertain = false
	}
	a.uncertain = false
	delete(p.doubts, at)
}
