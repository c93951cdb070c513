package kvservice

import (
	"math/rand/v2"
	"slices"
)

// statesKept is the number of states that seq-kv keeps, including the latest.
const statesKept = 32

// sequential implements seq-kv, a store that keeps past states. States are
// numbered from 0, and each differs from the previous one in at most one key.
//
// The store records the number of the last state that each client saw. For the
// client's next request, it draws a number between that one and the latest.
// Maelstrom keeps the last 32 states in a ring and looks up a state by its
// distance from the latest, modulo 32. A client that is further behind
// therefore sees a different state from the recorded one, and its next state
// may be older. This store does the same, because nodes must cope with it.
type sequential struct {
	latest int
	seen   map[string]int       // number of the last state that each client saw
	keys   map[string][]version // sorted by since; just enough versions to rebuild the retained states
}

// version is the value that a key holds from state number since onwards.
type version struct {
	since int
	value Value
}

func (s *sequential) Handle(src string, body []byte, rng *rand.Rand) ([]byte, error) {
	r, err := ParseKV(body)
	if err != nil {
		return nil, err
	}
	if s.seen == nil {
		s.seen = make(map[string]int)
		s.keys = make(map[string][]version)
	}

	number := s.seen[src] + rng.IntN(s.latest-s.seen[src]+1)
	found, there := s.at(r.Key, s.shown(number))
	out := r.CarryOut(found, there, true)
	unchanged := !out.Write || (there && out.Value.equals(found))
	if unchanged {
		s.seen[src] = number
		return out.Reply, nil
	}

	found, there = s.at(r.Key, s.latest)
	out = r.CarryOut(found, there, true)
	// Maelstrom creates a new state even if the request turns out to change
	// nothing in the latest one.
	s.latest++
	s.seen[src] = s.latest
	if out.Write {
		s.put(r.Key, out.Value)
	}
	return out.Reply, nil
}

// shown returns the state that a client actually sees when the given state
// number is drawn.
func (s *sequential) shown(number int) int {
	return s.latest - (s.latest-number)%min(statesKept, s.latest+1)
}

// at returns the value of a key in one of the retained states.
func (s *sequential) at(key string, state int) (v Value, there bool) {
	versions := s.keys[key]
	for _, version := range slices.Backward(versions) {
		if version.since <= state {
			return version.value, true
		}
	}
	return Value{}, false
}

// put adds a version of a key for the latest state, and drops the versions that
// no retained state needs.
func (s *sequential) put(key string, v Value) {
	versions := append(s.keys[key], version{s.latest, v})
	oldest := max(0, s.latest-statesKept+1)
	gone := 0
	for gone+1 < len(versions) && versions[gone+1].since <= oldest {
		gone++
	}
	s.keys[key] = append(versions[:0], versions[gone:]...)
}
