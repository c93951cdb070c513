package loggroup

import (
	"cmp"
	"math"
	"slices"
	"time"

	"eddy/internal/logformat/logline"
	"eddy/trace"
)

// Kind counts similar lines.
type Kind struct {
	Level logline.Level
	Count int
	First Origin // the earliest line

	// Examples is never empty. The first line of every node takes precedence over the second line of any, and then an
	// earlier line over a later one. That does not depend on the order in which the logs are read.
	Examples []Example

	Varies bool // the lines differ in some of their words
	IsRest bool // the lines have nothing in common, but there were too many kinds to count them apart

	words words
	nodes []nodeCount // ordered by name
	last  int         // the index of the node of the latest line; logs are usually read one at a time
}

type nodeCount struct {
	name  string
	lines int
}

// Origin says where and when a line was written.
type Origin struct {
	Node   string
	At     time.Duration
	Timing logline.Timing
}

// OriginOf returns the origin of a line that package trace has read.
func OriginOf(e *trace.Record) Origin { return Origin{Node: e.Node, At: e.At, Timing: e.Log.Timing} }

// OnNode returns the origin of a line whose time is unknown or does not matter.
func OnNode(node string) Origin { return Origin{Node: node, Timing: logline.Untimed} }

// Time returns At, or the latest possible time if that is unknown.
func (o Origin) Time() time.Duration {
	if o.Timing == logline.Untimed {
		return math.MaxInt64
	}
	return o.At
}

func (o Origin) compare(p Origin) int {
	if order := cmp.Compare(o.Time(), p.Time()); order != 0 {
		return order
	}
	return trace.CompareNames(o.Node, p.Node)
}

// Example is a line that stands for its kind.
type Example struct {
	Origin

	// The caller of [Groups.Add] sets these fields, and bounds their length.
	Actor string
	Text  string

	ofNode int // the position among the node's lines of this kind
}

func (e *Example) precedes(other *Example) bool {
	if e.ofNode != other.ofNode {
		return e.ofNode < other.ofNode
	}
	return e.compare(other.Origin) < 0
}

// Nodes returns the nodes that have logged such lines, ordered by name.
func (k *Kind) Nodes() []string {
	names := make([]string, len(k.nodes))
	for i, node := range k.nodes {
		names[i] = node.name
	}
	return names
}

// ID identifies the words of the kind.
func (k *Kind) ID() uint64 { return k.words.sum() }

// add counts a line, and keeps it if it is among the best examples.
func (k *Kind) add(from Origin, examplesMax int, describe func(*Example)) {
	k.count(1, from)
	example := Example{Origin: from, ofNode: k.countOn(from.Node, 1)}
	if kept := k.keep(&example, examplesMax); kept != nil {
		describe(kept)
	}
}

// absorb adds the lines of another kind.
func (k *Kind) absorb(other *Kind, examplesMax int) {
	k.count(other.Count, other.First)
	for _, node := range other.nodes {
		k.countOn(node.name, node.lines)
	}
	for i := range other.Examples {
		k.keep(&other.Examples[i], examplesMax)
	}
}

func (k *Kind) count(lines int, first Origin) {
	if k.Count == 0 || first.compare(k.First) < 0 {
		k.First = first
	}
	k.Count += lines
}

// countOn counts lines of a node, and returns its total.
func (k *Kind) countOn(node string, lines int) int {
	if len(k.nodes) == 0 || k.nodes[k.last].name != node {
		i, found := slices.BinarySearchFunc(k.nodes, node, func(n nodeCount, name string) int {
			return trace.CompareNames(n.name, name)
		})
		if !found {
			k.nodes = slices.Insert(k.nodes, i, nodeCount{name: node})
		}
		k.last = i
	}

	k.nodes[k.last].lines += lines
	return k.nodes[k.last].lines
}

// keep inserts a copy of an example and returns it, or returns nil if the kind has enough better ones.
func (k *Kind) keep(example *Example, examplesMax int) *Example {
	i := len(k.Examples)
	for i > 0 && example.precedes(&k.Examples[i-1]) {
		i--
	}
	if i == examplesMax {
		return nil
	}

	k.Examples = slices.Insert(k.Examples[:min(len(k.Examples), examplesMax-1)], i, *example)
	return &k.Examples[i]
}
