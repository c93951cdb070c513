package timeline

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/faults"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// entryFact is the kind of fact that a kafka node records when it stores an entry. Its value is the key and the offset.
const entryFact = "+entry"

// pollsShown is the number of nodes whose first poll of an entry is named.
const pollsShown = 5

// followSends follows the kafka sends that have a value as their message, or else as their offset if orOffset is set.
// Any other equal number is a key, a position or a count. It returns nil if the run has no sends.
func followSends(r *trace.Run, value string, orOffset bool, injected faults.List) (*Timeline, error) {
	hasSends, found := false, make(map[string][]Step)
	err := eachRequest(r, func(m *trace.Message) bool {
		return jsontext.Field(m.Body, "msg") != nil && jsontext.Field(m.Body, "key") != nil && string(jsontext.Field(m.Body, "type")) == `"send"`
	}, func(q *request) {
		if hasSends = true; keyName(jsontext.Field(q.body, "msg")) == keyName([]byte(value)) {
			found["message"] = append(found["message"], q.step(""))
		} else if orOffset && string(jsontext.Field(q.reply, "offset")) == value {
			found["offset"] = append(found["offset"], q.step(""))
		}
	})
	role := "message"
	if found[role] == nil {
		role = "offset"
	}
	sends := found[role]
	switch {
	case err != nil || !hasSends:
		return nil, err
	case sends == nil && orOffset:
		return followWord(r, value)
	case len(sends) == 1:
		s, err := followMessage(r, sends[0].ID, injected)
		if s != nil {
			s.Conclusion = slices.Insert(s.Conclusion, 0, fmt.Sprintf("%s is the %s of one send.", report.Clip(value), role))
		}
		return s, err
	}
	s := &Timeline{Of: value, Steps: sends, ofKey: true}
	if s.order(); sends != nil {
		s.conclude("%s is the %s of %s sends. Follow the ID of one to see how its entry spread.", report.Clip(value), role, report.Grouped(len(sends)))
	}
	return s, nil
}

// followEntry continues the timeline of a kafka send, whose chain of causes ends at the timer that sends the next
// batch. It adds the messages that carry the entry, the facts of the nodes that store it, and each node's first poll
// that returns it.
func (s *Timeline) followEntry(r *trace.Run, send *request) error {
	key, msg := jsontext.Field(send.body, "key"), jsontext.Field(send.body, "msg")
	if key == nil || msg == nil {
		return nil
	}
	name, offset := keyName(key), string(jsontext.Field(send.reply, "offset"))
	var polls []*request
	err := eachRequest(r, func(m *trace.Message) bool { return jsontext.Field(jsontext.Field(m.Body, "offsets"), name) != nil }, func(q *request) {
		if q.replied < send.sent || slices.ContainsFunc(polls, func(p *request) bool { return p.node == q.node }) {
			return
		}
		for pairs := jsontext.In(jsontext.Field(jsontext.Field(q.reply, "msgs"), name)); pairs.Next(); {
			pair := jsontext.In(pairs.Value)
			if !pair.Next() {
				continue
			}
			if at := string(pair.Value); pair.Next() && bytes.Equal(pair.Value, msg) && (offset == "" || offset == at) {
				offset, polls = at, append(polls, q)
				q.reply = fmt.Appendf(nil, `{"type":"poll_ok","msgs":{%s:["…",%s,"…"]}}`, jsontext.AppendString(nil, name), pairs.Value)
				return
			}
		}
	})
	v, traceErr := TraceWrite(r, string(key), string(msg))
	if err := errors.Join(err, traceErr); err != nil {
		return err
	}
	// A poll or a commit may pair the key with an offset that equals the message.
	v.Requests, v.replies, v.Learned = []Arrival{{Node: send.node, At: send.sent}}, nil, nil
	v.Transfers = slices.DeleteFunc(v.Transfers, func(t Transfer) bool { return t.Sent < send.sent })
	transfers := make(map[string]*Transfer)
	for i := range v.Transfers {
		transfers[v.Transfers[i].Name] = &v.Transfers[i]
	}
	delete(transfers, "")
	shown := make(map[Step]bool)
	for _, step := range s.Steps {
		shown[step.identity()] = true
	}
	if err := r.Merged(func(e *trace.Record) error {
		stored := e.About == entryFact && jsontext.Unescape(e.Value) == name+" "+offset
		if stored {
			v.Learned, v.hasStates = append(v.Learned, Arrival{e.Node, e.At, string(e.Cause), e.Clock}), true
		}
		if t := transfers[string(e.ID)]; stored || t != nil {
			step := stepOf(e)
			if t != nil {
				step.addFlight(t)
			}
			if !shown[step.identity()] {
				s.add(step)
			}
		}
		return nil
	}); err != nil {
		return err
	}
	if !v.hasStates {
		v.Learned = v.inferLearned(func(Arrival) bool { return true })
	}
	if n := len(v.Learned); n > 1 && len(v.Transfers) == 0 { // The entry went through a store, or in a form that is not recognised.
		first, last := v.Learned[0], v.Learned[n-1]
		s.conclude("%s was the first node to record it, at %s, and %s the last, at %s.", first.Node, report.Seconds(first.At), last.Node, report.Seconds(last.At))
	} else if err := s.addDelay(v, claim.Open(r)); err != nil {
		return err
	}
	entry := "The entry of key " + report.Clip(name) + strings.TrimSuffix(" at offset "+report.Clip(offset), " at offset ")
	if len(polls) == 0 {
		s.conclude("%s was never returned by a poll.", entry)
	}
	var polled []string
	for i, q := range polls {
		if polled = append(polled, q.node); i == 0 {
			s.conclude("%s was first returned by these polls:", entry)
		}
		if i < pollsShown {
			s.conclude("  %s on %s at %s, %s after the send", q.id, q.node, report.Seconds(q.replied), Short(q.replied-send.sent))
			step := q.step(name)
			step.At, step.Clock = q.replied, ^uint64(0)
			s.add(step)
		}
	}
	if others := slices.DeleteFunc(slices.Clone(v.Nodes), func(n string) bool { return slices.Contains(polled, n) }); len(polls) > 0 && len(others) > 0 {
		s.conclude("  No poll on %s returned it.", faults.Names(others))
	}
	s.order()
	return nil
}

// identity returns the fields that distinguish the record of a step from all others.
func (s *Step) identity() Step {
	return Step{At: s.At, Node: s.Node, Actor: s.Actor, Event: s.Event, ID: s.ID, Text: s.Text}
}
