package overview

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/testbench/explain/internal/spread"
	"eddy/trace"
)

// spreads is a compact record of when each node learned each value.
type spreads struct {
	nodes    []string
	node     map[string]int32 // maps a node's name to its index in nodes
	values   []string
	value    map[string]int32 // maps a value's text to its index in values
	arrivals [][]spreadArrival
	causes   []string            // for each value, the message with which it first arrived
	kept     int                 // number of arrivals stored, across all values
	omitted  map[string]struct{} // values that were not stored because arrivalsMax was reached
}

// spreadArrival records when one node learned one value.
type spreadArrival struct {
	at   time.Duration
	node int32
	from int32 // the node that sent the value, or -1 if it came from a client
}

// arrivalsMax limits the number of stored arrivals, each of which takes 16
// bytes.
const arrivalsMax = 8 << 20

func newSpreads() *spreads {
	return &spreads{node: make(map[string]int32), value: make(map[string]int32), omitted: make(map[string]struct{})}
}

func (s *spreads) indexOf(node string) int32 {
	i, known := s.node[node]
	if !known {
		i = int32(len(s.nodes))
		s.node[node] = i
		s.nodes = append(s.nodes, node)
	}
	return i
}

func (s *spreads) add(value string, e *trace.Record) {
	i, known := s.value[value]
	switch {
	case s.kept >= arrivalsMax:
		if !known && len(s.omitted) < arrivalsMax/64 {
			s.omitted[value] = struct{}{}
		}
		return
	case !known:
		i = int32(len(s.values))
		s.value[value] = i
		s.values, s.arrivals = append(s.values, value), append(s.arrivals, nil)
		s.causes = append(s.causes, string(e.Cause))
	}
	from := int32(-1)
	if node := senderOf(e.Cause); node != "" && node != e.Node && !wire.IsClient(node) {
		from = s.indexOf(node)
	}
	s.arrivals[i] = append(s.arrivals[i], spreadArrival{e.At, s.indexOf(e.Node), from})
	s.kept++
}

// senderOf extracts the sender's name from a message ID, without its
// incarnation tag.
func senderOf(id []byte) string {
	if at := bytes.LastIndexAny(id, "/:"); at >= 0 {
		id = id[:at]
	}
	node, _, _ := bytes.Cut(id, []byte{'.'})
	return string(node)
}

// conclude adds to the summary the values that spread most slowly and the
// values that some node never learned. It leaves out the values of rejected
// requests, which a node only seems to learn if that is inferred from messages.
func (s *spreads) conclude(to *Summary, rejected map[string]bool) {
	to.Values, to.Unseen = len(s.values), len(s.omitted)
	type span struct {
		value       int
		first, took time.Duration
	}
	var spans, missing []span
	last := make([]int, len(s.nodes)) // for each node, 1 + the index of the last value seen on it
	for i, all := range s.arrivals {
		if len(all) == 1 && rejected[s.causes[i]] {
			to.Values--
			continue
		}
		from, until, nodes := all[0].at, all[0].at, 0
		for _, a := range all {
			if last[a.node] != i+1 { // Later arrivals on this node follow a restart.
				from, until = min(from, a.at), max(until, a.at)
				last[a.node] = i + 1
				nodes++
			}
		}
		spans = append(spans, span{i, from, until - from})
		if nodes < len(to.Nodes) {
			missing = append(missing, span{value: i, first: from})
		}
	}
	slices.SortStableFunc(missing, func(a, b span) int { return cmp.Compare(a.first, b.first) })
	to.Missed = len(missing)
	for _, m := range missing[:min(len(missing), standOut)] {
		to.Missing = append(to.Missing, s.spread(m.value, to))
	}
	slices.SortStableFunc(spans, func(a, b span) int { return cmp.Compare(b.took, a.took) })
	for _, slow := range spans[:min(len(spans), standOut)] {
		to.Slowest = append(to.Slowest, s.spread(slow.value, to))
	}
}

// spread describes how one value reached the nodes, including its path to the
// last of them.
func (s *spreads) spread(value int, of *Summary) Spread {
	var all []spread.Arrival
	first := make(map[string]time.Duration) // each node's first arrival; a restarted node learns a value again
	for _, a := range slices.SortedStableFunc(slices.Values(s.arrivals[value]), func(a, b spreadArrival) int { return cmp.Compare(a.at, b.at) }) {
		arrival := spread.Arrival{Node: s.nodes[a.node], At: a.at}
		if a.from >= 0 {
			arrival.From = s.nodes[a.from]
		}
		if _, known := first[arrival.Node]; !known {
			first[arrival.Node] = a.at
		}
		all = append(all, arrival)
	}
	path := spread.Path(all)
	out := Spread{Value: s.values[value], Nodes: len(first), Took: all[path[len(path)-1]].At - all[0].At}
	for i, index := range path {
		a := all[index]
		hop := Hop{Node: a.Node, At: a.At, Again: a.At > first[a.Node]}
		if i > 0 {
			if during := spread.Faults(of.Faults, out.Path[i-1].Node, a.Node, out.Path[i-1].At, a.At, out.Took); len(during) > 0 {
				hop.Faults = &during
			}
		}
		out.Path = append(out.Path, hop)
	}
	for _, n := range of.Nodes {
		if _, has := first[n.Node]; !has {
			out.Without = append(out.Without, n.Node)
		}
	}
	return out
}
