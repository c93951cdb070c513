package timeline

import (
	"fmt"
	"strings"

	"eddy/trace"
	"eddy/workload/report"
)

// betweenShown is the number of messages that are shown between two records of an item.
const betweenShown = 10

// addRepeat finds the first item that one actor has recorded twice, and adds the messages that may have made it forget
// the item to the conclusion.
func (s *Timeline) addRepeat(r *trace.Run) error {
	recorded := make(map[[3]string]Step)
	for _, step := range s.Steps {
		addsItem := step.Event == trace.State && strings.HasPrefix(step.Text, "+") && step.Text != step.fact
		if !addsItem || step.Actor == trace.Stdin {
			continue
		}

		key := [3]string{step.Node, step.Actor, step.Text}
		if first, known := recorded[key]; known {
			return s.addBetween(r, first, step)
		}
		recorded[key] = step
	}
	return nil
}

// addBetween adds what an actor handled between two equal records, unless its node was restarted meanwhile.
func (s *Timeline) addBetween(r *trace.Run, first, second Step) error {
	var (
		last      []Step // the last messages between the two records
		handled   int    // number of all messages between them
		records   int    // number of the two records that have been read
		restarted bool
	)
	_, err := r.Records(func(e *trace.Record) error {
		switch {
		case e.Node != first.Node || e.Actor != first.Actor || records > 1:
		case e.Kind == trace.State && e.At >= first.At && e.Words() == first.Text:
			records++
		case records == 1 && e.Kind == trace.Spawn:
			restarted = true
		case records == 1 && e.Handled():
			step := stepOf(e)
			step.Body = bodyOf(e)
			last = append(last[max(0, len(last)+1-betweenShown):], step)
			handled++
		}
		return nil
	})
	if restarted || handled == 0 {
		return err
	}

	which := "these messages"
	if handled > len(last) {
		which = fmt.Sprintf("these messages (the last %d of %s)", len(last), report.Grouped(handled))
	}
	s.conclude("%s %s recorded %s at %s and again at %s. In between, it handled %s:", first.Node, first.Actor,
		report.Clip(first.Text), report.Seconds(first.At), report.Seconds(second.At), which)

	for _, step := range last {
		s.conclude("%s", entry{Step: step}.narrow(lineRunesMax))
	}
	return err
}
