package timeline

import (
	"cmp"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/exits"
	"eddy/trace"
)

// This file marks the steps whose messages were lost or came too late.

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

// mark copies a message's fate to its step. If several messages have the step's name, it takes the one that is nearest
// in time. The times need not be equal, because a node's clock may differ from the network's.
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
