package picture

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"maps"
	"math"
	"slices"
	"time"
)

// overview is the data that the page shows before it loads any part.
// page/src/run.ts reads it. Times are in µs. Empty lists are encoded as [], not
// null.
type overview struct {
	Title    string        `json:"title"`
	Verdict  Verdict       `json:"verdict"`
	Warnings []string      `json:"warnings"`
	End      int64         `json:"end"`
	Nodes    []packedNode  `json:"nodes"`
	Lanes    []int         `json:"lanes"` // maps a lane's number in the parts to its display position
	Shades   []packedShade `json:"shades"`
	Traffic  packedTraffic `json:"traffic"`
	Values   packedValues  `json:"values"`
	Charts   []Chart       `json:"charts"`
	Logs     *LogList      `json:"logs,omitzero"`
	Parts    []partInfo    `json:"parts"`
}

type packedNode struct {
	Name   string   `json:"name"`
	Actors []string `json:"actors"`
}

type packedShade struct {
	Kind  string `json:"kind"`
	From  int64  `json:"from"`
	To    int64  `json:"to"`
	Nodes []int  `json:"nodes"`
	Label string `json:"label"`
}

// partInfo holds the time range and the number of a part's arrows and ticks.
type partInfo struct {
	From   int64 `json:"from"`
	To     int64 `json:"to"`
	Events int   `json:"events"`
}

// packedPart stores messages, arrows and ticks in columns, for
// page/src/picture.ts to read. Strings are stored as indices into Strings. A
// message's cause always has an entry in the same part, even if only its ID is
// known.
type packedPart struct {
	Strings  []string `json:"strings"`
	Messages struct {
		ID    []int `json:"id"`
		Type  []int `json:"type"`
		Body  []int `json:"body"`
		Cause []int `json:"cause"`
	} `json:"messages"`
	Hops struct {
		Message []int   `json:"message"`
		From    []int   `json:"from"`
		To      []int   `json:"to"`
		Sent    []int64 `json:"sent"`
		Got     []int64 `json:"got"`
		Why     []int   `json:"why"`
	} `json:"hops"`
	Events struct {
		At      []int64 `json:"at"`
		Took    []int64 `json:"took"`
		Lane    []int   `json:"lane"`
		Kind    []int   `json:"kind"`
		Message []int   `json:"message"`
		Depth   []int   `json:"depth"`
		Text    []int   `json:"text"`
	} `json:"events"`
}

// part is a packed and compressed part of the page's data.
type part struct {
	partInfo
	data   []byte
	failed error
}

// String returns the part in base64, as it is embedded in the page.
func (p part) String() string { return base64.StdEncoding.EncodeToString(p.data) }

const (
	partEvents  = 50_000 // number of arrows and ticks in a part
	packedAside = 2      // number of parts that may be packed concurrently
)

func (p *Page) packFull() {
	if len(p.hops)+len(p.events) >= partEvents {
		p.packPart()
	}
}

// packPart packs everything that was added since the previous part. It does so
// in the background, so that the caller can keep adding.
func (p *Page) packPart() {
	if len(p.messages)+len(p.hops)+len(p.events) == 0 {
		return
	}
	if n := len(p.parts) - packedAside; n >= 0 {
		early := <-p.parts[n]
		p.parts[n] <- early
	}

	k := &packer{
		messages: p.messages,
		hops:     p.hops,
		events:   p.events,
		lanes:    make([]int, 0, 2*len(p.hops)+len(p.events)),
	}
	for i := range k.hops {
		k.lanes = append(k.lanes, p.lane(k.hops[i].From), p.lane(k.hops[i].To))
	}
	for i := range k.events {
		k.lanes = append(k.lanes, p.lane(k.events[i].Lane))
	}

	p.packed += len(k.hops) + len(k.events)
	p.messages = make([]Message, 0, len(p.messages))
	p.hops = make([]Hop, 0, len(p.hops))
	p.events = make([]Event, 0, len(p.events))

	done := make(chan part, 1)
	p.parts = append(p.parts, done)
	go func() { done <- k.pack() }()
}

// step returns a sort key that orders simultaneous hops along a message's path:
// over the network to stdin, from actor to actor, and then to stdout.
func (h *Hop) step() int {
	switch {
	case h.From.Actor == actorsLast[0]:
		return 4
	case h.To.Actor == actorsLast[0]:
		return 3
	case h.From.Actor == actorsFirst[0]:
		return 1
	case h.From.Node != h.To.Node:
		return 0
	}
	return 2
}

func compressed(content any) ([]byte, error) {
	var buffer bytes.Buffer
	zip, err := gzip.NewWriterLevel(&buffer, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	err = json.MarshalWrite(zip, content, json.Deterministic(true), jsontext.AllowInvalidUTF8(true))
	err = errors.Join(err, zip.Close())
	return buffer.Bytes(), err
}

func us(d time.Duration) int64 { return int64(d / time.Microsecond) }

// lane returns the number of a lane, assigning one if the lane is new.
func (p *Page) lane(l Lane) int {
	i, known := p.lanes[l]
	if !known {
		if p.lanes == nil {
			p.lanes = make(map[Lane]int)
		}
		i = len(p.order)
		p.lanes[l] = i
		p.order = append(p.order, l)
	}
	return i
}

// packer holds the state for packing one part.
type packer struct {
	messages []Message
	hops     []Hop
	events   []Event
	lanes    []int // lane numbers: two for each hop, then one for each event

	out     packedPart
	strings map[string]int
	ids     map[string]int // maps a message's ID to its number
}

func (k *packer) pack() part {
	k.strings = make(map[string]int, len(k.hops))
	k.ids = make(map[string]int, len(k.hops))
	k.packMessages()

	p := part{From: math.MaxInt64, Events: len(k.hops) + len(k.events)}
	bySending := func(a, b *Hop) int { return cmp.Or(cmp.Compare(a.Sent, b.Sent), a.step()-b.step()) }
	for _, i := range sorted(k.hops, bySending) {
		h := &k.hops[i]
		k.packHop(h, k.lanes[2*i], k.lanes[2*i+1])
		p.From = min(p.From, us(h.Sent))
		p.To = max(p.To, us(h.Sent), us(h.Got))
	}
	for _, i := range sorted(k.events, func(a, b *Event) int { return cmp.Compare(a.At, b.At) }) {
		e := &k.events[i]
		k.packEvent(e, k.lanes[2*len(k.hops)+i])
		p.From = min(p.From, us(e.At))
		p.To = max(p.To, us(e.At+e.Took))
	}

	p.data, p.failed = compressed(&k.out)
	return p
}

// sorted returns the indices of all in sorted order.
func sorted[T any](all []T, compare func(a, b *T) int) []int {
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return compare(&all[i], &all[j]) })
	return order
}

// text interns a string and returns its index, or -1 if it is empty.
func (k *packer) text(s string) int {
	if s == "" {
		return -1
	}
	i, known := k.strings[s]
	if !known {
		i = len(k.out.Strings)
		k.strings[s] = i
		k.out.Strings = append(k.out.Strings, s)
	}
	return i
}

// name is like text, but substitutes "?" for an empty string so that the index
// is always valid.
func (k *packer) name(s string) int { return k.text(cmp.Or(s, "?")) }

// packMessages assigns a number to each message, including those that appear
// only as the cause of another.
func (k *packer) packMessages() {
	into := &k.out.Messages
	unknown := k.name("")
	for _, m := range k.messages {
		i := k.message(m.ID)
		if i < 0 {
			continue // In an untraced run the message has no ID, so nothing can refer to it.
		}

		if into.Type[i] == unknown && m.Type != "" {
			into.Type[i] = k.text(m.Type)
		}
		if into.Body[i] < 0 {
			into.Body[i] = k.text(m.Body)
		}
		if into.Cause[i] < 0 && m.Cause != "" && m.Cause != m.ID {
			cause := k.message(m.Cause)
			into.Cause[i] = cause
		}
	}
}

// message returns the number of the message with the given ID, assigning one if
// it is new. It returns -1 if id is empty.
func (k *packer) message(id string) int {
	if id == "" {
		return -1
	}
	i, known := k.ids[id]
	if !known {
		into := &k.out.Messages
		i = len(into.ID)
		k.ids[id] = i
		into.ID = append(into.ID, len(k.out.Strings)) // IDs are unique, so interning them would not help.
		k.out.Strings = append(k.out.Strings, id)
		into.Type = append(into.Type, k.name(""))
		into.Body = append(into.Body, -1)
		into.Cause = append(into.Cause, -1)
	}
	return i
}

func (k *packer) packHop(h *Hop, from, to int) {
	got := us(h.Got)
	if h.Lost {
		got = -1
	}

	message := k.message(cmp.Or(h.Message, "?"))
	if types := k.out.Messages.Type; h.Type != "" && k.out.Strings[types[message]] == "?" {
		types[message] = k.text(h.Type)
	}

	into := &k.out.Hops
	into.Message = append(into.Message, message)
	into.From = append(into.From, from)
	into.To = append(into.To, to)
	into.Sent = append(into.Sent, us(h.Sent))
	into.Got = append(into.Got, got)
	into.Why = append(into.Why, k.text(h.Why))
}

func (k *packer) packEvent(e *Event, lane int) {
	into := &k.out.Events
	into.At = append(into.At, us(e.At))
	into.Took = append(into.Took, us(e.Took))
	into.Lane = append(into.Lane, lane)
	into.Kind = append(into.Kind, k.name(e.Kind))
	into.Message = append(into.Message, k.message(e.Message))
	into.Depth = append(into.Depth, e.Depth)
	into.Text = append(into.Text, k.text(e.Text))
}

// These lists name the lanes that are drawn first and last, so that the sources
// of messages are at the top.
var (
	nodesFirst  = []string{Clients}
	nodesLast   = []string{"lin-kv", "seq-kv", "lww-kv", "lin-tso"}
	actorsFirst = []string{"stdin"}
	actorsLast  = []string{"stdout"}
)

// Clients is the name of the node whose lanes are the clients.
const Clients = "clients"

// isNode reports whether name is a node, rather than the clients or a service.
func isNode(name string) bool { return name != Clients && !slices.Contains(nodesLast, name) }

// overview returns the data that the page shows initially.
func (p *Page) overview(parts []part) overview {
	out := overview{
		Title:    p.Title,
		Verdict:  p.Verdict,
		Warnings: p.warnings,
		End:      max(1, us(p.End)),
		Lanes:    make([]int, len(p.order)),
		Traffic:  p.traffic.packed(),
		Charts:   p.charts,
		Logs:     p.logs,
	}
	for _, each := range parts {
		out.Parts = append(out.Parts, each.partInfo)
	}

	actors := make(map[string][]string)
	for _, l := range p.order {
		actors[l.Node] = append(actors[l.Node], l.Actor)
	}
	position := 0
	nodes := make(map[string]int)
	for _, name := range slices.SortedFunc(maps.Keys(actors), byName(nodesFirst, nodesLast)) {
		nodes[name] = len(out.Nodes)
		slices.SortFunc(actors[name], byName(actorsFirst, actorsLast))
		out.Nodes = append(out.Nodes, packedNode{name, actors[name]})
		for _, actor := range actors[name] {
			out.Lanes[p.lanes[Lane{name, actor}]] = position
			position++
		}
	}

	for _, s := range p.shades {
		shade := packedShade{Kind: s.Kind, From: us(s.From), To: us(s.To), Label: s.Label}
		for _, name := range s.Nodes {
			if i, shown := nodes[name]; shown {
				shade.Nodes = append(shade.Nodes, i)
			}
		}
		if len(shade.Nodes) > 0 || len(s.Nodes) == 0 {
			out.Shades = append(out.Shades, shade)
		}
	}

	all := 0
	for name := range nodes {
		if isNode(name) {
			all++
		}
	}
	out.Values = p.values.packed(all, p.Verdict.Values)
	return out
}
