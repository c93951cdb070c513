package series

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/internal/show/picture"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// statesMax is the largest number of distinct values that a topic may have and still be drawn as bands, with one band
// for each period in a state. A topic with more values is taken to report events.
const statesMax = 30

// isState reports whether the values of the topic name the states of a node, as opposed to single events.
func (t *topic) isState() bool {
	if t.name == "committed" || t.name == "commit" { // These name a position or a chunk, however few there are.
		return false
	}

	values := make(map[string]bool)
	tooMany := t.any(func(f fact) bool {
		values[f.value] = true
		return len(values) > statesMax
	})
	allEmpty := len(values) == 1 && values[""]
	return !tooMany && !allEmpty
}

// namesNodes reports whether each node chooses a node, such as a leader.
func (b *builder) namesNodes(t *topic) bool {
	isNode := func(f fact) bool { return slices.Contains(b.nodes, f.value) }
	isOther := func(f fact) bool { return !isNode(f) && f.value != "none" }
	return t.any(isNode) && !t.any(func(f fact) bool { return f.peer != "" || isOther(f) })
}

// band shows the value of a decision, or of another state, for each holder.
func (b *builder) band(t *topic) picture.Chart {
	c := picture.Chart{Kind: picture.Bands, Title: t.name}
	byPeer := t.any(func(f fact) bool { return f.peer != "" })
	for _, h := range b.holders(t) {
		facts := append(b.factsOf(t, h), b.ends[h.node]...)
		slices.SortStableFunc(facts, func(x, y fact) int { return cmp.Compare(x.at, y.at) })
		if spans := b.spans(facts, byPeer); len(spans) > 0 {
			c.Rows = append(c.Rows, picture.Row{Name: h.name(), Node: h.node, Spans: spans})
		}
	}

	// A node that recorded no change still has its first choice, which is known only if nodes begin with none.
	known := len(c.Rows) == len(b.nodes) || t.any(func(f fact) bool { return f.old == "none" })
	lastsToEnd := func(r picture.Row) bool { return r.Spans[len(r.Spans)-1].To >= b.end }
	switch {
	case t.isShared(): // The actors may decide about different things, so they form no majority.
	case known && b.namesNodes(t) && len(b.nodes) > 1:
		b.addMajority(&c)
	case !byPeer && len(c.Rows) < len(b.nodes):
		c.Note = "The other nodes recorded no change."
	case t.name == "suspected" && slices.ContainsFunc(c.Rows, lastsToEnd):
		c.Note = "A suspicion remains until the node hears from that peer, or stops watching it."
	}
	return c
}

// withHubs returns the topic of routes with a break at each change of hub, which can change a route without a record.
func (f *Facts) withHubs(routes *topic) *topic {
	broken := &topic{routes.name, routes.shape, maps.Clone(routes.byNode)}
	isHub := func(t *topic) bool { return t.name == "hub" && t.shape == shapeDecision }
	if i := slices.IndexFunc(f.topics, isHub); i >= 0 {
		for node, changes := range f.topics[i].byNode {
			for _, change := range changes {
				broken.byNode[node] = append(broken.byNode[node], fact{at: change.at, life: started})
			}
		}
	}
	return broken
}

// spans returns the band of one node. If the facts are about peers, it lists the peers that are not in the state in
// which they began, so that a node needs only one band.
func (b *builder) spans(facts []fact, byPeer bool) (spans []picture.Span) {
	// These maps are keyed by peer, or by "" if the facts are not about peers.
	states := make(map[string]string)
	usual := make(map[string]string)  // the state in which the peer began
	owners := make(map[string]string) // the actor that has the state

	begin := func(at int64, text, class string) {
		if n := len(spans); n > 0 && spans[n-1].To == never {
			if spans[n-1].Text == text {
				return
			}
			spans[n-1].To = at
			if spans[n-1].From == at {
				spans = spans[:n-1]
			}
		}
		if text != "" {
			spans = append(spans, picture.Span{From: at, To: never, Text: text, Class: class})
		}
	}

	since := int64(0) // the time from which the next fact's old value has held; -1 if that is drawn or unknown
	for _, f := range facts {
		if f.life == running {
			owners[f.peer] = f.actor
		}
		switch {
		case f.life == actorEnded && byPeer:
			maps.DeleteFunc(states, func(peer, _ string) bool { return owners[peer] == f.actor })
			text, class := describePeers(states)
			begin(f.at, text, class)
		case f.life == actorEnded:
			if since < 0 && owners[""] == f.actor {
				begin(f.at, "", "")
			}
		case f.life != running:
			begin(f.at, "", "")
			clear(states)
			since = f.at
			if f.life == killed {
				since = -1
			}
		case !byPeer:
			if since >= 0 {
				begin(since, f.old, f.old)
			}
			begin(f.at, f.value, f.value)
			since = -1
		default:
			if _, known := usual[f.peer]; !known {
				usual[f.peer] = f.old
			}
			states[f.peer] = f.value
			if f.value == usual[f.peer] || f.value == "abandoned" { // This ends a catch-up or a suspicion.
				delete(states, f.peer)
			}
			text, class := describePeers(states)
			begin(f.at, text, class)
		}
	}

	if n := len(spans); n > 0 && spans[n-1].To == never {
		spans[n-1].To = max(b.end, spans[n-1].From)
	}
	return spans
}

// describePeers groups peers by their states, as in "n1..n3 silent".
func describePeers(states map[string]string) (text, class string) {
	peers := make(map[string][]string)
	for _, peer := range slices.SortedFunc(maps.Keys(states), trace.CompareNames) {
		peers[states[peer]] = append(peers[states[peer]], peer)
	}

	var parts []string
	for _, state := range slices.Sorted(maps.Keys(peers)) {
		parts = append(parts, strings.TrimSpace(faults.Names(peers[state])+" "+state))
		class = state
	}
	return strings.Join(parts, "; "), class
}

// addMajority adds a first row with the node that most nodes have chosen, including itself, and marks when all agree
// after a fault. A choice does not count while either node is paused, or a link between them is cut.
func (b *builder) addMajority(c *picture.Chart) {
	choices := make([]picture.Row, len(b.nodes)) // the chosen node's index
	times := []int64{0}
	for _, f := range b.Faults {
		times = append(times, f.From.Microseconds(), f.Until.Microseconds())
	}
	for _, r := range c.Rows {
		i := slices.Index(b.nodes, r.Node)
		for _, s := range r.Spans {
			if chosen := slices.Index(b.nodes, s.Text); chosen >= 0 {
				set(&choices[i], s.From, picture.Value(chosen))
				if s.To < b.end {
					set(&choices[i], s.To, picture.Unknown())
				}
			}
		}
		times = append(times, choices[i].At...)
	}

	var changes []fact
	slices.Sort(times)
	for _, at := range slices.Compact(times) {
		if at < b.end {
			changes = append(changes, fact{at: at, value: b.majorityAt(choices, at)})
		}
	}
	majority := picture.Row{Name: "majority", Spans: b.spans(changes, false)}

	var total int64
	var longest picture.Span
	for _, s := range majority.Spans {
		if s.Text != "none" {
			continue
		}
		total += s.To - s.From
		if s.To-s.From > longest.To-longest.From {
			longest = s
		}
	}
	if total > 0 {
		c.Note = fmt.Sprintf("No %s could reach a majority of the %d nodes for %s in all; "+
			"the longest period was %s, from %s.",
			c.Title, len(b.nodes), seconds(total), seconds(longest.To-longest.From), seconds(longest.From))
	}

	c.Rows = slices.Insert(c.Rows, 0, majority)
	b.markRecovery(c, "agreed", func(p period) int64 { return allEqual(choices, p) })
}

// majorityAt returns the node that a majority has chosen at the given time, or "none". choices holds a row for each
// node, whose values are the indices of the nodes that it chose.
func (b *builder) majorityAt(choices []picture.Row, at int64) string {
	active := b.Faults.Where(func(f *faults.Fault) bool {
		separates := f.Kind == faults.Pause || f.Kind == faults.Partition
		return separates && f.From.Microseconds() <= at && at < f.Until.Microseconds()
	})

	votes := make([]int, len(b.nodes))
	winner := "none"
	for i, node := range b.nodes {
		v := valueAt(&choices[i], at)
		if !v.Known() {
			continue
		}
		chosen := int(v)
		apart := func(f faults.Fault) bool {
			return f.Hinders(node, b.nodes[chosen]) || f.Hinders(b.nodes[chosen], node)
		}
		if slices.ContainsFunc(active, apart) {
			continue
		}

		votes[chosen]++
		if 2*votes[chosen] > len(choices) && valueAt(&choices[chosen], at) == v {
			winner = b.nodes[chosen]
		}
	}
	return winner
}
