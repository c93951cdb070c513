package timeline

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/spread"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// entryFact is the kind of fact that a kafka node records when it stores an entry. Its value is the key and the offset.
const entryFact = "+entry"

// pollsShown is the number of nodes whose first poll of an entry is named.
const pollsShown = 5

// followSends follows the kafka sends that have a value as their message, or else as their offset if orOffset is set.
// Any other equal number is a key, a position or a count. It returns nil if the run has no sends.
func followSends(m *model.Run, value string, orOffset bool) (*Timeline, error) {
	isSend := func(q *model.Request, body []byte) bool {
		if q.AfterTest || q.Type != "send" {
			return false
		}
		return jsontext.Field(body, "msg") != nil && jsontext.Field(body, "key") != nil
	}

	hasSends := false
	found := make(map[string][]Step) // keyed by the role that the value has in the send
	err := m.Exchanges(isSend, func(x *model.Exchange) error {
		hasSends = true
		if keyName(jsontext.Field(x.Body, "msg")) == keyName([]byte(value)) {
			found["message"] = append(found["message"], stepOfRequest(x, ""))
		} else if orOffset && string(jsontext.Field(x.Reply, "offset")) == value {
			found["offset"] = append(found["offset"], stepOfRequest(x, ""))
		}
		return nil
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
		return followWord(m, value)
	case len(sends) == 1:
		s, err := followMessage(m, sends[0].ID)
		if s != nil {
			line := fmt.Sprintf("%s is the %s of one send.", report.Clip(value), role)
			s.Conclusion = slices.Insert(s.Conclusion, 0, line)
		}
		return s, err
	}

	s := &Timeline{Of: value, Steps: sends, ofKey: true}
	s.order()
	if sends != nil {
		s.conclude("%s is the %s of %s sends. Follow the ID of one to see how its entry spread.",
			report.Clip(value), role, report.Grouped(len(sends)))
	}
	return s, nil
}

// followEntry continues the timeline of a kafka send, whose chain of causes ends at the timer that sends the next
// batch. It adds the messages that may carry the entry, the facts of the nodes that store it, and each node's first
// poll that returns it.
func (s *Timeline) followEntry(m *model.Run, send *model.Exchange) error {
	key := jsontext.Field(send.Body, "key")
	msg := jsontext.Field(send.Body, "msg")
	if key == nil || msg == nil {
		return nil
	}

	name := keyName(key)
	polls, err := firstPolls(m, send, name, msg)
	v, traceErr := TraceWrite(m, string(key), string(msg))
	if err := errors.Join(err, traceErr); err != nil {
		return err
	}

	// The trace matches any equal key and message, so keep only what can belong to this send.
	v.Requests = []Arrival{{Node: send.Node, At: send.Sent}}
	v.replies = nil
	v.Learned = nil
	if i := slices.IndexFunc(s.Steps, func(step Step) bool { return step.ID == send.ID }); i >= 0 {
		v.Requests[0].At = s.Steps[i].At // The request may have waited behind a peer's message.
	}
	v.Transfers = slices.DeleteFunc(v.Transfers, func(t Transfer) bool { return t.Sent < send.Sent })

	if err := s.addEntryRecords(v, send, name+" "+polls.offset); err != nil {
		return err
	}
	if err := s.addSpread(v, send, polls.offset); err != nil {
		return err
	}
	if v.hasStates {
		if err := s.addLostOnTheWay(m, v.Learned); err != nil {
			return err
		}
	}

	s.addPolls(v, send, name, polls)
	s.order()
	return nil
}

// addEntryRecords adds the records of the transfers in v, and the facts of the nodes that store the entry of a send. It
// also adds those facts to v.Learned. fact is their value.
func (s *Timeline) addEntryRecords(v *ValueTrace, send *model.Exchange, fact string) error {
	transfers := make(map[string]*Transfer)
	for i := range v.Transfers {
		transfers[v.Transfers[i].Name] = &v.Transfers[i]
	}
	delete(transfers, "")

	shown := make(map[Step]bool)
	began := send.Sent
	for _, step := range s.Steps {
		shown[step.identity()] = true
		began = min(began, step.At) // The nodes' clock may be behind the network's clock.
	}

	return v.model.Files().Merged(func(e *trace.Record) error {
		stored := e.About == entryFact && jsontext.Unescape(e.Value) == fact
		if stored && e.At >= began { // An earlier record belongs to another send with the same offset.
			v.Learned = append(v.Learned, Arrival{e.Node, e.At, string(e.Cause), e.Clock})
			v.hasStates = true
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
	})
}

// addPolls adds the first polls that returned the entry of a send to the steps and to the conclusion. It also names the
// nodes on which no poll returned the entry.
func (s *Timeline) addPolls(v *ValueTrace, send *model.Exchange, key string, polls entryPolls) {
	atOffset := strings.TrimSuffix(" at offset "+report.Clip(polls.offset), " at offset ")
	entry := "The entry of key " + report.Clip(key) + atOffset
	if polls.elsewhere != "" {
		s.conclude("Its message was acknowledged at offset %s of key %s, but %s.",
			report.Clip(polls.offset), report.Clip(key), polls.elsewhere)
	} else if len(polls.first) == 0 && !v.model.EndsEarly() {
		s.conclude("%s was never returned by a poll.", entry)
	}

	var polled []string
	for i, q := range polls.first {
		polled = append(polled, q.Node)
		if i == 0 {
			s.conclude("%s was first returned by these polls:", entry)
		}
		if i >= pollsShown {
			continue
		}

		s.conclude("  %s on %s at %s, %s after the send",
			q.ID, q.Node, report.Seconds(q.Replied), Short(q.Replied-send.Sent))
		step := stepOfRequest(q, key)
		step.At = q.Replied
		step.Clock = ^uint64(0)
		s.add(step)
	}

	others := slices.DeleteFunc(slices.Clone(v.Nodes), func(n string) bool { return slices.Contains(polled, n) })
	if len(polls.first) > 0 && len(others) > 0 && !v.model.EndsEarly() {
		where := ""
		if polls.elsewhere != "" {
			where = " at that offset"
		}
		s.conclude("  No poll on %s returned it%s.", faults.Names(others), where)
	}
}

// addSpread adds to the conclusion how long the entry of a send took to reach the last node. That needs a message for
// each hop which cannot have matched by coincidence. Without those, it states only the nodes' own facts.
func (s *Timeline) addSpread(v *ValueTrace, send *model.Exchange, offset string) error {
	v.Transfers = slices.DeleteFunc(v.Transfers, func(t Transfer) bool { return !v.carriesEntry(&t, send, offset) })
	if !v.hasStates {
		v.Learned = v.inferLearned(func(Arrival) bool { return true })
		if earlier, err := v.mayHaveArrivedEarlier(); earlier || err != nil {
			return err
		}
	}

	all, _ := v.arrivals()
	if len(all) < 2 {
		return nil
	}

	// Only the first hop of a path can be unknown.
	path := spread.Path(all)
	first := all[0]
	if len(path) < 2 || all[path[1]].From == first.Node {
		return s.addDelay(v)
	}

	if v.hasStates && !v.model.EndsEarly() {
		last := all[path[len(path)-1]]
		s.conclude("%s was the first node to record it, at %s, and %s the last, at %s.",
			first.Node, report.Seconds(first.At), last.Node, report.Seconds(last.At))
	}
	return nil
}

// mayHaveArrivedEarlier reports whether a node may have got a write in a form that is not recognised, before the first
// transfer to it. Only a fact could then tell which message brought it.
func (v *ValueTrace) mayHaveArrivedEarlier() (earlier bool, err error) {
	err = v.model.Messages(func(m *model.Message) error {
		src, srcHasIt := v.LearnedBy(m.Src)
		dest, destHasIt := v.LearnedBy(m.Dest)
		if srcHasIt && destHasIt && m.Delivered && src.At <= m.At && m.Ended < dest.At {
			_, hasKey := findAnywhere(m.Body, []byte(v.key))
			_, hasValue := findAnywhere(m.Body, []byte(v.Value))
			if hasKey && hasValue {
				earlier = true
			}
		}
		return nil
	})
	return earlier, err
}

// carriesEntry reports whether a transfer has the entry of a send for certain. Polls and commits pair a key with an
// offset, which often equals a message. So its fields must name the key and the message, and it must also name the
// offset, pass the open send on, or cause a node's fact about the entry.
func (v *ValueTrace) carriesEntry(t *Transfer, send *model.Exchange, offset string) bool {
	if t.write == "" {
		return false
	}

	for field := jsontext.In([]byte(t.write)); field.Next(); {
		if strings.HasPrefix("offset", strings.ToLower(string(field.Name))) && string(field.Value) == offset {
			return true
		}
	}

	forwardsOpenSend := t.Src == send.Node && t.Sent < min(send.Replied, send.Ended)
	isEffect := func(a Arrival) bool { return t.Name != "" && v.causes.Origin([]byte(a.Cause)) == t.Name }
	return forwardsOpenSend || slices.ContainsFunc(v.Learned, isEffect)
}

// entryPolls describes the polls that gave a client the message of a send.
type entryPolls struct {
	first     []*model.Exchange // each node's first such poll; its reply is reduced to that entry
	offset    string            // the entry's offset; empty if neither the send nor a poll has returned it
	elsewhere string            // a clause about the first poll that returned another offset than the send, or empty
}

// firstPolls finds each node's first poll that gave a client the message of a send.
func firstPolls(m *model.Run, send *model.Exchange, key string, msg []byte) (polls entryPolls, err error) {
	polls.offset = string(jsontext.Field(send.Reply, "offset"))
	acknowledged := polls.offset != ""
	pollsKey := func(q *model.Request, body []byte) bool {
		return q.HasReply() && q.Replied >= send.Sent && jsontext.Field(jsontext.Field(body, "offsets"), key) != nil
	}

	err = m.Exchanges(pollsKey, func(x *model.Exchange) error {
		if slices.ContainsFunc(polls.first, func(p *model.Exchange) bool { return p.Node == x.Node }) {
			return nil
		}

		for pairs := jsontext.In(jsontext.Field(jsontext.Field(x.Reply, "msgs"), key)); pairs.Next(); {
			pair := jsontext.In(pairs.Value) // [offset, message]
			if !pair.Next() {
				continue
			}
			at := string(pair.Value)
			if !pair.Next() || !bytes.Equal(pair.Value, msg) {
				continue
			}

			if acknowledged && at != polls.offset && polls.elsewhere == "" {
				polls.elsewhere = fmt.Sprintf("the poll %s on %s returned it at offset %s",
					x.ID, x.Node, report.Clip(at))
			}
			if polls.offset == "" || polls.offset == at {
				polls.offset = at
				polls.first = append(polls.first, x)
				quotedKey := jsontext.AppendString(nil, key)
				x.Reply = fmt.Appendf(nil, `{"type":"poll_ok","msgs":{%s:["…",%s,"…"]}}`, quotedKey, pairs.Value)
				break
			}
		}
		return nil
	})
	return polls, err
}

// identity returns the fields that distinguish the record of a step from all others.
func (s *Step) identity() Step {
	return Step{At: s.At, Node: s.Node, Actor: s.Actor, Event: s.Event, ID: s.ID, Text: s.Text}
}
