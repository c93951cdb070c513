package diagnosis

import (
	"fmt"
	"strings"
	"time"

	"eddy/internal/workloadkit/exits"
	"eddy/trace"
	"eddy/workload/report"
)

// Messages that arrive within togetherMax of each other may be handled in any order, so they are listed together. If
// there are more than inputsShown of them, the list is omitted.
const (
	togetherMax = time.Millisecond
	inputsShown = 3
)

// beforeExit returns a sentence about the last messages that reached a node before it exited, or "" if there are none.
// It describes the first exit of the run. Only a simulator knows the time of an exit exactly enough. name is the
// ID of the very last message, if it has one.
func (d *diagnosis) beforeExit() (text, name string) {
	exit := d.exit
	if exit == nil || d.again == nil || d.usesSockets() {
		return "", ""
	}

	// The log may already quote the message, and a data race is not due to a single one.
	if strings.Contains(exit.Logged, `"body":`) || strings.Contains(exit.Logged, "concurrent map") {
		return "", ""
	}

	type input struct{ body, name string }
	inFlight := make(map[int64]input)
	var last []string // the last message, and those that arrived together with it
	var lastAt time.Duration
	for m := range d.Messages(0, exit.At) {
		in := inFlight[m.ID]
		delete(inFlight, m.ID)
		switch {
		case m.Kind == trace.MessageSent && m.Dest == exit.Node:
			inFlight[m.ID] = input{quoted(m.Body), m.Name()}
		case m.Kind == trace.MessageReceived && in.body != "" && m.At >= exit.At-exits.InputDelayMax:
			if m.At > lastAt+togetherMax {
				last = nil
			}
			last = append(last, fmt.Sprintf("%s, from %s at %s", in.body, m.Src, report.Seconds(m.At)))
			lastAt = m.At
			name = in.name
		}
	}

	if !d.Covers(exit.At) || len(last) == 0 || len(last) > inputsShown {
		return "", ""
	}
	text = fmt.Sprintf(" The last input delivered to %s by %s was %s.",
		exit.Node, report.Seconds(exit.At), strings.Join(last, "; "))
	return text, name
}
