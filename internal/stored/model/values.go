package model

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// arrivalsMax limits the arrivals that are kept. Values beyond its share for each node are only counted.
const arrivalsMax = 8 << 20

// arrivals collects the records in which nodes learn values.
type arrivals struct {
	limit    int    // the number of values to keep
	only     string // see [Run.FollowOnly]
	indirect []indirect
	items    []Item
	numbers  map[string]int // the index of each value in items, or -1 if it is omitted
	nodes    []string       // the nodes that the arrivals refer to, in the order in which they appeared
	indices  map[string]int32
	learns   map[string]bool // the nodes that have recorded a value themselves
}

// indirect is an arrival whose cause is a message between actors, so that its sender is not known yet.
type indirect struct {
	item, arrival int
	cause         string
}

func newArrivals(nodes int, only string) arrivals {
	return arrivals{
		limit:   arrivalsMax / max(nodes, 1),
		only:    only,
		numbers: make(map[string]int),
		indices: make(map[string]int32),
		learns:  make(map[string]bool),
	}
}

func (a *arrivals) indexOf(node string) int32 {
	i, known := a.indices[node]
	if !known {
		i = int32(len(a.nodes))
		a.indices[node] = i
		a.nodes = append(a.nodes, node)
	}
	return i
}

// item returns the item for a value, or nil if it is not followed.
func (a *arrivals) item(value string) *Item {
	if a.only != "" && value != a.only {
		return nil
	}

	i, known := a.numbers[value]
	if !known {
		i = -1
		if len(a.items) < a.limit {
			i = len(a.items)
			a.items = append(a.items, Item{Value: value})
		}
		a.numbers[value] = i
	}
	if i < 0 {
		return nil
	}
	return &a.items[i]
}

func (a *arrivals) add(e *trace.Record) {
	value, learned := e.Learned()
	if !learned {
		return
	}
	if e.Actor != trace.Stdin {
		a.learns[e.Node] = true
	}

	item := a.item(value)
	if item == nil {
		return
	}

	arrival := Arrival{At: e.At, Node: a.indexOf(e.Node), From: -1}
	if sender := senderOf(e.Cause); sender == e.Node {
		a.indirect = append(a.indirect, indirect{a.numbers[value], len(item.Arrivals), string(e.Cause)})
	} else if wire.IsNode(sender) {
		arrival.From = a.indexOf(sender)
	}
	item.Arrivals = append(item.Arrivals, arrival)
}

// resolve finds the senders of the indirect arrivals.
func (a *arrivals) resolve(causes *Causes) {
	for _, i := range a.indirect {
		arrival := &a.items[i.item].Arrivals[i.arrival]
		origin := causes.Origin([]byte(i.cause))
		if sender := senderOf([]byte(origin)); wire.IsNode(sender) && sender != a.nodes[arrival.Node] {
			arrival.From = a.indexOf(sender)
		}
	}
	a.indirect = nil
}

// senderOf extracts the sender's name from a message ID, without its incarnation tag.
func senderOf(id []byte) string {
	if at := bytes.LastIndexAny(id, "/:"); at >= 0 {
		id = id[:at]
	}
	node, _, _ := bytes.Cut(id, []byte{'.'})
	return string(node)
}

// FollowOnly returns a model of the same run whose [Run.Values] are limited to one value, which saves the work for all
// others. The two models read the history and the journal only once.
func (m *Run) FollowOnly(value string) *Run { return &Run{shared: m.shared, only: value} }

// Values returns the values that clients have added to a set, and when each node got them. It has no items for other
// workloads, unless their nodes record what they learn.
func (m *Run) Values() (*Items, error) {
	if m.values != nil {
		return m.values, nil
	}

	f, err := m.readFacts()
	if err != nil {
		return nil, err
	}
	if len(f.learned.items) == 0 && len(m.Files().Values) == 0 {
		m.values = new(Items)
		return m.values, nil
	}

	found, complete, err := m.findArrivals()
	if err != nil {
		return nil, err
	}
	if _, err := m.Requests(); err != nil {
		return nil, err
	}
	doubts, err := m.Files().Doubts()
	if err != nil {
		return nil, err
	}
	m.values = m.settleValues(found, complete, doubts)
	return m.values, nil
}

// settleValues turns arrivals into items, and decides which nodes have each of them in the end. If complete is false, a
// missing arrival proves nothing. The requests must have their outcomes.
func (m *Run) settleValues(found *arrivals, complete bool, doubts *exits.Doubts) *Items {
	// A client may have added a value that no node has recorded. If an item has arrivals, they replace this time.
	adds := m.journal.clients.adds
	for _, value := range slices.Sorted(maps.Keys(adds)) {
		if item := found.item(value); item != nil {
			item.Born = adds[value].Sent
			if item.Born == Forever { // Only the history has this request.
				item.Born = adds[value].Began
			}
		}
	}

	s := m.newValues(found)
	reads := m.lastReads(s, found.numbers)
	s.settle(func(item *Item, node int32, got bool) bool {
		if read := &reads[node]; read.has != nil {
			if returned := read.has[found.numbers[item.Value]]; returned || read.final {
				return returned
			}
		}
		add := adds[item.Value]
		if add != nil && add.Outcome == Failed && !s.forgets[node] && len(item.Arrivals) == 1 {
			return false // The node has only received the request, and has rejected it.
		}
		if !got && !complete {
			item.Assumed = append(item.Assumed, node)
		}
		return got || !complete
	})

	isUnfinished := m.IsUnfinished()
	for i := range s.All {
		item := &s.All[i]
		add := adds[item.Value]
		item.Void = len(item.Missing) == len(s.Nodes) && add != nil && add.Outcome != OK

		for _, node := range item.Missing {
			doubt, isInDoubt := doubts.Of(s.Nodes[node], item.Value)
			switch {
			case reads[node].final:
			case isInDoubt:
				item.Void = item.Void && doubt.Exit != nil // A node that is only silent may still have the value.
				item.setUnsure(node, InDoubt)
			case isUnfinished && !s.downInTheEnd(node):
				item.setUnsure(node, Pending)
			}
		}
	}
	return s
}

func (item *Item) setUnsure(node int32, absence Absence) {
	if item.Unsure == nil {
		item.Unsure = make(map[int32]Absence)
	}
	item.Unsure[node] = absence
}

// findArrivals returns the arrivals that the nodes have recorded, and those that messages show for the other nodes.
// Incomplete records or messages are not used, and complete is false if that leaves neither.
func (m *Run) findArrivals() (found *arrivals, complete bool, err error) {
	partial, err := m.Partial()
	if err != nil {
		return nil, false, err
	}
	nodes := m.nodes()
	hasMessages := m.Files().Messages != "" && len(m.Files().Values) > 0 && m.Files().Sampled == 0

	found = &m.facts.learned
	hasNoSource := m.Files().Untraced() && !hasMessages
	if partial != "" || hasNoSource {
		found = new(newArrivals(len(nodes), m.only))
	}
	if !hasMessages || m.Files().Untraced() || len(found.learns) == len(nodes) {
		return found, hasMessages || len(found.learns) > 0, nil
	}

	return found, true, m.Files().LearnedByMessages(nil, func(e *trace.Record) error {
		if !found.learns[e.Node] {
			found.add(e)
		}
		return nil
	})
}

// nodes returns the nodes that have records or messages, in natural order.
func (m *Run) nodes() []string {
	all := maps.Clone(m.readJournal().nodes)
	maps.Copy(all, m.facts.nodes)
	return slices.SortedFunc(maps.Keys(all), trace.CompareNames)
}

// stopSlack is how long after a kill a node may still have handled a message, as far as the times can tell.
const stopSlack = 10 * time.Millisecond

// newValues turns arrivals into items, whose missing nodes have not been found yet.
func (m *Run) newValues(found *arrivals) *Items {
	s := &Items{
		Nodes:   m.nodes(),
		All:     found.items,
		Omitted: len(found.numbers) - len(found.items),
		durable: m.facts.durable,
	}

	stops := m.Stops()
	for _, node := range s.Nodes {
		starts := m.journal.starts[node]
		if starts == nil || m.Files().Sampled > 0 {
			starts = m.facts.starts[node]
		}
		s.Outages = append(s.Outages, Outages(starts, stops[node]))
		// A message may bring a value that the node still has, but a node records only what is new to it.
		s.forgets = append(s.forgets, found.learns[node])
	}

	s.renumber(found.nodes)
	s.dropUnhandled(m.Faults())
	return s
}

// renumber converts the nodes of all arrivals from indices in names to indices in s.Nodes.
func (s *Items) renumber(names []string) {
	indices := make([]int32, len(names))
	for i, name := range names {
		indices[i] = int32(slices.Index(s.Nodes, name))
	}

	for i := range s.All {
		for k := range s.All[i].Arrivals {
			a := &s.All[i].Arrivals[k]
			a.Node = indices[a.Node]
			if a.From >= 0 {
				a.From = indices[a.From]
			}
		}
	}
}

// dropUnhandled removes the arrivals that were inferred from messages which their node cannot have handled. The network
// also delivers messages to a node that is being killed, or that stays paused.
func (s *Items) dropUnhandled(all faults.List) {
	neverResumed := all.Where(func(f *faults.Fault) bool { return f.Kind == faults.Pause && f.Until == Forever })
	isUnhandled := func(a Arrival) bool {
		if s.forgets[a.Node] { // The node has recorded its arrivals itself.
			return false
		}
		isDown := func(o Outage) bool { return o.Down+stopSlack < a.At && a.At < o.Up }
		isPaused := func(f faults.Fault) bool { return f.From < a.At && f.Touches(s.Nodes[a.Node]) }
		return slices.ContainsFunc(s.Outages[a.Node], isDown) || slices.ContainsFunc(neverResumed, isPaused)
	}

	for i := range s.All {
		s.All[i].Arrivals = slices.DeleteFunc(s.All[i].Arrivals, isUnhandled)
	}
}

// read is the result of a read of the set.
type read struct {
	final bool
	has   []bool // indexed by the number of a value; nil if there was no read
}

// lastReads returns, for each node, the successful read that began last, unless the node has restarted since.
func (m *Run) lastReads(s *Items, numbers map[string]int) []read {
	last := make(map[string]*Operation)
	for i := range m.Operations() {
		if op := &m.operations[i]; op.Invocation.F == "read" && op.Outcome == OK {
			last[op.Node] = op
		}
	}

	reads := make([]read, len(s.Nodes))
	for i, node := range s.Nodes {
		op := last[node]
		if op == nil || op.Ended < s.lastStart(int32(i)) {
			continue
		}

		has := make([]bool, len(s.All))
		var canonical []byte
		isList := jsontext.Elements(op.Completion.Whole(), func(element []byte) bool {
			number, known := numbers[string(element)]
			if !known { // The node may write 7 as 7.0.
				canonical = jsontext.AppendCanonical(canonical[:0], element)
				number, known = numbers[string(canonical)]
			}
			if known && number >= 0 {
				has[number] = true
			}
			return true
		})
		if isList || op.Completion.Whole() == nil { // An empty set may be null.
			reads[i] = read{op.Final, has}
		}
	}
	return reads
}
