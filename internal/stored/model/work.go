package model

import (
	"math"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/trace"
)

// Work sums what each actor has done under load. Its memory does not grow with the length of a run.
//
// It takes both the records and the metrics, and uses the higher sum, because either may be incomplete. A killed node
// logs no final metrics. The records omit the time of a live stdout actor, handlers that never return, and the messages
// that a sampled trace leaves out. An interval of metrics counts in proportion to its part under load.
type Work struct {
	load     Period
	observed Period                  // the time that the records and the metrics cover
	actors   map[[2]string]*workSums // by node and path
}

// ActorWork is what one actor has done under load.
type ActorWork struct {
	Handled  int64
	Busy     time.Duration // the time in its handlers
	Share    float64       // Busy as a fraction of [Work.Span]
	Peak     float64       // the same fraction for its busiest second
	TookTime bool          // a handler has taken time, even if that was not under load
}

type workSums struct {
	recorded, measured struct {
		handled float64
		busy    time.Duration
	}
	peak         float64
	second       int           // the second of the latest record
	busyInSecond time.Duration // the busy time so far in that second
	tookTime     bool
}

// NewWork returns empty sums for the period of a [Run.Load].
func NewWork(load Period) *Work {
	return &Work{load: load, observed: Period{Forever, -Forever}, actors: make(map[[2]string]*workSums)}
}

func (w *Work) sumsOf(node, path string) *workSums {
	sums := w.actors[[2]string{node, path}]
	if sums == nil {
		sums = new(workSums)
		w.actors[[2]string{node, path}] = sums
	}
	return sums
}

func (w *Work) observe(from, until time.Duration) {
	w.observed = Period{min(w.observed.From, from), max(w.observed.Until, until)}
}

// Add takes a record. The records of each actor must be in chronological order.
func (w *Work) Add(e *trace.Record) {
	if !e.Crossing() || e.Took > 0 { // The other records may come from the network's journal, and not from a node.
		w.observe(e.At, e.At+e.Took)
	}
	if !e.Handled() && e.Kind != trace.Send {
		return
	}

	sums := w.sumsOf(e.Node, e.Actor)
	busy := w.load.Overlap(e.At, e.At+e.Took)
	if w.load.Holds(e.At) {
		sums.recorded.handled++
	}
	sums.recorded.busy += busy
	sums.tookTime = sums.tookTime || e.Took > 0

	for second, part := range histogram.BySecond(max(e.At, w.load.From), busy) {
		if second != sums.second {
			sums.second = second
			sums.busyInSecond = 0
		}
		sums.busyInSecond += part
		sums.peak = max(sums.peak, min(sums.busyInSecond.Seconds(), 1))
	}
}

// AddMetrics takes a line of metrics.
func (w *Work) AddMetrics(line *trace.MetricsLine) {
	w.observe(line.At-line.Interval, line.At)
	share := float64(w.load.Overlap(line.At-line.Interval, line.At)) / float64(line.Interval)

	for _, m := range line.Actors {
		sums := w.sumsOf(line.Node, m.Path)
		second := trace.ActorMetrics{Span: max(line.Interval, time.Second), Metrics: m}
		sums.measured.handled += share * float64(m.Handled)
		sums.measured.busy += time.Duration(share * float64(m.Busy))
		sums.tookTime = sums.tookTime || m.Busy > 0
		sums.peak = max(sums.peak, share*second.BusyShare())
	}
}

// Span returns the time under load, without any part before the logs begin or after they end. It is always positive.
func (w *Work) Span() time.Duration {
	switch {
	case w.observed.From < w.observed.Until:
		return max(w.load.Overlap(w.observed.From, w.observed.Until), 1)
	case w.load.Until != Forever:
		return w.load.Until - w.load.From
	}
	return 1
}

// Of returns the work of an actor.
func (w *Work) Of(node, path string) ActorWork {
	sums := w.sumsOf(node, path)
	busy := max(sums.recorded.busy, sums.measured.busy)
	share := min(float64(busy)/float64(w.Span()), 1)
	return ActorWork{
		Handled:  int64(math.Round(max(sums.recorded.handled, sums.measured.handled))),
		Busy:     busy,
		Share:    share,
		Peak:     max(sums.peak, share),
		TookTime: sums.tookTime,
	}
}
