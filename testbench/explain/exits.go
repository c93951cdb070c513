package explain

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// inputDelayMax is how long before an exit a message may have arrived that is shown as the node's last input.
const inputDelayMax = 100 * time.Millisecond

// Messages that arrive within togetherMax of each other may be handled in any order, so they are listed together. If
// there are more than inputsShown of them, the list is omitted.
const (
	togetherMax = time.Millisecond
	inputsShown = 3
)

// beforeExit returns a sentence about the last messages that reached a node before it exited, or "" if there are none.
// It describes the first exit of the run, provided that the explanation mentions it. Only a simulator knows the time of
// an exit exactly enough.
func (d *diagnosis) beforeExit(explanation string) string {
	i := slices.IndexFunc(d.Stops, func(s claim.Stop) bool { return s.Exited })
	if i < 0 || d.Run == nil || d.Run.Sampled > 0 || d.again == nil || !strings.Contains(explanation, d.Stops[i].Text) {
		return ""
	}
	if net := d.out.Results.Net; net != nil && net.Packets > 0 { // The journal does not show what packets contain.
		return ""
	}
	exit := &d.Stops[i]
	// The log may already quote the message, and neither a data race nor a busy loop is due to a single one.
	for _, phrase := range []string{`"body":`, "concurrent map", "stopped by the simulator"} {
		if strings.Contains(exit.Text, phrase) {
			return ""
		}
	}
	inFlight := make(map[int64]string)
	var last []string // the last message, and those that arrived together with it
	var lastAt time.Duration
	err := d.Run.EachMessage(func(m *trace.Message) error {
		switch body := inFlight[m.ID]; {
		case m.At > exit.At:
			return errEnough
		case m.Dest != exit.Node:
		case m.Kind == trace.MessageSent:
			inFlight[m.ID] = jsontext.Abbreviate(trace.WithoutMark(m.Body), bodyBytesMax)
		default:
			if delete(inFlight, m.ID); m.Kind == trace.MessageReceived && body != "" && m.At >= exit.At-inputDelayMax {
				if m.At > lastAt+togetherMax {
					last = nil
				}
				last, lastAt = append(last, fmt.Sprintf("%s, from %s at %s", body, m.Src, report.Seconds(m.At))), m.At
			}
		}
		return nil
	})
	if err != nil && !errors.Is(err, errEnough) || len(last) == 0 || len(last) > inputsShown {
		return ""
	}
	if len(last) > 1 {
		return fmt.Sprintf(" The last messages delivered to %s by %s were %s.", exit.Node, report.Seconds(exit.At), strings.Join(last, "; "))
	}
	return fmt.Sprintf(" The last message delivered to %s by %s was %s.", exit.Node, report.Seconds(exit.At), last[0])
}
