package picture

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Page holds the content of a diagram. Times are measured from the start of the
// diagram, with microsecond precision.
type Page struct {
	Title   string
	Verdict Verdict
	End     time.Duration // end of the diagram; grows as items are added

	// These fields hold the most recently added items. Once there are enough
	// for a part, they are packed, so that a long run takes little memory.
	messages []Message
	hops     []Hop
	events   []Event

	packed   int          // number of arrows and ticks that have been packed
	parts    []chan part  // each channel delivers its part once it is packed
	lanes    map[Lane]int // lane numbers, assigned in order of first appearance
	order    []Lane
	shades   []Shade
	traffic  traffic
	values   values
	charts   []Chart
	logs     *LogList
	warnings []string
}

// Verdict is the checker's verdict on a run. It is the zero value if there is
// none.
type Verdict struct {
	Word    string   `json:"word"`    // "valid", "invalid" or "unknown"
	Reason  string   `json:"reason"`  // a short summary of the reason
	Cause   string   `json:"cause"`   // a sentence on what went wrong first; message IDs in it become links
	Heading string   `json:"heading"` // heading for the list of values
	Total   int      `json:"total"`   // total number of values; Values may hold fewer
	Values  []string `json:"values"`

	// Doubt is a clause that says why the verdict may be wrong. It is usually empty.
	Doubt string `json:"doubt,omitempty"`
}

// Lane is the line that represents an actor in the diagram. Actor is empty if
// the node has no actors.
type Lane struct{ Node, Actor string }

// Message describes a message in the diagram. One message may take several
// hops.
type Message struct {
	ID    string // identifies the message within the page
	Type  string
	Body  string
	Cause string // ID of the message that caused this one; may be empty or not in the diagram
}

// Hop is one step of a message from one lane to another, drawn as an arrow.
type Hop struct {
	// Type is the type of the message. A large run is packed in parts, and the [Message] may be in another part.
	Type string

	Message  string // ID of the message
	From, To Lane
	Sent     time.Duration
	Got      time.Duration
	Lost     bool // whether the message was never received; if so, Got is ignored
	Why      string
}

// Event is something that happened on a lane, drawn as a tick across it.
type Event struct {
	At, Took time.Duration
	Lane     Lane
	Kind     string // such as "receive", "state" or "drop"
	Message  string // ID of the message that was being handled; may be empty
	Depth    int    // depth of the mailbox
	Text     string
}

// Shade is a shaded region that marks the period of a fault.
type Shade struct {
	Kind     string // selects the colour, such as "partition", "pause" or "kill"
	From, To time.Duration
	Nodes    []string // the affected nodes, or those that a partition cuts off; empty means all
	Label    string
}

// Message adds a message. Adding another message with the same ID only fills in
// the fields that are still empty.
func (p *Page) Message(m Message) {
	if last := len(p.messages) - 1; last >= 0 && p.messages[last].ID == m.ID {
		known := &p.messages[last]
		known.Type = cmp.Or(known.Type, m.Type)
		known.Body = cmp.Or(known.Body, m.Body)
		known.Cause = cmp.Or(known.Cause, m.Cause)
		return
	}
	p.messages = append(p.messages, m)
}

// Hop adds an arrow. Its message may be added later, or not at all.
func (p *Page) Hop(h Hop) {
	p.hops = append(p.hops, h)
	p.stretch(h.Sent)
	if !h.Lost {
		p.stretch(h.Got)
	}
	if h.From.Node != h.To.Node && isNode(h.From.Node) && isNode(h.To.Node) {
		p.traffic.add(h.Sent, 1, 0)
	}
	p.packFull()
}

// Event adds a tick.
func (p *Page) Event(e Event) {
	p.events = append(p.events, e)
	p.stretch(e.At + e.Took)
	p.traffic.add(e.At, 0, e.Depth)
	p.packFull()
}

// Holds records that a node has a value, or no longer has it, from some time on.
func (p *Page) Holds(node, value string, at time.Duration, has bool) {
	p.values.add(value, node, at, has)
}

// Warn adds sentences to the header, which qualify the verdict.
func (p *Page) Warn(sentences ...string) { p.warnings = append(p.warnings, sentences...) }

// Shade adds a shaded region.
func (p *Page) Shade(s Shade) {
	p.shades = append(p.shades, s)
	p.stretch(s.From)
}

// Charts sets the charts of state over time, with which the page then opens. Package drawing computes them. Call it
// after adding the arrows and ticks.
func (p *Page) Charts(all []Chart) {
	p.charts = all
	if p.Events() > 0 {
		return
	}

	for _, c := range all { // A shade is kept only if its nodes have lanes.
		for _, r := range c.Rows {
			if r.Node != "" {
				p.lane(Lane{Node: r.Node})
			}
		}
	}
}

// Logs sets the list of the warnings and errors in the nodes' logs. Package drawing selects them.
func (p *Page) Logs(list LogList) { p.logs = &list }

func (p *Page) stretch(at time.Duration) { p.End = max(p.End, at) }

// Events returns the number of arrows and ticks.
func (p *Page) Events() int { return p.packed + len(p.hops) + len(p.events) }

// byName returns a comparison function that sorts names naturally, with n2
// before n10. The names in first and last are placed at the start and the end,
// in the order given.
func byName(first, last []string) func(a, b string) int {
	rank := func(name string) int {
		if i := slices.Index(first, name); i >= 0 {
			return i - len(first)
		}
		return slices.Index(last, name) + 1
	}
	return func(a, b string) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), natural(a, b))
	}
}

// natural compares two names, treating runs of digits as numbers.
func natural(a, b string) int {
	for a != "" && b != "" {
		i := digits(a)
		j := digits(b)
		if i > 0 && j > 0 {
			x := strings.TrimLeft(a[:i], "0")
			y := strings.TrimLeft(b[:j], "0")
			if c := cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y)); c != 0 {
				return c
			}
			a = a[i:]
			b = b[j:]
			continue
		}

		if a[0] != b[0] {
			return cmp.Compare(a[0], b[0])
		}
		a = a[1:]
		b = b[1:]
	}
	return cmp.Compare(len(a), len(b))
}

// digits returns the number of leading digits in s.
func digits(s string) int {
	return len(s) - len(strings.TrimLeft(s, "0123456789"))
}
