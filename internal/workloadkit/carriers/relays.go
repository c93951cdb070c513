package carriers

import "slices"

// relays finds the positions in which nodes pass on the values of other nodes. It follows the values that vote.
type relays struct {
	// first has, by node and by the number of a value, the positions of the value in the first message that brought it
	// from a node that had it. There are none if a read has shown the value before any such message.
	first map[string]map[int][]string
	ahead map[string]bool // by path, whether it has held anything but a value that its sender had
}

// relayedMin is the number of values that a node must have got in a position before that is more than a coincidence.
const relayedMin = 3

func (r *relays) has(node string, number int) bool {
	_, has := r.first[node][number]
	return has
}

func (r *relays) got(node string, number int, paths []string) {
	if r.first[node] == nil {
		r.first[node] = make(map[int][]string)
	}
	if number < votersMax && !r.has(node, number) {
		r.first[node][number] = paths
	}
}

// markAhead records that a position has held something other than a value that its sender had.
func (r *relays) markAhead(path []byte) {
	if !r.ahead[string(path)] && len(r.ahead) < pathsMax {
		r.ahead[string(path)] = true
	}
}

// positions returns the set of paths that explain how some node got the values that came in no usual position.
func (r *relays) positions(usual map[string]bool) map[string]bool {
	found := make(map[string]bool)
	for _, values := range r.first {
		votes := make(map[string]int)
		unexplained := 0
		for _, paths := range values {
			if slices.ContainsFunc(paths, func(path string) bool { return usual[path] }) {
				continue
			}
			unexplained++
			for _, path := range paths {
				votes[path]++
			}
		}

		for path, n := range votes {
			explains := n >= relayedMin && 4*n >= 3*unexplained && !r.ahead[path]
			found[path] = found[path] || explains
		}
	}
	return found
}
