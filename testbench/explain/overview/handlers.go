package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/testbench/explain/timeline"
)

// HandlerSummary describes the time that the actors with a given path spent
// handling one type of message.
type HandlerSummary struct {
	Path    string        `json:"path"`
	Type    string        `json:"type"`
	Handled int64         `json:"handled"`
	Took    time.Duration `json:"took_ns"` // total handler time
	Share   float64       `json:"share"`   // Took as a fraction of these actors' time in all handlers
	TookP50 time.Duration `json:"took_p50_ns"`
	TookP99 time.Duration `json:"took_p99_ns"`
	TookMax time.Duration `json:"took_max_ns"`
}

// handlerTimes holds an actor's handler durations, keyed by message type.
type handlerTimes map[string]*histogram.Histogram

// typesMax limits the number of message types tracked per actor, because peers
// and clients can choose arbitrary type names.
const typesMax = 64

func (h *handlerTimes) of(messageType string) *histogram.Histogram {
	if (*h)[messageType] == nil && len(*h) >= typesMax {
		messageType = "(other)"
	}
	times := (*h)[messageType]
	if times == nil {
		if times = new(histogram.Histogram); *h == nil {
			*h = make(handlerTimes)
		}
		(*h)[messageType] = times
	}
	return times
}

// summaries returns a summary for each message type whose handlers took any
// time, sorted by [compareHandlers].
func (h handlerTimes) summaries(path string) (all []HandlerSummary) {
	var total time.Duration
	for _, times := range h {
		total += times.Sum
	}
	for name, times := range h {
		if times.Sum > 0 {
			all = append(all, HandlerSummary{
				Path: path, Type: name, Handled: times.Count, Took: times.Sum, Share: float64(times.Sum) / float64(total),
				TookP50: times.Quantile(0.5), TookP99: times.Quantile(0.99), TookMax: times.Max,
			})
		}
	}
	slices.SortFunc(all, compareHandlers)
	return all
}

// compareHandlers orders summaries by total time, longest first.
func compareHandlers(a, b HandlerSummary) int {
	return cmp.Or(cmp.Compare(b.Took, a.Took), strings.Compare(a.Path, b.Path), strings.Compare(a.Type, b.Type))
}

// handlerTable lists the types of messages that took the most time.
func (s *Summary) handlerTable(p *timeline.Printer) {
	if len(s.Handlers) == 0 {
		return
	}
	rows := [][]string{{"actor and message type", "handled", "time", "of actor", "took p50", "p99", "max"}}
	for _, h := range s.Handlers[:min(len(s.Handlers), 2*standOut)] {
		rows = append(rows, []string{h.Path + " " + h.Type, grouped(h.Handled), timeline.Short(h.Took), percent(h.Share),
			timeline.Short(h.TookP50), timeline.Short(h.TookP99), timeline.Short(h.TookMax)})
	}
	p.Table(rows)
	p.Line("")
}
