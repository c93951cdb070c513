package kvservice

import "math/rand/v2"

// replicas is the number of replicas of lww-kv. Maelstrom's documentation says
// five, but its code creates two.
const replicas = 2

// eventual implements lww-kv. Before each request, one randomly chosen replica
// is merged into another, which may be the same one. A random replica then
// executes the request on its own.
type eventual struct{ replicas [replicas]replica }

// replica is a copy of the store. Its Lamport clock is the time of its next write.
type replica struct {
	clock   int64
	keys    map[string]stamped
	changed map[string]bool // keys changed since this replica was last merged into the other
}

type stamped struct {
	at    int64
	value Value
}

func (s *eventual) Handle(_ string, body []byte, rng *rand.Rand) ([]byte, error) {
	r, err := ParseKV(body)
	if err != nil {
		return nil, err
	}

	source := rng.IntN(replicas)
	dest := rng.IntN(replicas)
	if source != dest {
		s.replicas[dest].merge(&s.replicas[source])
	}

	to := &s.replicas[rng.IntN(replicas)]
	found, there := to.keys[r.Key]
	out := r.CarryOut(found.value, there, false)
	if out.Write {
		to.set(r.Key, stamped{to.clock, out.Value})
		to.clock++
	}
	return out.Reply, nil
}

func (p *replica) set(key string, v stamped) {
	if p.keys == nil {
		p.keys = make(map[string]stamped)
		p.changed = make(map[string]bool)
	}
	p.keys[key] = v
	p.changed[key] = true
}

// merge copies the values from another replica that are at least as new as p's.
// It examines only the keys that have changed in from since it was last merged.
// With two replicas that is sufficient: if they differ on a key, the replica
// with the newer value has the key in changed, and if the timestamps are equal,
// both do.
func (p *replica) merge(from *replica) {
	p.clock = max(p.clock, from.clock)
	for key := range from.changed {
		theirs := from.keys[key]
		if ours, there := p.keys[key]; !there || ours.at <= theirs.at {
			p.set(key, theirs)
			delete(p.changed, key)
		}
	}
	clear(from.changed)
}
