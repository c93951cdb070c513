package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// HandlerSummary describes the time that the actors with a given path spent
// handling one type of message. Handled and Took are totals. The share and the
// quantiles describe the handlers that began under load.
type HandlerSummary struct {
	Path    string        `json:"path"`
	Type    string        `json:"type"`
	Handled int64         `json:"handled"`
	Took    time.Duration `json:"took_ns"` // total handler time
	Share   float64       `json:"share"`   // the fraction of these actors' time in all handlers
	TookP50 time.Duration `json:"took_p50_ns"`
	TookP99 time.Duration `json:"took_p99_ns"`
	TookMax time.Duration `json:"took_max_ns"`

	handledUnderLoad int64
	tookUnderLoad    time.Duration
}

// handlerTimes holds an actor's handler durations, keyed by message type.
type handlerTimes map[string]*typeTimes

type typeTimes struct {
	handled   int64
	took      time.Duration
	underLoad histogram.Histogram
}

func (t *typeTimes) add(e *trace.Record, load model.Period) {
	t.handled++
	t.took += e.Took
	if load.Holds(e.At) {
		t.underLoad.Add(e.Took)
	}
}

func (t *typeTimes) merge(other *typeTimes) {
	t.handled += other.handled
	t.took += other.took
	t.underLoad.Merge(&other.underLoad)
}

// typesMax limits the number of message types tracked per actor, because peers
// and clients can choose arbitrary type names.
const typesMax = 64

// of returns the times for a type of message, and creates them if necessary.
func (h *handlerTimes) of(messageType string) *typeTimes {
	if (*h)[messageType] == nil && len(*h) >= typesMax {
		messageType = "(other)"
	}

	times := (*h)[messageType]
	if times == nil {
		if *h == nil {
			*h = make(handlerTimes)
		}
		times = new(typeTimes)
		(*h)[messageType] = times
	}
	return times
}

// summaries returns a summary for each message type whose handlers took any
// time, sorted by [compareHandlers].
func (h handlerTimes) summaries(path string) (all []HandlerSummary) {
	var total time.Duration
	for _, times := range h {
		total += times.underLoad.Sum
	}

	for name, times := range h {
		if load := &times.underLoad; times.took > 0 {
			all = append(all, HandlerSummary{
				Path:             path,
				Type:             name,
				Handled:          times.handled,
				Took:             times.took,
				Share:            float64(load.Sum) / float64(max(total, 1)),
				TookP50:          load.Quantile(0.5),
				TookP99:          load.Quantile(0.99),
				TookMax:          load.Max,
				handledUnderLoad: load.Count,
				tookUnderLoad:    load.Sum,
			})
		}
	}

	slices.SortFunc(all, compareHandlers)
	return all
}

// compareHandlers orders summaries by their time under load, longest first.
func compareHandlers(a, b HandlerSummary) int {
	return cmp.Or(
		cmp.Compare(b.tookUnderLoad, a.tookUnderLoad),
		strings.Compare(a.Path, b.Path),
		strings.Compare(a.Type, b.Type),
	)
}

// handlerTable lists the types of messages that took the most time under load.
func (s *Summary) handlerTable(p *timeline.Printer) {
	if len(s.Handlers) == 0 || s.Handlers[0].Share == 0 {
		return
	}

	rows := [][]string{{"actor and message type", "under load", "time", "of actor", "took p50", "p99", "max"}}
	for _, h := range s.Handlers[:min(len(s.Handlers), standOut)] {
		if h.Share == 0 {
			break
		}
		rows = append(rows, []string{
			h.Path + " " + h.Type, grouped(h.handledUnderLoad), timeline.Short(h.tookUnderLoad), percent(h.Share),
			timeline.Short(h.TookP50), timeline.Short(h.TookP99), timeline.Short(h.TookMax),
		})
	}

	p.Line("")
	p.Table(rows)
}
