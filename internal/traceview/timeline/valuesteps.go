package timeline

import (
	"errors"
	"slices"
	"strings"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/report"
)

// This file builds the timeline of a value from its [ValueTrace].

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
