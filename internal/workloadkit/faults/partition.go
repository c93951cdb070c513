package faults

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// networkHealed is the value with which the end of a partition completes.
const networkHealed = "network-healed"

// linksIn returns the object in a value of the form ["isolated", {...}], or nil for any other value. The object lists,
// for each node, the senders whose messages it drops. In a large cluster it has one key instead: "apart" with the nodes
// that are cut off, or "ring" with all nodes in the order of a ring.
func linksIn(value json.RawMessage) (cut map[string][]string) {
	var parts []json.RawMessage
	if json.Unmarshal(value, &parts) != nil || len(parts) != 2 || json.Unmarshal(parts[1], &cut) != nil {
		return nil
	}
	return cut
}

// links is the set of links that a partition cuts. Only one of its maps is used.
type links struct {
	senders map[string]map[string]bool // by receiver
	apart   map[string]bool
	ring    map[string]int // the position of each node
	shape   string         // the argument of the operation, such as "one-way"
}

func newLinks(cut map[string][]string, shape string) *links {
	l := &links{
		senders: make(map[string]map[string]bool),
		apart:   make(map[string]bool),
		ring:    make(map[string]int),
		shape:   shape,
	}

	for key, nodes := range cut {
		for i, node := range nodes {
			switch {
			case key == "apart":
				l.apart[node] = true
			case key == "ring":
				l.ring[node] = i
			case l.senders[key] == nil:
				l.senders[key] = map[string]bool{node: true}
			default:
				l.senders[key][node] = true
			}
		}
	}
	return l
}

func (l *links) cuts(src, dest string) bool {
	switch n := len(l.ring); {
	case n > 0: // A node receives from the nodes up to half a majority away on either side.
		away := (l.ring[dest] - l.ring[src] + n) % n
		return min(away, n-away) > (n/2+1)/2
	case len(l.apart) > 0:
		return l.apart[dest] != l.apart[src] && (l.shape != "one-way" || l.apart[dest])
	}
	return l.senders[dest][src]
}

func (l *links) touches(node string) bool {
	for _, senders := range l.senders {
		if senders[node] {
			return true
		}
	}
	return len(l.ring)+len(l.apart)+len(l.senders[node]) > 0
}

// partition returns the fault that cuts the given links.
func partition(at time.Duration, l *links) Fault {
	nodes, text := l.describe()
	return Fault{
		Kind:  Partition,
		From:  at,
		Until: Forever,
		Nodes: nodes,
		Idle:  len(nodes) == 0,
		Text:  "partition: " + text,
		links: l,
	}
}

// These constants limit the nodes on the larger side of a partition, and the single links, that are listed by name.
const (
	othersNamed = 4
	linksNamed  = 6
)

// describe returns the nodes that are cut off, and a phrase for the links.
func (l *links) describe() (nodes []string, text string) {
	switch {
	case len(l.ring) > 0:
		nodes = sortedNames(l.ring)
		return nodes, "a ring of " + Names(nodes)
	case len(l.apart) > 0:
		return describeSides(sortedNames(l.apart), nil, l.shape == "one-way")
	case len(l.senders) == 0:
		return nil, "cuts no link"
	}

	// One side consists of the receivers that drop the same senders as the first receiver.
	receivers := sortedNames(l.senders)
	dropped := l.senders[receivers[0]]
	others := sortedNames(dropped)
	dropsOthers := func(node string) bool { return !maps.Equal(l.senders[node], dropped) }
	side := slices.DeleteFunc(slices.Clone(receivers), dropsOthers)
	if len(side) == len(receivers) {
		return describeSides(side, others, true)
	}

	differs := func(node string) bool { return !slices.Equal(sortedNames(l.senders[node]), side) }
	if len(side)+len(others) == len(receivers) && !slices.ContainsFunc(others, differs) {
		if len(others) < len(side) {
			side, others = others, side
		}
		return describeSides(side, others, false)
	}
	return l.describeEach(receivers)
}

// describeSides describes a partition with two sides. If others is nil, it stands for the rest of the cluster.
func describeSides(side, others []string, oneWay bool) (nodes []string, text string) {
	rest := "the others"
	if others != nil {
		rest = Names(others)
		if strings.Count(rest, ",") >= othersNamed {
			rest = fmt.Sprintf("%d others", len(others))
		}
	}

	if oneWay {
		return side, Names(side) + " cannot receive from " + rest
	}
	return side, Names(side) + " cut off from " + rest
}

// describeEach describes a partition without two sides, such as a ring. A link that is cut in one direction has an
// arrow.
func (l *links) describeEach(receivers []string) (nodes []string, text string) {
	var pairs []string
	involved := make(map[string]bool)
	for _, dest := range receivers {
		for _, src := range sortedNames(l.senders[dest]) {
			involved[src] = true
			involved[dest] = true
			switch {
			case !l.cuts(dest, src):
				pairs = append(pairs, src+"->"+dest)
			case compareNames(dest, src) < 0:
				pairs = append(pairs, dest+"-"+src)
			}
		}
	}

	nodes = sortedNames(involved)
	text = "cuts "
	if l.shape == "majorities-ring" {
		text = "a ring that cuts "
	}
	if len(pairs) <= linksNamed {
		return nodes, text + clip(strings.Join(pairs, ", "))
	}
	return nodes, fmt.Sprintf("%s%d links among %s", text, len(pairs), Names(nodes))
}

// healSome restores some links. A partition that keeps other links ends, and a smaller one begins.
func (r *reader) healSome(at time.Duration, healed map[string][]string) {
	restored := newLinks(healed, "")
	open := r.open
	r.open = nil

	for _, i := range open {
		left := make(map[string][]string)
		changed := false
		if l := r.all[i].links; l != nil {
			for dest, senders := range l.senders {
				isRestored := func(src string) bool { return restored.cuts(src, dest) }
				left[dest] = slices.DeleteFunc(sortedNames(senders), isRestored)
				changed = changed || len(left[dest]) < len(senders)
			}
		}

		if !changed {
			r.open = append(r.open, i)
			continue
		}

		r.all[i].Until = at
		r.all[i].End = endings[Partition]
		if rest := partition(at, newLinks(left, "")); !rest.Idle {
			r.all[i].End += " in part"
			r.add(rest)
		}
	}
}
