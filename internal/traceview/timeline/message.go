package timeline

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/stores"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/report"
)

// This file builds the timeline of a message.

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

	pinned := lostOnPath(s.Attempts)
	for _, id := range copies {
		pinned[id] = true
	}

	sent := make(map[string]time.Duration)
	err = r.Merged(func(e *trace.Record) error {
		isRelated := family.includes(e) || repliesTo(e, id)
		isPinned := e.Actor == trace.Stdout && pinned[string(e.ID)]
		isOnHeldPath := len(s.Holds) > 0 && path.Includes(e)
		if !isRelated && !isPinned && !isOnHeldPath {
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
		isAnswered := sent.msgID != "" && sent == answered
		if e.Name() == id || isAnswered {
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
