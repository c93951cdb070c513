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
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/sockets"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/carriers"
	"eddy/internal/workloadkit/exits"
	"eddy/trace"
	"eddy/workload"
)

// Transfer describes a message between nodes that contained a value, and
// whether it arrived.
type Transfer struct {
	Name      string // the message's name in the sender's trace, if it was traced
	Src, Dest string
	Written   time.Duration // when the node sent it, according to its trace; equal to Sent if it has none
	Sent      time.Duration // when the network read it from the node
	Received  time.Duration // valid only if Delivered is true
	Delivered bool
	LostAt    time.Duration
	Lost      string // why it was lost; empty if it was not
	Number    int64  // the value's sequence number on the link; 0 if the sender recorded none
	As        string // the value as it appears in the message, if its type changed, such as "7" for 7

	index int    // position of the value in the message's list
	actor string // the actor that sent the message, or that made the call
	cause string // the message that the sender was handling at the time
	field carriers.Kind
	write string // for a write, the result of [namedWrite]
}

// Arrival records when a value reached a node.
type Arrival struct {
	Node  string
	At    time.Duration
	Cause string // the message that delivered it
	Clock uint64
}

// ValueTrace holds everything that a run's files record about one value.
type ValueTrace struct {
	Value     string
	Requests  []Arrival // client requests that contained the value, as received by nodes
	Learned   []Arrival
	Transfers []Transfer
	Nodes     []string // all nodes of the run, sorted

	model      *model.Run
	causes     *model.Causes
	lastRecord time.Duration  // the time of the last record of a message with the value
	logged     bool           // whether a log line names its cause
	rule       *carriers.Rule // nil if the workload does not say which fields hold values
	key        string         // for a write, its key as JSON; a message must contain both key and value
	unreceived []Arrival      // client requests that never arrived, with their destination and send time
	afterExit  []Arrival      // deliveries of the value to nodes that had exited
	doubts     *exits.Doubts
	mentions   []Transfer                 // messages between nodes with an equal value that they probably do not carry
	replies    []Arrival                  // replies to clients that contained the value
	links      map[string]map[string]bool // links in use, keyed by sender and receiver
	starts     map[string][]time.Duration // start times of the incarnations, by node
	hasStates  bool                       // whether the nodes recorded what they learned
	unlearned  bool                       // whether all nodes that received the value were traced, but none learned it
	handled    map[string]bool            // messages with the value that the trace shows an actor handling
	changed    string                     // the value converted to another type, which is also searched for
	open       map[string]bool            // unanswered requests with the value, keyed by client and msg_id

	// omissions is the result of [model.Run.Omissions] if neither the messages nor the nodes' facts show all arrivals
	// of the value. Otherwise it is empty.
	omissions string

	errorReplies []errorReply // the first errors with which nodes replied to client requests with the value
}

// TraceValue collects everything that a run's files record about a value.
func TraceValue(m *model.Run, value string) (*ValueTrace, error) { return TraceWrite(m, "", value) }

// TraceWrite collects everything that a run's files record about a write of
// value to key, both given as JSON. If key is empty, it is equivalent to
// [TraceValue].
func TraceWrite(m *model.Run, key, value string) (v *ValueTrace, err error) {
	m = m.FollowOnly(value)
	v = &ValueTrace{
		Value:   value,
		model:   m,
		key:     key,
		open:    make(map[string]bool),
		handled: make(map[string]bool),
		links:   make(map[string]map[string]bool),
		starts:  make(map[string][]time.Duration),
	}

	if key == "" && len(m.Files().Values) > 0 {
		v.rule, err = m.Files().Carriers()
		if err != nil {
			return nil, err
		}
	}

	v.doubts, err = m.Files().Doubts()
	if err != nil {
		return nil, err
	}

	if err := v.readJournal(); err != nil {
		return nil, err
	}
	v.sortOutMentions()

	// A value that never left its node may have done so as another type, such as "7" for 7.
	if changed := withOtherType(value); len(v.Transfers) == 0 && len(v.Requests) > 0 && key == "" && changed != "" {
		v.changed = changed
		v.Requests = nil
		v.unreceived = nil
		v.afterExit = nil
		v.replies = nil
		v.errorReplies = nil
		v.mentions = nil
		clear(v.starts)
		if err := v.readJournal(); err != nil {
			return nil, err
		}
		v.sortOutMentions()
	}

	if err := v.readRecords(m.Files()); err != nil {
		return nil, err
	}

	if err := v.findOmissions(); err != nil {
		return nil, err
	}

	// If the nodes record what they learn, that is better evidence than an equal value in another field.
	if v.hasStates {
		v.mentions = nil
	}

	sortArrivals(v.Requests)
	sortArrivals(v.Learned)
	slices.SortFunc(v.Nodes, trace.CompareNames)
	v.Nodes = slices.Compact(v.Nodes)
	if !v.hasStates {
		v.Learned = v.inferLearned(func(Arrival) bool { return true })
		return v, nil
	}
	return v, v.completeLearned(m.Files())
}

// findOmissions sets v.omissions. The journal and the records must have been read.
func (v *ValueTrace) findOmissions() error {
	files := v.model.Files()
	if files.Messages != "" && files.Sampled == 0 {
		return nil
	}

	gaps, err := v.model.Gaps()
	recordsSuffice := v.hasStates || files.Messages == "" // Without a journal, the records have the messages.
	isComplete := gaps == "" && recordsSuffice
	if err != nil || isComplete {
		return err
	}
	v.omissions, err = v.model.Omissions()
	return err
}

func sortArrivals(all []Arrival) {
	slices.SortStableFunc(all, func(a, b Arrival) int { return cmp.Compare(a.At, b.At) })
}

// withOtherType converts a JSON number to a string, or a numeric string to a
// number. It returns "" for any other value.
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

// readJournal collects the requests, the replies and the transfers with the value from the network's journal.
func (v *ValueTrace) readJournal() error {
	seen := make(map[string]bool)
	since := make(map[string]time.Duration) // when each node first received the value
	return v.model.Messages(func(m *model.Message) error {
		if wire.IsNode(m.Src) && !seen[m.Src] {
			seen[m.Src] = true
			v.Nodes = append(v.Nodes, m.Src)
		}
		if wire.IsClient(m.Dest) && wire.IsNode(m.Src) {
			v.addReply(m.Message)
		}

		kind := m.Type()
		if !wire.IsNode(m.Dest) || sockets.IsPacket(kind) { // The journal records only the size of a packet.
			return nil
		}
		if kind == "init" && m.Delivered {
			v.starts[m.Dest] = append(v.starts[m.Dest], m.Ended)
		}
		if wire.IsNode(m.Src) {
			v.addLink(m.Src, m.Dest)
		}

		t, found := v.transferOf(m)
		had, hasIt := since[m.Src]
		senderHasIt := wire.IsService(m.Src) || (hasIt && had <= m.At)
		switch {
		case !found, t.field != carriers.Usual && !senderHasIt:
			return nil
		case wire.IsClient(m.Src):
			v.addRequest(m)
		case t.field == carriers.Usual,
			t.field == carriers.Listed && t.Delivered && v.rule.Confirmed(m.Dest, v.Value, m.Ended):
			v.Transfers = append(v.Transfers, t)
		default:
			v.mentions = append(v.mentions, t)
			return nil
		}

		if m.Lost == exits.Loss {
			v.afterExit = append(v.afterExit, Arrival{Node: m.Dest, At: m.Ended, Cause: m.Name()})
		}
		if had, hasIt := since[m.Dest]; m.Delivered && (!hasIt || m.Ended < had) {
			since[m.Dest] = m.Ended
		}
		return nil
	})
}

// sortOutMentions classifies the messages that have an equal value in an unusual position. No read can confirm a list
// that did not arrive, so that counts as an attempt to send the value, unless another such list arrived to no effect.
// The other messages only keep an explanation from claiming that the value was never sent again, and are ignored if it
// has not been sent at all.
func (v *ValueTrace) sortOutMentions() {
	doubtful := v.mentions
	v.mentions = nil

	ineffective := slices.ContainsFunc(doubtful, func(t Transfer) bool {
		return t.field == carriers.Listed && t.Delivered
	})
	for _, t := range doubtful {
		switch {
		case wire.IsService(t.Src):
		case t.field == carriers.Listed && !ineffective:
			v.Transfers = append(v.Transfers, t)
		default:
			v.mentions = append(v.mentions, t)
		}
	}

	if len(v.Transfers) == 0 {
		v.mentions = nil
	}
	slices.SortStableFunc(v.Transfers, func(a, b Transfer) int { return cmp.Compare(a.Sent, b.Sent) })
}

func (v *ValueTrace) addRequest(m *model.Message) {
	v.open[m.Src+"/"+string(jsontext.Field(m.Body, "msg_id"))] = true
	if m.Delivered {
		v.Requests = append(v.Requests, Arrival{Node: m.Dest, At: m.Ended, Cause: m.Name()})
	} else {
		v.unreceived = append(v.unreceived, Arrival{Node: m.Dest, At: m.At, Cause: m.Name()})
	}
}

func (v *ValueTrace) addReply(m *trace.Message) {
	if len(v.open) > 0 {
		v.closeRequest(m)
	}

	found := bytes.Contains(m.Body, []byte(","+v.Value+",")) // This saves parsing most reads, which are long.
	if !found {
		_, found = findAnywhere(m.Body, []byte(v.Value))
	}
	if found && v.key != "" {
		_, _, found = v.find(m.Body, v.Value)
	}
	if found && string(jsontext.Field(m.Body, "type")) != `"error"` { // An error's code may equal the value.
		v.replies = append(v.replies, Arrival{Node: m.Src, At: m.At, Cause: m.Name()})
	}
}

// closeRequest notes a reply to a client, if its request had the value.
func (v *ValueTrace) closeRequest(m *trace.Message) {
	request := m.Dest + "/" + string(jsontext.Field(m.Body, "in_reply_to"))
	if !v.open[request] {
		return
	}
	delete(v.open, request)

	reply := workload.ParseReply(m.Body)
	if reply.Type == "error" && len(v.errorReplies) < requestsFollowed {
		reply = workload.ParseReply(bytes.Clone(m.Body)) // The reader reuses the body.
		v.errorReplies = append(v.errorReplies, errorReply{request, m.Src, m.At, workload.ParseError(reply)})
	}
}

// transferOf looks for the value in a message to a node.
func (v *ValueTrace) transferOf(m *model.Message) (t Transfer, found bool) {
	t = Transfer{Src: m.Src, Dest: m.Dest, Written: m.At, Sent: m.At, Delivered: m.Delivered, Lost: m.Lost}
	t.field, t.index, found = v.find(m.Body, v.Value)

	isUsual := found && t.field == carriers.Usual
	if !isUsual && v.changed != "" && !wire.IsClient(m.Src) {
		t.As = v.changed
		t.field, t.index, found = v.find(m.Body, v.changed)
		found = found && t.field == carriers.Usual
	}
	if !found {
		return t, false
	}

	if v.key != "" {
		t.write = string(namedWrite(m.Body, []byte(v.key), []byte(v.Value)))
	}
	if m.Delivered {
		t.Received = m.Ended
	} else {
		t.LostAt = m.Ended
	}
	if m.Named() {
		t.Name = m.Name()
	}
	return t, true
}

// find looks for a value in a body. If it is in a list, index is its position.
func (v *ValueTrace) find(body []byte, value string) (kind carriers.Kind, index int, found bool) {
	switch {
	case v.key != "":
		return carriers.Usual, 0, bytes.Contains(body, []byte(value)) && hasWrite(body, []byte(v.key), []byte(value))
	case v.rule != nil:
		return v.rule.Find(body, value)
	}
	index, found = findAnywhere(body, []byte(value))
	return carriers.Usual, index, found
}

// setNumber sets the value's sequence number on the link from the sender's
// record.
func (t *Transfer) setNumber(e *trace.Record) {
	t.Number = e.Last
	if e.First != 0 {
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

// readRecords reads from the nodes' logs when each node learned the value. If
// the run has no journal, it also collects the transfers from the logs.
func (v *ValueTrace) readRecords(r *trace.Run) error {
	seen := make(map[string]bool)
	transfers := make(map[string]int) // index in v.Transfers, keyed by message name
	for i, t := range v.Transfers {
		if _, known := transfers[t.Name]; !known && t.Name != "" {
			transfers[t.Name] = i
		}
	}

	requests := make(map[string]bool)
	for _, a := range v.Requests {
		requests[a.Cause] = true
	}

	logLine := func(e *trace.Record) error {
		v.logged = v.logged || len(e.Cause) > 0
		return nil
	}
	record := func(e *trace.Record) error {
		if !seen[e.Node] {
			seen[e.Node] = true
			v.Nodes = append(v.Nodes, e.Node)
		}

		switch {
		case r.Inferred():
		case e.Kind == trace.State:
			v.addFact(e)
		case r.Messages == "" && e.Actor == trace.Stdin && e.Type == "init":
			v.starts[e.Node] = append(v.starts[e.Node], e.At)
		case e.Kind == trace.Spawn:
			if peer := linkPeer(e.Actor); peer != "" {
				v.addLink(e.Node, peer)
			}
		case r.Messages == "" && e.Crossing():
			v.addCrossing(e, transfers)
			if len(v.Requests) > 0 {
				requests[v.Requests[len(v.Requests)-1].Cause] = true
			}
		}

		i, isTransfer := transfers[string(e.ID)]
		if isTransfer || requests[string(e.ID)] {
			v.lastRecord = max(v.lastRecord, e.At)
			v.handled[string(e.ID)] = v.handled[string(e.ID)] || !e.Crossing()
		}
		if isTransfer && e.Actor == trace.Stdout {
			v.Transfers[i].addSenderRecord(e)
		}
		return nil
	}
	if _, err := v.model.Visit(trace.Visitor{LogLine: logLine, Record: record}); err != nil {
		return err
	}
	return v.readCauses()
}

// addFact processes the record of a state change, which may show that a node has learned the value.
func (v *ValueTrace) addFact(e *trace.Record) {
	learned, ok := e.Learned()
	if ok && v.key == "" {
		v.hasStates = true
	}
	if v.hasStates && learned == v.Value {
		v.Learned = append(v.Learned, Arrival{e.Node, e.At, string(e.Cause), e.Clock})
	}
}

// addSenderRecord completes a transfer from the record that its sender wrote.
func (t *Transfer) addSenderRecord(e *trace.Record) {
	t.Written = min(e.At, t.Sent) // The two clocks can differ slightly.
	t.setNumber(e)
	t.actor = e.From
	t.cause = string(e.Cause)
}

// readCauses obtains the causes of the run's messages, and attributes the transfers of the actor rpc to its callers.
func (v *ValueTrace) readCauses() (err error) {
	v.causes, err = v.model.Causes()
	if err != nil {
		return err
	}

	for i := range v.Transfers {
		if t := &v.Transfers[i]; t.actor == model.RPC {
			t.actor = cmp.Or(v.causes.Caller(t.cause), t.actor)
		}
	}
	return nil
}

// addCrossing processes the record of a message that entered or left a node.
func (v *ValueTrace) addCrossing(e *trace.Record, transfers map[string]int) {
	src := e.Node
	dest := e.Dest
	if e.Actor == trace.Stdin {
		src = e.Src
		dest = e.Node
	} else if wire.IsNode(dest) {
		v.addLink(src, dest)
	}

	kind, index, found := v.find(e.BodyText(), v.Value)
	switch {
	case !found, kind != carriers.Usual, wire.IsService(src), wire.IsService(dest), wire.IsClient(dest):
		return
	case wire.IsClient(src):
		v.Requests = append(v.Requests, Arrival{e.Node, e.At, string(e.ID), e.Clock})
		return
	}

	i, known := transfers[string(e.ID)]
	if !known {
		i = len(v.Transfers)
		transfers[string(e.ID)] = i
		t := Transfer{Name: string(e.ID), Src: src, Dest: dest, Written: e.At, Sent: e.At, index: index}
		v.Transfers = append(v.Transfers, t)
	}

	if e.Actor == trace.Stdin {
		v.Transfers[i].Received = e.At
		v.Transfers[i].Delivered = true
	} else {
		v.Transfers[i].Sent = e.At
	}
}

// linkPeer returns the peer that a link actor serves, which is the part of its
// path after "link/". It returns "" for other actors.
func linkPeer(path string) string {
	_, peer, _ := strings.Cut(path, "link/")
	if strings.Contains(peer, "/") {
		return ""
	}
	return peer
}

// inferLearned infers when nodes learned the value, for use when there are no
// state records. A node is taken to know the value once it has received a
// message with it or returned it to a client. A received message is used only
// if counts returns true for it.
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

// completeLearned uses the network's messages as evidence for the nodes that
// have no record of the value, so that a trace never gives a worse answer than
// no trace. A missing record means that a node did not learn the value only if
// the trace shows how the node handled it. A trace that is sampled or has lost
// records does not show that.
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

	// If no node learned the value, explanations start from where it was
	// received.
	if len(v.Learned) == 0 {
		v.Learned = v.inferLearned(func(Arrival) bool { return true })
		v.unlearned = len(v.Learned) > 0
	}
	return err
}

// LearnedBy returns the arrival at which a node first learned the value, and
// whether there was one.
func (v *ValueTrace) LearnedBy(node string) (Arrival, bool) {
	i := slices.IndexFunc(v.Learned, func(a Arrival) bool { return a.Node == node })
	if i < 0 {
		return Arrival{}, false
	}
	return v.Learned[i], true
}

// firstDelivery returns the first message from another node that delivered the
// value to node, or nil.
func (v *ValueTrace) firstDelivery(node string) (first *Transfer) {
	for i := range v.Transfers {
		if t := &v.Transfers[i]; t.Dest == node && t.Delivered && (first == nil || t.Received < first.Received) {
			first = t
		}
	}
	return first
}

// firstOnLink returns the first message with the value on the link of t that was not lost, from the given time on. It
// differs from t if t was a further copy, or overtook it.
func (v *ValueTrace) firstOnLink(t *Transfer, since time.Duration) *Transfer {
	for i := range v.Transfers {
		other := &v.Transfers[i]
		onSameLink := other.Src == t.Src && other.Dest == t.Dest
		if onSameLink && other.Lost == "" && since <= other.Sent && other.Sent < t.Sent {
			t = other
		}
	}
	return t
}

// awaitsReply reports whether a client's request with the value was never answered.
func (v *ValueTrace) awaitsReply() bool { return len(v.open) > 0 }

// neverShown reports whether a node received the value from a client but never
// included it in a message of its own.
func (v *ValueTrace) neverShown(node string) bool {
	isOnNode := func(a Arrival) bool { return a.Node == node }
	isFromNode := func(t Transfer) bool { return t.Src == node }
	return slices.ContainsFunc(v.Requests, isOnNode) &&
		!slices.ContainsFunc(v.replies, isOnNode) &&
		!slices.ContainsFunc(v.Transfers, isFromNode)
}

// has reports whether a node learned the value or returned it to a client in
// its last incarnation. It is for values that the model does not follow, such as
// those in a key-value store.
func (v *ValueTrace) has(node string) bool {
	start := time.Duration(math.MinInt64)
	if all := v.starts[node]; len(all) > 0 {
		start = all[len(all)-1]
	}
	current := func(a Arrival) bool { return a.Node == node && a.At >= start }
	return !v.unlearned && (slices.ContainsFunc(v.Learned, current) || slices.ContainsFunc(v.replies, current))
}

// isAmbiguous reports whether the value is a number, and neither the workload nor a fact shows where such values are.
// Its matches may then be sums, offsets or sequence numbers. In a run without a manifest, the value is taken to be
// unambiguous if exactly one request had the number.
func (v *ValueTrace) isAmbiguous() bool {
	isUnique := v.model.Manifest().Workload == "" && len(v.Requests)+len(v.unreceived) == 1
	return v.rule == nil && !v.hasStates && isNumber(strings.Trim(v.Value, `"`)) && !isUnique
}

// isEmpty reports whether the run's files contain no trace of the value.
func (v *ValueTrace) isEmpty() bool {
	if len(v.Learned)+len(v.Transfers)+len(v.Requests)+len(v.unreceived) > 0 {
		return false
	}
	if v.omissions == "" {
		return true
	}

	_, item := v.item() // The history may be the only file that has the value.
	return item == nil
}

// Only reports whether node is the only node that ever had the value.
func (v *ValueTrace) Only(node string) bool {
	return len(v.Learned) > 0 && !slices.ContainsFunc(v.Learned, func(a Arrival) bool { return a.Node != node })
}

// Without returns the nodes that do not have the value at the end.
func (v *ValueTrace) Without() []string {
	if values, item := v.item(); item != nil {
		return values.Without(item)
	}
	return slices.DeleteFunc(slices.Clone(v.Nodes), v.has)
}

// unrecorded returns the nodes for which the files omit too much to show whether they have the value at the end.
func (v *ValueTrace) unrecorded() (nodes []string) {
	if v.omissions == "" {
		return nil
	}

	values, item := v.item()
	if item == nil {
		return v.Without()
	}
	for _, node := range item.Assumed {
		nodes = append(nodes, values.Nodes[node])
	}
	return slices.DeleteFunc(nodes, v.has)
}

// unsure returns those of [ValueTrace.Without] that may have the value, or may still get it; see [model.Item].
func (v *ValueTrace) unsure() map[string]model.Absence {
	nodes := make(map[string]model.Absence)
	if values, item := v.item(); item != nil {
		for node, absence := range item.Unsure {
			nodes[values.Nodes[node]] = absence
		}
	}
	return nodes
}

// item returns what the model knows about the value. The item is nil if the model does not follow it.
func (v *ValueTrace) item() (*model.Items, *model.Item) {
	if v.model == nil || v.key != "" {
		return nil, nil
	}

	values, err := v.model.Values()
	if err != nil { // This would already have kept the value from being traced, unless the files were removed since.
		return nil, nil
	}
	return values, values.Find(v.Value)
}
