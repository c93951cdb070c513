package timeline

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// lossTally counts the lost messages to one node.
type lossTally struct {
	first, last Step
	count       int
}

// addLostOnTheWay adds the lost messages to each node that has not recorded an item, from the nodes that had recorded
// it by then. No chain of causes leads to a message that a ticker sends, and its body may have any form. So the
// timeline lists all those messages, and does not claim that they carried the item.
func (s *Timeline) addLostOnTheWay(m *model.Run, recorded []Arrival) error {
	since := make(map[string]time.Duration)
	for _, a := range slices.Backward(recorded) {
		since[a.Node] = a.At
	}

	partial, err := m.Partial()
	if err != nil || partial != "" || len(since) == 0 || m.Files().Messages == "" {
		return err // In a partial trace, a missing record proves nothing.
	}

	shown := make(map[string]bool)
	for _, step := range s.Steps {
		shown[step.ID] = shown[step.ID] || step.Actor == trace.Stdout
	}

	lost := make(map[string]lossTally) // by destination
	err = m.Messages(func(message *model.Message) error {
		from, senderHas := since[message.Src]
		_, receiverHas := since[message.Dest]
		mayCarry := senderHas && message.At >= from
		if message.Lost == "" || !mayCarry || receiverHas || !wire.IsNode(message.Dest) {
			return nil
		}

		step := Step{
			At:    message.At,
			Node:  message.Src,
			Actor: trace.Stdout,
			Event: trace.Send,
			Type:  message.Type(),
			ID:    message.Label(),
			Peer:  message.Dest,
			Fate:  trace.LossWords(message.Lost),
			Clock: ^uint64(0),
		}
		t := lost[message.Dest]
		lost[message.Dest] = lossTally{cmp.Or(t.first, step), step, t.count + 1}

		step.Body = report.ClipRunes(string(trace.WithoutMark(message.Body)), loggedBytesMax)
		if !shown[step.ID] {
			s.add(step)
		}
		return nil
	})

	s.lostTo = slices.SortedFunc(maps.Keys(lost), trace.CompareNames)
	s.concludeLosses(lost)
	s.order()
	return err
}

// concludeLosses adds a line about the lost messages to each node in s.lostTo to the conclusion.
func (s *Timeline) concludeLosses(lost map[string]lossTally) {
	for _, node := range s.lostTo[:min(len(s.lostTo), missingShown)] {
		t := lost[node]
		if t.count == 1 {
			s.conclude("%s never recorded it. One message to %[1]s was %s after its sender had recorded it: %s at %s.",
				node, t.first.Fate, t.first.ID, report.Seconds(t.first.At))
			continue
		}
		s.conclude("%s never recorded it. %s messages to %[1]s were lost after their senders had recorded it,"+
			" from %[3]s at %s to %s at %s.",
			node, report.Grouped(t.count), t.first.ID, report.Seconds(t.first.At), t.last.ID, report.Seconds(t.last.At))
	}

	if len(s.lostTo) > missingShown {
		s.conclude("Such messages were also lost on the way to %s.", faults.Names(s.lostTo[missingShown:]))
	}
	if len(lost) > 0 {
		s.conclude("  The steps below include those messages, whether or not they carried it;" +
			" --list 0 shows each on its own line.")
	}
}
