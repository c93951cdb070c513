package timeline

import (
	"bytes"
	"cmp"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/testbench/cluster/sockets"
	"eddy/trace"
)

// Transfer is a message between nodes that contained a value, and whether it arrived.
type Transfer struct {
	Name      string // as its sender's record has it, if that was traced
	Src, Dest string
	Sent      time.Duration
	Received  time.Duration // of one that was delivered
	Delivered bool
	LostAt    time.Duration
	Lost      string // why it was lost; empty if it was not
	Number    int64  // of the value on its link, by its sender's record; else 0
	As        string // the value in the message, if its type was changed: "7" for 7

	index int    // of the value in the message's list
	actor string // that sent it
	cause string // the message that this actor handled then
	field fieldKind
}

// fieldKind says where in a message a value was found.
type fieldKind uint8

const (
	usualField fieldKind = iota // a field in which the workload's values are expected
	otherList                   // a list in another field
	otherField                  // another field, in which an equal number may also be a counter
)

// Arrival is the first time that a node had a value.
type Arrival struct {
	Node  string
	At    time.Duration
	Cause string // the message that brought it
	Clock uint64
}

// ValueTrace is everything that a run's files tell about one value.
type ValueTrace struct {
	Value     string
	Requests  []Arrival // of clients that brought it, by the node that received them
	Learned   []Arrival
	Transfers []Transfer
	Nodes     []string // of the run, in order

	key        string                     // a write's key as JSON; a message counts only if it has both key and value
	unreceived []Arrival                  // requests of clients that no node has received, by their receiver and the time of their sending
	mentions   []Transfer                 // messages between nodes that have the value only in an [otherField]
	replies    []Arrival                  // to clients that contained the value
	links      map[string]map[string]bool // by sender and receiver
	starts     map[string][]time.Duration // start times of the incarnations, by node
	hasStates  bool                       // nodes recorded what they learned
	unlearned  bool                       // every node that received the value was traced, but none recorded that it learned it
	handled    map[string]bool            // the messages with the value for which the trace shows an actor's handler
	fields     []string                   // message fields that contain values; empty if they are not known
	anyField   bool                       // the value is looked for in any field: a program names them as it likes
	changed    string                     // the value with another type, which is looked for too
	open       map[string]bool            // requests with the value that have no reply, by client and msg_id
}

// TraceValue reads what there is about a value.
func TraceValue(r *trace.Run, value string) (*ValueTrace, error) { return TraceWrite(r, "", value) }

// TraceWrite reads what there is about a write of a value to a key, both as JSON. Without a key it is [TraceValue].
func TraceWrite(r *trace.Run, key, value string) (*ValueTrace, error) {
	v := &ValueTrace{Value: value, key: key, fields: r.Values, open: make(map[string]bool), handled: make(map[string]bool),
		links: make(map[string]map[string]bool), starts: make(map[string][]time.Duration)}
	if err := v.readJournal(r); err != nil {
		return nil, err
	}
	if err := v.readRecords(r); err != nil {
		return nil, err
	}
	v.sortOutOtherFields()
	if !v.hasStates && len(v.Transfers) == 0 && key == "" && (len(v.Requests) > 0 || len(v.unreceived) == 0) {
		if err := v.searchAnyField(r, ""); err != nil {
			return nil, err
		}
		if changed := withOtherType(value); len(v.Transfers) == 0 && changed != "" {
			if err := v.searchAnyField(r, changed); err != nil {
				return nil, err
			}
		}
	}
	sortArrivals(v.Requests)
	sortArrivals(v.Learned)
	slices.SortFunc(v.Nodes, trace.CompareNames)
	v.Nodes = slices.Compact(v.Nodes)
	if !v.hasStates {
		v.Learned = v.inferLearned(func(Arrival) bool { return true })
		return v, nil
	}
	return v, v.completeLearned(r)
}

// sortOutOtherFields keeps the transfers in other lists only if they add to those in the usual fields. Nodes that log
// what they learn use no other fields. A list may also hold counters, so it does not prove that its receiver had the
// value unless a reply of that node confirms it.
func (v *ValueTrace) sortOutOtherFields() {
	lists := !v.hasStates && slices.ContainsFunc(v.Transfers, func(t Transfer) bool { return t.field == usualField })
	v.Transfers = slices.DeleteFunc(v.Transfers, func(t Transfer) bool {
		if t.field == otherList && t.Delivered && !slices.ContainsFunc(v.replies, func(a Arrival) bool { return a.Node == t.Dest }) {
			t.field = otherField
		}
		if lists && t.field == otherField {
			v.mentions = append(v.mentions, t)
		}
		return t.field == otherField || t.field == otherList && !lists
	})
}

// findInOtherFields looks for the value in all fields of a message but the protocol's.
func (v *ValueTrace) findInOtherFields(body []byte) (kind fieldKind, found bool) {
	if _, found = findAnywhere(body, []byte(v.Value)); !found {
		return usualField, false
	}
	for field := jsontext.In(body); field.Next(); {
		if _, within := findWithin(field.Value, []byte(v.Value), false); within && field.Value[0] == '[' {
			return otherList, true
		}
	}
	return otherField, true
}

func sortArrivals(all []Arrival) {
	slices.SortStableFunc(all, func(a, b Arrival) int { return cmp.Compare(a.At, b.At) })
}

// searchAnyField reads the journal again and looks for the value, and for changed unless it is empty, in all fields.
func (v *ValueTrace) searchAnyField(r *trace.Run, changed string) error {
	v.anyField, v.changed, v.Nodes, v.Requests, v.unreceived, v.replies = true, changed, nil, nil, nil, nil
	clear(v.starts)
	return v.readJournal(r)
}

// withOtherType is a number as a string, or a string that holds a number as that number; empty for anything else.
func withOtherType(value string) string {
	if text, quoted := jsontext.Text([]byte(value)); quoted {
		if isNumber(text) {
			return text
		}
		return ""
	}
	if isNumber(value) {
		return quote(value)
	}
	return ""
}

func isNumber(text string) bool {
	return text != "" && strings.Trim(text, "-0123456789") == ""
}

// readJournal takes the transfers from the network's journal.
func (v *ValueTrace) readJournal(r *trace.Run) error {
	transfers := make(map[int64]int) // by the network's number
	requests := make(map[int64]Arrival)
	inits := make(map[int64]bool)
	seen := make(map[string]bool)
	holders := make(map[string]bool) // nodes that have received the value
	return r.EachMessage(func(m *trace.Message) error {
		switch m.Kind {
		case trace.MessageSent:
			if wire.IsNode(m.Src) && !seen[m.Src] {
				seen[m.Src] = true
				v.Nodes = append(v.Nodes, m.Src)
			}
			if isClient := wire.IsClient(m.Dest); isClient || wire.IsService(m.Dest) {
				if isClient && wire.IsNode(m.Src) {
					v.addReply(m)
				}
				return nil
			}
			kind, _ := jsontext.Text(jsontext.Field(m.Body, "type"))
			if sockets.IsPacket(kind) {
				return nil // only its size is recorded, not what it brought
			}
			if kind == "init" {
				inits[m.ID] = true
			}
			if wire.IsNode(m.Src) {
				v.addLink(m.Src, m.Dest)
			}
			index, as, found := v.findIn(m, inits[m.ID])
			field := usualField
			if !found && holders[m.Src] && v.key == "" {
				field, found = v.findInOtherFields(m.Body)
			}
			switch {
			case !found:
			case wire.IsClient(m.Src):
				v.open[m.Src+"/"+string(jsontext.Field(m.Body, "msg_id"))] = true
				requests[m.ID] = Arrival{Node: m.Dest, At: m.At, Cause: m.Name()}
				v.unreceived = append(v.unreceived, requests[m.ID])
			default:
				transfers[m.ID] = len(v.Transfers)
				t := newTransfer(m, index)
				t.As, t.field = as, field
				v.Transfers = append(v.Transfers, t)
			}
		case trace.MessageReceived:
			if i, known := transfers[m.ID]; known {
				v.Transfers[i].Received, v.Transfers[i].Delivered = m.At, true
				holders[m.Dest] = holders[m.Dest] || v.Transfers[i].field != otherField
			}
			if inits[m.ID] {
				v.starts[m.Dest] = append(v.starts[m.Dest], m.At)
			}
			if request, known := requests[m.ID]; known {
				v.unreceived = slices.DeleteFunc(v.unreceived, func(a Arrival) bool { return a == request })
				request.At, holders[m.Dest] = m.At, true
				v.Requests = append(v.Requests, request)
			}
		case trace.MessageLost:
			if i, known := transfers[m.ID]; known {
				v.Transfers[i].LostAt, v.Transfers[i].Lost = m.At, m.Why
			}
		}
		return nil
	})
}

func (v *ValueTrace) addReply(m *trace.Message) {
	if len(v.open) > 0 {
		delete(v.open, m.Dest+"/"+string(jsontext.Field(m.Body, "in_reply_to")))
	}
	_, found := findAnywhere(m.Body, []byte(v.Value))
	if found && v.key != "" {
		_, found = v.find(m.Body)
	}
	if found {
		v.replies = append(v.replies, Arrival{Node: m.Src, At: m.At, Cause: m.Name()})
	}
}

// findIn looks for the value in a message to a node. as is the value with another type, if the message has it so.
func (v *ValueTrace) findIn(m *trace.Message, isInit bool) (index int, as string, found bool) {
	if index, found = v.find(m.Body); found {
		return index, "", true
	}
	if v.anyField && !isInit {
		if index, found = findAnywhere(m.Body, []byte(v.Value)); found {
			return index, "", true
		}
	}
	if v.changed != "" && !wire.IsClient(m.Src) {
		index, found = findAnywhere(m.Body, []byte(v.changed))
		as = v.changed
	}
	return index, as, found
}

// find looks for the value in the fields that have values, and tells its index in a list.
func (v *ValueTrace) find(body []byte) (index int, found bool) {
	switch {
	case v.key != "":
		return 0, bytes.Contains(body, []byte(v.Value)) && hasWrite(body, []byte(v.key), []byte(v.Value))
	case len(v.fields) == 0:
		return findAnywhere(body, []byte(v.Value))
	}
	return findInFields(body, []byte(v.Value), v.fields)
}

func newTransfer(m *trace.Message, index int) Transfer {
	t := Transfer{Src: m.Src, Dest: m.Dest, Sent: m.At, index: index}
	if m.Named() {
		t.Name = m.Name()
	}
	return t
}

// setNumber takes the number that the value has on its link from the sender's record.
func (t *Transfer) setNumber(e *trace.Record) {
	if t.Number = e.Last; e.First != 0 {
		t.Number = e.First + int64(t.index)
	}
}

func (v *ValueTrace) addLink(src, dest string) {
	to := v.links[src]
	if to == nil {
		to = make(map[string]bool)
		v.links[src] = to
	}
	to[dest] = true
}

// readRecords takes from the nodes' logs when each learned the value and, without a journal, the transfers.
func (v *ValueTrace) readRecords(r *trace.Run) error {
	seen := make(map[string]bool)
	transfers := make(map[string]int) // by name
	for i, t := range v.Transfers {
		if _, known := transfers[t.Name]; !known && t.Name != "" {
			transfers[t.Name] = i
		}
	}
	requests := make(map[string]bool)
	for _, a := range v.Requests {
		requests[a.Cause] = true
	}
	_, err := r.Records(func(e *trace.Record) error {
		if !seen[e.Node] {
			seen[e.Node] = true
			v.Nodes = append(v.Nodes, e.Node)
		}
		switch {
		case r.Untraced():
		case e.Kind == trace.State:
			learned, ok := e.Learned()
			v.hasStates = v.hasStates || ok && v.key == ""
			if v.hasStates && learned == v.Value {
				v.Learned = append(v.Learned, Arrival{e.Node, e.At, string(e.Cause), e.Clock})
			}
		case r.Messages == "" && e.Actor == trace.Stdin && e.Type == "init":
			v.starts[e.Node] = append(v.starts[e.Node], e.At)
		case e.Kind == trace.Spawn:
			if peer := linkPeer(e.Actor); peer != "" {
				v.addLink(e.Node, peer)
			}
		case r.Messages == "" && e.Crossing():
			if v.addCrossing(e, transfers); len(v.Requests) > 0 {
				requests[v.Requests[len(v.Requests)-1].Cause] = true
			}
		}
		if _, known := transfers[string(e.ID)]; (known || requests[string(e.ID)]) && !e.Crossing() {
			v.handled[string(e.ID)] = true
		}
		if i, known := transfers[string(e.ID)]; known && e.Actor == trace.Stdout {
			v.Transfers[i].setNumber(e)
			v.Transfers[i].actor, v.Transfers[i].cause = e.From, string(e.Cause)
		}
		return nil
	})
	return err
}

// addCrossing takes a message that a node recorded at its edge.
func (v *ValueTrace) addCrossing(e *trace.Record, transfers map[string]int) {
	src, dest := e.Node, e.Dest
	if e.Actor == trace.Stdin {
		src, dest = e.Src, e.Node
	} else if wire.IsNode(dest) {
		v.addLink(src, dest)
	}
	index, found := v.find(e.BodyText())
	switch {
	case !found, wire.IsService(src), wire.IsService(dest), wire.IsClient(dest):
		return
	case wire.IsClient(src):
		v.Requests = append(v.Requests, Arrival{e.Node, e.At, string(e.ID), e.Clock})
		return
	}
	i, known := transfers[string(e.ID)]
	if !known {
		i = len(v.Transfers)
		transfers[string(e.ID)] = i
		v.Transfers = append(v.Transfers, Transfer{Name: string(e.ID), Src: src, Dest: dest, Sent: e.At, index: index})
	}
	if e.Actor == trace.Stdin {
		v.Transfers[i].Received, v.Transfers[i].Delivered = e.At, true
	} else {
		v.Transfers[i].Sent = e.At
	}
}

// linkPeer is the node that an actor is the link to: what follows link/ in its path.
func linkPeer(path string) string {
	_, peer, _ := strings.Cut(path, "link/")
	if strings.Contains(peer, "/") {
		return ""
	}
	return peer
}

// inferLearned stands in for records of state: a node has learned the value when it received or sent a message with it.
// Of the messages that nodes received, it uses those for which counts returns true.
func (v *ValueTrace) inferLearned(counts func(received Arrival) bool) []Arrival {
	all := slices.Clone(v.Requests)
	for _, t := range v.Transfers {
		if t.Delivered && t.As == "" {
			all = append(all, Arrival{Node: t.Dest, At: t.Received, Cause: t.Name})
		}
	}
	all = slices.DeleteFunc(all, func(a Arrival) bool { return !counts(a) })
	all = append(all, v.replies...)
	sortArrivals(all)
	return all
}

// completeLearned adds the evidence of the network's messages for the nodes without a record of the value, so that a
// trace never gives a poorer answer than no trace. A missing record means that a node did not learn the value only if
// the trace shows how the node handled it. A trace that is sampled, or has lost records, does not show that.
func (v *ValueTrace) completeLearned(r *trace.Run) error {
	recorded := make(map[string]bool)
	for _, a := range v.Learned {
		recorded[a.Node] = true
	}
	if len(recorded) == len(v.Nodes) {
		return nil
	}
	logs, err := r.Incomplete()
	uncovered := func(a Arrival) bool {
		return !v.handled[a.Cause] || slices.ContainsFunc(logs, func(log string) bool {
			return strings.HasPrefix(filepath.Base(log), a.Node+".")
		})
	}
	inferred := slices.DeleteFunc(v.inferLearned(uncovered), func(a Arrival) bool { return recorded[a.Node] })
	v.Learned = append(v.Learned, inferred...)
	sortArrivals(v.Learned)
	if v.unlearned = len(v.Learned) == 0; v.unlearned { // The explanations begin where the value was received.
		v.Learned = v.inferLearned(func(Arrival) bool { return true })
		v.unlearned = len(v.Learned) > 0
	}
	return err
}

// LearnedBy tells when a node first learned the value.
func (v *ValueTrace) LearnedBy(node string) (Arrival, bool) {
	i := slices.IndexFunc(v.Learned, func(a Arrival) bool { return a.Node == node })
	if i < 0 {
		return Arrival{}, false
	}
	return v.Learned[i], true
}

// firstDelivery returns the first message of another node that brought the value to a node, or nil.
func (v *ValueTrace) firstDelivery(node string) (first *Transfer) {
	for i := range v.Transfers {
		if t := &v.Transfers[i]; t.Dest == node && t.Delivered && (first == nil || t.Received < first.Received) {
			first = t
		}
	}
	return first
}

// awaitsReply reports whether a client's request with the value was never answered.
func (v *ValueTrace) awaitsReply() bool { return len(v.open) > 0 }

// neverShown reports whether a node received the value from a client, and no message of the node ever contained it.
func (v *ValueTrace) neverShown(node string) bool {
	of := func(a Arrival) bool { return a.Node == node }
	sent := func(t Transfer) bool { return t.Src == node }
	return slices.ContainsFunc(v.Requests, of) && !slices.ContainsFunc(v.replies, of) && !slices.ContainsFunc(v.Transfers, sent)
}

// has reports whether a node has the value at the end: it learned it in its last incarnation.
func (v *ValueTrace) has(node string) bool {
	start := time.Duration(math.MinInt64)
	if all := v.starts[node]; len(all) > 0 {
		start = all[len(all)-1]
	}
	return !v.unlearned && slices.ContainsFunc(v.Learned, func(a Arrival) bool { return a.Node == node && a.At >= start })
}

// isEmpty reports whether the run's files say nothing about the value.
func (v *ValueTrace) isEmpty() bool {
	return len(v.Learned)+len(v.Transfers)+len(v.Requests)+len(v.unreceived) == 0
}

// Only reports whether a node had the value, and no other node ever did.
func (v *ValueTrace) Only(node string) bool {
	return len(v.Learned) > 0 && !slices.ContainsFunc(v.Learned, func(a Arrival) bool { return a.Node != node })
}

// Without are the nodes that do not have the value at the end.
func (v *ValueTrace) Without() []string {
	return slices.DeleteFunc(slices.Clone(v.Nodes), v.has)
}
