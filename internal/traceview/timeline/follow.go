package timeline

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/critical"
	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// Step is one record of a [Timeline].
type Step struct {
	At     time.Duration `json:"at_ns"`
	Node   string        `json:"node"`
	Actor  string        `json:"actor"`
	Event  string        `json:"event"`
	Type   string        `json:"type,omitempty"`
	ID     string        `json:"id,omitempty"`
	Cause  string        `json:"cause,omitempty"`
	From   string        `json:"from,omitempty"`
	Peer   string        `json:"peer,omitempty"` // the other endpoint, if the message enters or leaves the node
	Depth  int           `json:"depth,omitempty"`
	Waited time.Duration `json:"waited_ns,omitempty"`
	Took   time.Duration `json:"took_ns,omitempty"`
	Paused time.Duration `json:"paused_ns,omitempty"` // the simulator's pauses before and in the handler
	Flight time.Duration `json:"flight_ns,omitempty"` // time in flight, if the message came from another node
	Fate   string        `json:"fate,omitempty"`      // why the message did not arrive, or that it came too late
	Clock  uint64        `json:"clock"`
	Text   string        `json:"text,omitempty"`
	Body   string        `json:"body,omitempty"`  // fields of the message, as JSON
	Reply  string        `json:"reply,omitempty"` // fields of the reply, if the step stands for a request and its reply

	fact string // the kind of state change
	name string // the message's name in the network's journal, if it leaves the node

	isWork   bool // an actor of the program took this step as a cause or an effect of the followed message
	isShared bool // the step is on the critical path of the followed request, but is not among its effects
	isPinned bool // the step sends a lost message of a call on that path, or a copy of the followed request

	isPlain  bool           // the step is a plain line of the log
	timing   logline.Timing // how the time of a log line is known
	level    logline.Level  // the level of a log line
	logOrder int            // the position of a log line among those of its timeline, from 1
}

func stepOf(e *trace.Record) Step {
	s := Step{
		At:     e.At,
		Node:   e.Node,
		Actor:  e.Actor,
		Event:  e.Kind,
		Type:   e.Type,
		ID:     string(e.ID),
		Cause:  string(e.Cause),
		From:   e.From,
		Peer:   e.Src,
		Depth:  e.Depth,
		Waited: e.Waited,
		Took:   e.Took,
		Paused: e.PausedWaiting + e.Paused,
		Clock:  e.Clock,
		Text:   e.Words(),
		fact:   e.About,
	}

	if e.Crossing() || isInternal(e) {
		s.Body = bodyOf(e)
	}
	if e.Actor == trace.Stdout {
		s.Peer = e.Dest
		s.name = e.Name()
	}
	if e.Crossing() && wire.IsService(s.Peer) && s.Text == "" {
		s.Text = stores.Words(e.BodyText())
	}
	return s
}

// bodyOf returns the body of a record as it is listed.
func bodyOf(e *trace.Record) string {
	body := string(trace.WithoutMark(e.BodyText()))
	if e.Raw == nil { // The record comes from the network's journal, which has untruncated bodies.
		return report.ClipRunes(body, loggedBytesMax)
	}
	return body
}

// isInternal reports whether a record's message was created inside its node.
// The body of any other message also appears in the stdin actor's record.
func isInternal(e *trace.Record) bool { return !bytes.Contains(e.ID, []byte("/")) }

// Timeline lists what happened to a message, a value or a key, in chronological
// order.
type Timeline struct {
	Of       string  `json:"of"`
	Steps    []Step  `json:"steps"`
	More     int     `json:"more,omitempty"`  // number of steps omitted because of stepsMax
	Requests int     `json:"given,omitempty"` // number of client requests that contained the value
	Has      int     `json:"has,omitempty"`   // number of nodes that have the value at the end
	Nodes    int     `json:"nodes,omitempty"`
	Missing  []Cause `json:"missing,omitempty"` // why the other nodes do not have it
	Held     []Hold  `json:"held,omitempty"`    // the nodes that held it longest before forwarding it

	// These fields describe the critical path of a client's request.
	Holds    []critical.Hold    `json:"holds,omitempty"`
	Attempts []critical.Attempt `json:"attempts,omitempty"`
	waits    []string           // the lines of the conclusion about them

	// Conclusion states what became of the subject, one line each. Faults lists the faults during the steps.
	Conclusion []string    `json:"conclusion,omitempty"`
	Faults     faults.List `json:"faults,omitempty"`

	// Omissions says why steps may be missing; see [model.Run.Omissions].
	Omissions string `json:"omissions,omitempty"`

	onPath    map[string]bool            // the nodes through which a value reached the last one, or nil
	pathLinks map[linkEnds]time.Duration // the links between them, with the time of the value's arrival
	lostTo    []string                   // the nodes that are missing the subject, and to which messages were lost
	ambiguous bool                       // the fields about a value count equal numbers, so the text omits them
	unsure    map[string]model.Absence   // the further nodes that may have the value, or may be about to get it
	ofKey     bool                       // the steps are the requests for a key
	filter    trace.Filter
	lines     int  // the number of lines for the steps; 0 for the default
	unlimited bool // all steps are written in full

	plain     []Step // the plain lines that the steps caused, which only the text shows
	morePlain int    // number of those omitted because of stepsMax

	interleaving *interleaving // nil unless a message is followed, and other requests ran concurrently

	inferred bool // the nodes did not trace their output, so its causes come from the times of messages
	unlinked bool // some steps are included only because they happened while the request was open

	howToTrace string // see [model.Run.HowToTrace]
}

// stepsMax is the maximum number of steps in a timeline.
const stepsMax = 2000

// MarshalJSON encodes the step with its time in seconds, as a listing does.
func (s Step) MarshalJSON() ([]byte, error) {
	type plain Step
	text, err := json.Marshal(plain(s))
	return []byte(withSeconds(text, s.At)), err
}

// Follow returns the timeline of a message ID, a key that clients have used, a value, or else any word. The prefix
// "value=" skips the first two, and "key=" all but the second.
func Follow(m *model.Run, of string) (*Timeline, error) {
	s, err := follow(m, of)
	if s == nil {
		return nil, err
	}

	s.howToTrace = m.HowToTrace()
	s.inferred = m.Files().Inferred()
	if err == nil {
		s.Omissions, err = m.Omissions()
	}
	if len(s.Steps) > 0 {
		s.Faults = m.Faults().During(s.Steps[0].At, s.Steps[len(s.Steps)-1].At)
	}
	return s, errors.Join(err, s.addRepeat(m.Files()))
}

// These prefixes make [Follow] look only for a value, or only for a key.
const (
	valuePrefix = "value="
	keyPrefix   = "key="
)

func (s *Timeline) conclude(format string, args ...any) {
	s.Conclusion = append(s.Conclusion, fmt.Sprintf(format, args...))
}

// follow tries the meanings of its argument in turn, and returns the first timeline that the run has for it.
func follow(m *model.Run, of string) (*Timeline, error) {
	if of == valuePrefix || of == keyPrefix {
		return nil, fmt.Errorf("cannot follow %s: expected something after the equals sign, as in %s9", of, of)
	}
	if key, isKey := strings.CutPrefix(of, keyPrefix); isKey {
		return followKey(m, keyName([]byte(key)))
	}

	of, onlyValue := strings.CutPrefix(of, valuePrefix)
	if !onlyValue && isMessageID(of) {
		// A key such as kafka/0/9 has the form of an ID, so an empty timeline decides nothing.
		if s, err := followMessage(m, of); err != nil || !s.Empty() {
			return s, err
		}
		if s, err := followUnrecorded(m, of); err != nil || s != nil {
			return s, err
		}
	}

	if isSet := len(m.Files().Values) > 0; !isSet { // The workloads with sets have neither keys nor sends.
		s, err := followRequests(m, of, onlyValue)
		if err != nil || s != nil {
			return s, err
		}
	}

	d, err := findValue(m, of)
	if err != nil {
		return nil, err
	}
	if d.isEmpty() {
		return followWord(m, of)
	}
	return d.timeline()
}

// followRequests returns the timeline of the requests for a key, or else of kafka's sends with a message or an offset.
// It returns nil if the run has no such key and no sends.
func followRequests(m *model.Run, of string, onlyValue bool) (s *Timeline, err error) {
	if !onlyValue {
		s, err = followKey(m, keyName([]byte(of)))
	}
	if err == nil && (onlyValue || s.Empty()) {
		s, err = followSends(m, of, !onlyValue)
	}
	if err != nil || s == nil || s.Empty() {
		return s, err
	}

	// Scripts read the fields about a value from the JSON of every timeline that is not about a message.
	s.ambiguous = true
	d, err := findValue(m, of)
	if err != nil || d.isEmpty() {
		return s, err
	}
	return s, d.summarise(s)
}

// findValue traces a value. It also tries the value as a string, since quotes are hard to type in a shell.
func findValue(m *model.Run, value string) (*ValueTrace, error) {
	d, err := TraceWrite(m, "", value)
	if err != nil || !d.isEmpty() || strings.HasPrefix(value, `"`) {
		return d, err
	}
	return TraceWrite(m, "", quote(value))
}

func quote(text string) string { return `"` + strings.ReplaceAll(text, `"`, `\"`) + `"` }

// timeline collects the requests that introduced a value, the messages that transferred it, the times at which nodes
// learned it, and the reasons why the remaining nodes did not.
func (d *ValueTrace) timeline() (*Timeline, error) {
	s := &Timeline{Of: d.Value}
	if err := d.summarise(s); err != nil {
		return nil, err
	}
	if d.isAmbiguous() {
		s.ambiguous = true
		s.conclude("These steps have a number equal to %s, which may mean different things."+
			" To see what became of a request, follow its ID.", report.Clip(d.Value))
		return s, d.addSteps(s, newValueFlow(d, nil))
	}

	d.concludeErrors(s)
	actors := newValueFlow(d, s.Missing)
	if err := d.addSteps(s, actors); err != nil {
		return nil, err
	}
	if err := s.addDelay(d); err != nil {
		return nil, err
	}
	partial, err := d.model.Partial()
	if err != nil {
		return nil, err
	}
	actors.conclude(s, partial != "")

	// If messages are known to carry the value, the steps have those that were lost, and the causes name them.
	isUndetermined := func(c Cause) bool { return c.Kind == undetermined }
	unexplained := len(d.Transfers) == 0 || slices.ContainsFunc(s.Missing, isUndetermined)
	if !d.hasStates || d.unlearned || len(s.Missing) == 0 || !unexplained {
		return s, nil
	}
	return s, s.addLostOnTheWay(d.model, d.Learned)
}

// summarise sets the fields of a timeline that say which nodes have the value, and why the others do not.
func (d *ValueTrace) summarise(s *Timeline) (err error) {
	s.Requests = len(d.Requests)
	s.Held, err = d.holds()
	if err != nil || d.model.Manifest().Prefix { // A prefix does not show which nodes have the value in the end.
		return err
	}

	recording := claim.Open(d.model)
	unrecorded := d.unrecorded()
	isUnrecorded := func(node string) bool { return slices.Contains(unrecorded, node) }
	without := append(slices.DeleteFunc(d.Without(), isUnrecorded), unrecorded...)
	s.Nodes = len(d.Nodes)
	s.Has = max(0, len(d.Nodes)-len(without))
	s.unsure = d.unsure()
	for _, node := range unrecorded {
		s.unsure[node] = model.InDoubt
	}

	for _, node := range without[:min(len(without), missingShown)] {
		if isUnrecorded(node) {
			s.Missing = append(s.Missing, Cause{Value: d.Value, Node: node, Kind: omitted, Text: d.omissions})
			continue
		}

		c, err := d.explain(recording, node)
		if err != nil {
			return err
		}
		s.Missing = append(s.Missing, c)
	}
	return nil
}

// messageIDs returns the IDs of the messages whose records belong to the value's timeline, each with its transfer if it
// went from node to node.
func (d *ValueTrace) messageIDs() map[string]*Transfer {
	ids := make(map[string]*Transfer)
	for i := range d.Transfers {
		ids[d.Transfers[i].Name] = &d.Transfers[i]
	}

	for _, g := range slices.Concat(d.Requests, d.unreceived) {
		ids[g.Cause] = nil
	}

	isCarrier := func(id string) bool {
		_, known := ids[id]
		return known && id != ""
	}
	shown := make(map[string]bool) // the nodes that an earlier arrival shows to have the value
	replies := make(map[string]bool)
	for _, a := range d.replies {
		replies[a.Cause] = true
	}

	for _, l := range d.Learned {
		// A reply with the value matters only if nothing earlier shows that its node has it.
		_, known := ids[l.Cause]
		isRedundant := replies[l.Cause] && shown[l.Node]
		if !known && !isRedundant {
			ids[l.Cause] = nil
		}

		// Add the messages between the node's input and the actor that learned the value.
		for id, actor := range d.causes.Chain(l.Cause) {
			if actor == "" || !isCarrier(d.causes.Origin([]byte(id))) {
				break
			}
			ids[id] = nil
		}
		shown[l.Node] = true
	}

	delete(ids, "") // An untraced message has no ID, and neither have unrelated records such as spawns.
	return ids
}

// followUpMax is for how long the records are read after the last one about a value that all nodes have. Until then,
// the value may still reach further actors.
const followUpMax = 10 * time.Second

var errEnough = errors.New("enough records have been read")

// addSteps adds the records and the log lines about the value.
func (d *ValueTrace) addSteps(s *Timeline, actors *valueFlow) error {
	r := d.model.Files()
	ids := d.messageIDs()
	until := d.lastRecord
	for _, a := range d.Learned {
		if _, isListed := ids[a.Cause]; isListed || a.Cause == "" {
			until = max(until, a.At)
		}
	}

	isLate := make(map[string]bool)
	for _, a := range d.afterExit {
		isLate[a.Cause] = true
	}

	inFamily := func(*trace.Record) bool { return false }
	if d.unlearned { // What the node did instead of learning the value is the best clue.
		family, err := familyOf(d.model, d.Learned[0].Cause)
		if err != nil {
			return err
		}
		inFamily = family.includes
	}

	err := r.Merged(func(e *trace.Record) error {
		if len(s.Missing) == 0 && !d.unlearned && e.At > until+followUpMax {
			return errEnough
		}

		transfer, wanted := ids[string(e.ID)]
		learned, isLearned := e.Learned()
		isLearned = isLearned && learned == d.Value
		reached := actors.add(e, wanted, isLearned)
		if reached || wanted || isLearned || inFamily(e) || d.isErrorReply(e) {
			step := stepOf(e)
			if transfer != nil {
				step.addFlight(transfer)
			}
			if step.isDelivery() && isLate[step.ID] {
				step.Fate = afterExit
			}
			s.add(step)
		}
		return nil
	})
	if err != nil && !errors.Is(err, errEnough) {
		return err
	}

	if !r.Inferred() {
		s.addUnrecorded(d)
	}
	defer s.order()
	if !d.logged {
		return nil
	}

	isOfRequest, err := d.causedByRequests()
	if err != nil {
		return err
	}
	return s.addLogged(r, func(cause string) bool {
		_, hasValue := ids[cause]
		return hasValue || actors.listed[cause] || isOfRequest(cause)
	})
}

// addUnrecorded adds the messages with the value that are in the network's journal, but not in the nodes' records.
func (s *Timeline) addUnrecorded(d *ValueTrace) {
	if s.More > 0 {
		return
	}

	type edge struct{ id, actor string }
	recorded := make(map[edge]bool)
	for _, step := range s.Steps {
		recorded[edge{step.ID, step.Actor}] = true
	}

	add := func(step Step, t *Transfer) {
		if step.ID != "" && recorded[edge{step.ID, step.Actor}] {
			return
		}

		step.Type = "(not traced)"
		if t != nil {
			step.addFlight(t)
		}
		s.add(step)
	}

	for _, a := range d.Requests {
		client, _, _ := strings.Cut(a.Cause, "/")
		add(Step{At: a.At, Node: a.Node, Actor: trace.Stdin, Event: trace.Receive, ID: a.Cause, Peer: client}, nil)
	}
	for i := range d.Transfers {
		t := &d.Transfers[i]
		add(Step{At: t.Written, Node: t.Src, Actor: trace.Stdout, Event: trace.Send, ID: t.Name, Peer: t.Dest}, t)
		if t.Delivered {
			arrival := Step{
				At:    t.Received,
				Node:  t.Dest,
				Actor: trace.Stdin,
				Event: trace.Receive,
				ID:    t.Name,
				Peer:  t.Src,
			}
			add(arrival, t)
		}
	}
}

// missingShown is the maximum number of nodes for which a missing value is
// explained.
const missingShown = 8

// addFlight records how long a message was in flight, or why it did not arrive.
func (s *Step) addFlight(c *Transfer) {
	switch {
	case s.Actor == trace.Stdin && c.Delivered:
		s.Flight = c.Received - c.Sent // Both times come from the journal, because the node's clock may differ.
	case s.Actor == trace.Stdout && c.Lost != "":
		s.Fate = trace.LossWords(c.Lost)
	case s.Actor == trace.Stdout && !c.Delivered:
		s.Fate = "not delivered before the end"
	}
}

func (s *Timeline) add(step Step) {
	if len(s.Steps) >= stepsMax {
		s.More++
		return
	}
	s.Steps = append(s.Steps, step)
}

// order sorts the steps by time, breaking ties by Lamport clock.
func (s *Timeline) order() {
	slices.SortStableFunc(s.Steps, func(a, b Step) int { return compareSteps(&a, &b) })
}

// followWord collects the records that mention a word, such as a key, or an item that nodes record as a fact.
func followWord(m *model.Run, of string) (*Timeline, error) {
	s := &Timeline{Of: of}
	var last time.Duration
	var recorded []Arrival
	err := m.Files().Merged(func(e *trace.Record) error {
		if e.Kind == trace.State && strings.HasPrefix(e.About, "+") && jsontext.Unescape(e.Value) == of {
			recorded = append(recorded, Arrival{Node: e.Node, At: e.At})
		}

		isInBody := (e.Crossing() || isInternal(e)) && mentions(e.Body, of)
		if isInBody || mentions([]byte(e.Words()), of) {
			last = e.At
			s.add(stepOf(e))
		}
		return nil
	})

	s.order()
	if len(s.Steps) > 0 {
		records := report.Plural(len(s.Steps)+s.More, "record", "records")
		s.conclude("%s appears in %s, from %s to %s",
			report.Clip(of), records, report.Seconds(s.Steps[0].At), report.Seconds(last))
	}

	if err != nil || recorded == nil {
		return s, err
	}
	return s, s.addLostOnTheWay(m, recorded)
}

// followMessage collects the causes and effects of a message. It stops at
// ticks, because each tick causes all later ones. If an actor has held a client's request, it adds the request's
// critical path. The lost messages of the calls on that path are always added, and so are the given retransmissions.
func followMessage(m *model.Run, id string, copies ...string) (*Timeline, error) {
	r := m.Files()
	family, err := familyOf(m, id)
	if err != nil {
		return nil, err
	}

	path, err := pathOf(m, id)
	if err != nil {
		return nil, err
	}

	s := &Timeline{Of: id}
	if path != nil {
		s.Holds = path.Holds
		s.Attempts = path.Attempts
		s.waits = DescribeWaits(path, true)
	}

	lost := lostOnPath(s.Attempts)
	sent := make(map[string]time.Duration)
	err = r.Merged(func(e *trace.Record) error {
		isRelated := family.includes(e) || repliesTo(e, id)
		isPinned := e.Actor == trace.Stdout && (lost[string(e.ID)] || slices.Contains(copies, string(e.ID)))
		if !isRelated && !isPinned && (len(s.Holds) == 0 || !path.Includes(e)) {
			return nil
		}

		step := stepOf(e)
		step.isWork = !isRuntime(e.Actor)
		step.isShared = !isRelated
		step.isPinned = isPinned
		if e.Actor == trace.Stdout {
			sent[step.ID] = e.At
		}
		if at, known := sent[step.ID]; known && e.Actor == trace.Stdin {
			step.Flight = e.At - e.PausedWaiting - e.Waited - at
		}
		s.add(step)
		return nil
	})
	if err != nil {
		return nil, err
	}

	isInFamily := func(cause string) bool { return family.has([]byte(cause)) }
	err = errors.Join(s.addOpen(r, family), s.addLogged(r, isInFamily))
	s.order()

	return s, errors.Join(
		err,
		s.addLosses(m),
		s.takePausesFromFlights(m),
		s.addStale(m),
		s.addInterleaving(m, family),
		s.concludeMessage(m),
	)
}

// followUnrecorded follows a message that only the network's journal has under the given ID, such as the lost reply of
// a service. For a reply, it follows the request. It returns nil if the journal has no such message.
func followUnrecorded(m *model.Run, id string) (*Timeline, error) {
	var outcome string
	var answered callName
	err := m.Messages(func(message *model.Message) error {
		if outcome != "" || !message.BetweenNodes() || message.Label() != id {
			return nil
		}

		outcome = fmt.Sprintf("%s left %s for %s at %s", strings.TrimSpace(id+" "+report.Clip(message.Type())),
			message.Src, message.Dest, report.Seconds(message.At))
		if message.Lost != "" {
			outcome += ": " + trace.LossWords(message.Lost)
		}
		answered = callName{message.Dest, message.Src, string(jsontext.NonNull(message.Body, "in_reply_to"))}
		return nil
	})
	if err != nil || outcome == "" {
		return nil, err
	}

	var copies []string
	err = m.Files().Merged(func(e *trace.Record) error {
		if e.Actor != trace.Stdout {
			return nil
		}
		sent := callName{e.Node, e.Dest, string(jsontext.NonNull(e.BodyText(), "msg_id"))}
		if e.Name() == id || (sent.msgID != "" && sent == answered) {
			copies = append(copies, string(e.ID))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if copies == nil { // The trace of its sender is incomplete.
		return &Timeline{Of: id, Conclusion: []string{outcome + "."}}, nil
	}

	if answered.msgID != "" {
		outcome += ". It answers the call that began with " + copies[0]
	}

	// The first copy is the one whose causes lead to the caller.
	s, err := followMessage(m, copies[0], copies[1:]...)
	if s != nil {
		s.Conclusion = slices.Insert(s.Conclusion, 0, outcome+".")
	}
	return s, err
}

// callName identifies a request and its retransmissions.
type callName struct{ src, dest, msgID string }

// repliesTo reports whether a record is a reply to the client's request with the given ID. If another node sends the
// reply, its recorded causes need not lead back to the request.
func repliesTo(e *trace.Record, id string) bool {
	client, msgID, _ := strings.Cut(id, "/")
	if e.Actor != trace.Stdout || e.Dest != client || !wire.IsClient(client) {
		return false
	}
	return string(jsontext.Field(e.BodyText(), "in_reply_to")) == msgID
}

// hasPauses reports whether the simulator has paused the program in one of the steps.
func (s *Timeline) hasPauses() bool {
	return slices.ContainsFunc(s.Steps, func(step Step) bool { return step.Paused > 0 })
}

// takePausesFromFlights corrects times in flight that come from the records of two nodes. Those include the pauses
// after the first record and before the second.
func (s *Timeline) takePausesFromFlights(m *model.Run) error {
	if !s.hasPauses() {
		return nil
	}

	arrivals := make(map[string]*Step)
	for i := range s.Steps {
		if step := &s.Steps[i]; step.Flight > 0 && arrivals[step.ID] == nil {
			arrivals[step.ID] = step
		}
	}

	return m.Messages(func(message *model.Message) error {
		step := arrivals[message.Label()]
		flight := message.Ended - message.At
		if step != nil && message.Delivered && flight < step.Flight {
			step.Paused += step.Flight - flight
			step.Flight = flight
		}
		return nil
	})
}

// addOpen completes the timeline of a client's request to a node that did not trace its output. It adds the node's
// other messages to and from services until the reply, because any delay in the node breaks the chain of inferred
// causes.
func (s *Timeline) addOpen(r *trace.Run, family *family) error {
	last := slices.IndexFunc(s.Steps, func(step Step) bool { return step.Cause == s.Of && wire.IsClient(step.Peer) })
	if !r.Inferred() || last < 0 || s.Steps[0].ID != s.Of {
		return nil
	}

	request := s.Steps[0]
	reply := s.Steps[last]
	return r.Merged(func(e *trace.Record) error {
		whileOpen := request.Clock <= e.Clock && e.Clock <= reply.Clock && e.At <= reply.At
		if e.Node != request.Node || !e.Crossing() || !whileOpen {
			return nil
		}

		if !family.includes(e) && (wire.IsService(e.Src) || wire.IsService(e.Dest)) {
			s.add(stepOf(e))
			s.unlinked = true
		}
		return nil
	})
}

// family is the set that consists of a message, its causes and its effects.
type family struct {
	seed      maphash.Seed
	members   map[uint64]bool  // hashes of IDs
	relations []trace.Relation // the causes of all messages in the run, sorted by ID
}

// familyOf returns the family of a message. The records name a call as the cause of its result, so the family of a
// request or a reply includes the effects of its call, and the family of a call's result includes the reply.
func familyOf(m *model.Run, id string) (*family, error) {
	f := &family{seed: maphash.MakeSeed()}
	causes, err := m.Causes()
	if err != nil {
		return nil, err
	}

	calls := make(map[uint64]bool)
	for call := range causes.Calls() {
		calls[f.hash([]byte(call))] = strings.Contains(id, "/")
	}

	all, err := m.Files().Relations(f.hash)
	f.members = relatives(all, f.hash([]byte(id)), calls)
	slices.SortFunc(all, func(a, b trace.Relation) int { return cmp.Compare(a.ID, b.ID) })
	f.relations = all
	for cause := range causes.Chain(id) {
		f.members[f.hash([]byte(cause))] = true
	}
	return f, err
}

func (f *family) hash(id []byte) uint64 { return maphash.Bytes(f.seed, id) }
func (f *family) has(id []byte) bool    { return len(id) > 0 && f.members[f.hash(id)] }

// includes reports whether a record is about a member, or about an event that a member caused.
func (f *family) includes(e *trace.Record) bool {
	if len(e.ID) == 0 {
		return f.has(e.Cause)
	}
	return f.has(e.ID)
}

// findRelation returns the index of a message in relations that are sorted by ID, and reports whether it is there.
func findRelation(all []trace.Relation, id uint64) (int, bool) {
	return slices.BinarySearchFunc(all, id, func(r trace.Relation, id uint64) int { return cmp.Compare(r.ID, id) })
}

// relatives returns the ID hashes of a message, its causes and its effects. If one of the calls has sent the message or
// the request that it replies to, the effects of that call count too.
func relatives(all []trace.Relation, of uint64, calls map[uint64]bool) map[uint64]bool {
	family := map[uint64]bool{of: true}
	queue := []uint64{of} // the members whose effects are still to be added

	// Follow the causes backwards, as far as a tick.
	slices.SortFunc(all, func(a, b trace.Relation) int { return cmp.Compare(a.ID, b.ID) })
	for at := of; ; {
		i, found := findRelation(all, at)
		if !found || all[i].Tick || family[all[i].Cause] {
			break
		}

		at = all[i].Cause
		family[at] = true
		if calls[at] && len(family) <= 3 {
			queue = append(queue, at)
		}
	}

	// Follow the effects forwards, breadth first.
	slices.SortFunc(all, func(a, b trace.Relation) int { return cmp.Compare(a.Cause, b.Cause) })
	for len(queue) > 0 && len(family) < stepsMax {
		next := queue[0]
		queue = queue[1:]

		i, _ := slices.BinarySearchFunc(all, next, func(r trace.Relation, id uint64) int {
			return cmp.Compare(r.Cause, id)
		})
		for ; i < len(all) && all[i].Cause == next; i++ {
			if !all[i].Tick && !family[all[i].ID] {
				family[all[i].ID] = true
				queue = append(queue, all[i].ID)
			}
		}
	}
	return family
}

// addLosses annotates the steps whose messages were lost with the reason.
func (s *Timeline) addLosses(m *model.Run) error {
	lost, err := readLosses(m)
	for i := range s.Steps {
		lost.mark(&s.Steps[i])
	}
	return err
}

// losses describes the messages that the network lost and the replies that came too late, by their names. Messages
// to and from clients and services are named by their msg_id, so a name also has its copies that did arrive.
type losses map[string][]sending

// sending is one of the messages that have the same name.
type sending struct {
	at, ended time.Duration
	fate      string // empty if it was neither lost nor late
}

// tooLate is the delivery outcome of a reply that its client no longer waited for.
const tooLate = "too late"

// afterExit is the only delivery outcome that the receiver's step has too.
var afterExit = trace.LossWords(exits.Loss)

// isDelivery reports whether a message enters a node in the step.
func (s *Step) isDelivery() bool { return s.Actor == trace.Stdin && s.Event == trace.Receive }

func readLosses(m *model.Run) (losses, error) {
	mayHaveCopies := func(message *model.Message) bool {
		return !wire.IsNode(message.Src) || !wire.IsNode(message.Dest)
	}

	lost := make(losses)
	needsCopies := false
	err := m.Messages(func(message *model.Message) error {
		if fate := fateOf(message); fate != "" {
			lost[message.Label()] = append(lost[message.Label()], sending{message.At, message.Ended, fate})
			needsCopies = needsCopies || mayHaveCopies(message)
		}
		return nil
	})
	if err != nil || !needsCopies {
		return lost, err
	}

	// A second pass avoids keeping the name of every message.
	return lost, m.Messages(func(message *model.Message) error {
		if mayHaveCopies(message) && fateOf(message) == "" && lost[message.Label()] != nil {
			lost[message.Label()] = append(lost[message.Label()], sending{at: message.At, ended: message.Ended})
		}
		return nil
	})
}

// fateOf returns why a message did not arrive, or that it came too late. Otherwise it returns "".
func fateOf(message *model.Message) string {
	switch {
	case message.Late:
		return tooLate
	case message.Lost != "":
		return trace.LossWords(message.Lost)
	}
	return ""
}

// mark sets the fate of a step to that of the message with its name that is nearest in time. The times need not be
// equal, because a node's clock may differ from the network's.
func (l losses) mark(s *Step) {
	name := s.name
	distance := func(c sending) time.Duration { return (c.at - s.At).Abs() }
	if s.isDelivery() {
		name = s.ID
		distance = func(c sending) time.Duration { return (c.ended - s.At).Abs() }
	}

	var nearest sending
	if copies := l[name]; copies != nil {
		nearest = slices.MinFunc(copies, func(a, b sending) int { return cmp.Compare(distance(a), distance(b)) })
	}
	if s.Actor == trace.Stdout || nearest.fate == afterExit {
		s.Fate = nearest.fate
	}
}

// addStale annotates the steps in which a store replied from an old state.
func (s *Timeline) addStale(m *model.Run) error {
	replies := make(map[string]*Step)
	for i := range s.Steps {
		if step := &s.Steps[i]; step.Actor == trace.Stdin && wire.IsService(step.Peer) {
			replies[step.ID] = step
		}
	}

	if len(replies) == 0 {
		return nil
	}
	return stores.Replay(m, func(a *stores.Access) {
		if step := replies[a.Reply]; step != nil && a.Stale() {
			step.Text = fmt.Sprintf("%s, stale: held %s since %s", step.Text, report.Clip(a.Held.Value),
				report.Seconds(a.Held.Since))
		}
	})
}
