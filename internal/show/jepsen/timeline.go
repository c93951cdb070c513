package jepsen

import (
	_ "embed"
	"fmt"
	"html"
	"io"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/workload/history"
)

const timelineMax = 10_000

//go:embed timeline.html
var timelineHead string

// writeTimeline writes timeline.html, which has a column of operations for each
// process. Time runs from top to bottom.
func writeTimeline(w io.Writer, workload string, h history.History) error {
	pairs, err := h.Pair()
	if err != nil {
		return err
	}

	var processes []int
	count := 0
	for _, op := range h {
		if op.Type == history.Invoke || op.Process == history.Nemesis {
			count++
		}
		if !slices.Contains(processes, op.Process) {
			processes = append(processes, op.Process)
		}
	}

	slices.Sort(processes)
	column := map[int]int{}
	for i, process := range processes {
		column[process] = i
	}

	cut := ""
	if count > timelineMax {
		cut = fmt.Sprintf(" These are the first %d of %d operations.", timelineMax, count)
	}
	head := strings.NewReplacer("{workload}", html.EscapeString(workload), "{cut}", cut)
	if _, err := head.WriteString(w, timelineHead); err != nil {
		return err
	}

	shown := 0
	for i := 0; i < len(h) && shown < timelineMax; i++ {
		op := &h[i]
		if op.Type != history.Invoke && op.Process != history.Nemesis {
			continue
		}
		shown++

		done := op
		rows := 1
		if at, ended := pairs.Of(i); ended {
			done = &h[at]
			rows = at - i
		} else if op.Type == history.Invoke {
			rows = len(h) - i
		}
		if err := writeBox(w, column[op.Process], i, rows, op, done); err != nil {
			return err
		}
	}
	_, err = io.WriteString(w, "</main>\n")
	return err
}

// These constants limit the length of a box's text and tooltip.
const (
	boxBytesMax     = 80
	tooltipBytesMax = 1000
)

func writeBox(w io.Writer, column, row, rows int, op, done *history.Op) error {
	outcome := done.Type.String()
	if done.Type == history.Invoke {
		outcome = history.Info.String()
	}

	request := string(appendOpValue(nil, op))
	reply := ""
	tooltip := fmt.Sprintf("%s\n%v", appendOp(nil, op), op.Time.Round(time.Microsecond))
	if done != op {
		reply = string(appendOpValue(nil, done))
		if reply == request || request == "nil" {
			request = ""
		}
		took := (done.Time - op.Time).Round(time.Microsecond)
		tooltip = fmt.Sprintf("%s\n%s\nafter %v", appendOp(nil, op), appendOp(nil, done), took)
	}

	text := fmt.Sprintf("%s %s %s %s",
		appendProcess(nil, op.Process), op.F, prose.Truncate(request, boxBytesMax), prose.Truncate(reply, boxBytesMax))
	const format = "<a class=%s id=i%d href=#i%[2]d style=\"left:%.2frem;top:%dpx;height:%dpx\" title=\"%s\">%s</a>\n"
	_, err := fmt.Fprintf(w, format, outcome, done.Index, 7.2*float64(column), 16*row, 16*rows,
		html.EscapeString(prose.Truncate(tooltip, tooltipBytesMax)), html.EscapeString(text))
	return err
}
