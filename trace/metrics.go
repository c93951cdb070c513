package trace

import (
	"bytes"
	"cmp"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor"
)

// MetricsLine is one line of a node's log with the metrics of its actors. Nodes write one per second under `eddy test`.
type MetricsLine struct {
	Node     string          `json:"node"`
	At       time.Duration   `json:"-"` // the end of the interval, since the run began
	Interval time.Duration   `json:"interval_ns"`
	Actors   []actor.Metrics `json:"actors"`
	// ReaderBusy is the time in which the node's stdin reader decoded and routed messages.
	ReaderBusy time.Duration `json:"reader_busy_ns,omitempty"`
	// Overrides are the values of --actor that the node applies to these actors.
	Overrides []string `json:"overrides,omitempty"`
	// Defaults are those of their settings that have changed no actor, such as "gossip:mailbox=256".
	Defaults []string `json:"defaults,omitempty"`
	// Groups are the patterns of the overrides that have matched a group of shards and, followed by ":interval",
	// those that have set the interval of a ticker.
	Groups []string `json:"groups,omitempty"`
	// Input is zero if no message had to wait for admission.
	Input InputMetrics `json:"input,omitzero"`
}

// InputMetrics describes the queue in which a node's input waits for admission while the node is busy.
type InputMetrics struct {
	Waiting      int           `json:"waiting,omitempty"` // messages in the queue at the end of the interval
	WaitingBytes int           `json:"waiting_bytes,omitempty"`
	Rejected     int64         `json:"rejected,omitempty"`    // clients' requests that got error 11 in the interval
	WaitMax      time.Duration `json:"wait_max_ns,omitempty"` // the longest wait in the interval
	Reason       string        `json:"reason,omitempty"`      // the bottleneck, such as "its actor gossip is busy"
}

// metricsKey occurs in every metrics line. Searching for it is much faster than parsing the other lines.
var metricsKey = []byte(`"interval_ns"`)

// EachMetricsLine passes every metrics line to the callback, one log file at a time. The callback may retain m.
func (r *Run) EachMetricsLine(each func(m *MetricsLine) error) error {
	p := newParser()
	for _, path := range r.Logs {
		err := r.eachLine(path, func(line []byte, _ bool) error {
			if !bytes.Contains(line, metricsKey) || p.parse(line) != lineMetrics {
				return nil
			}
			if m := p.metrics(path, r.began); m != nil {
				return each(m)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// metrics decodes the metrics line that the parser has just read from a log. It returns nil if the line is malformed.
func (p *parser) metrics(log string, began int64) *MetricsLine {
	m := &MetricsLine{At: time.Duration(p.record.Time - began)}
	if json.Unmarshal(p.record.Raw, m) != nil || m.Interval <= 0 {
		return nil
	}
	m.Node = cmp.Or(m.Node, strings.TrimSuffix(filepath.Base(log), ".log"))
	return m
}

// ActorMetrics are the metrics of one actor of one node, summed over several intervals. Quantiles cannot be summed, so
// WaitP50 and WaitP99 are those of the worst interval. Depth and Stuck come from the last interval.
type ActorMetrics struct {
	Node string        `json:"node"`
	Span time.Duration `json:"span_ns"` // total duration of the summed intervals
	actor.Metrics
}

// Add adds the metrics of a later interval.
func (a *ActorMetrics) Add(m *actor.Metrics, interval time.Duration) {
	a.Span += interval
	a.Handled += m.Handled
	a.Busy += m.Busy
	a.Rejected += m.Rejected
	a.Restarts += m.Restarts

	a.Depth = m.Depth
	a.Stuck = m.Stuck

	a.Deepest = max(a.Deepest, m.Deepest)
	a.WaitP50 = max(a.WaitP50, m.WaitP50)
	a.WaitP99 = max(a.WaitP99, m.WaitP99)
	a.WaitMax = max(a.WaitMax, m.WaitMax)

	if m.Types != nil {
		a.addTypes(*m.Types)
	}
}

// typesMax limits the number of message types that are summed for one actor.
const typesMax = 256

// addTypes replaces a.Types with a new list, because copies of a share the old one.
func (a *ActorMetrics) addTypes(more []actor.TypeMetrics) {
	var all []actor.TypeMetrics
	if a.Types != nil {
		all = slices.Clone(*a.Types)
	}

	for _, m := range more {
		if i := slices.IndexFunc(all, func(t actor.TypeMetrics) bool { return t.Type == m.Type }); i >= 0 {
			all[i].Handled += m.Handled
			all[i].Busy += m.Busy
		} else if len(all) < typesMax {
			all = append(all, m)
		}
	}

	slices.SortStableFunc(all, func(a, b actor.TypeMetrics) int { return cmp.Compare(b.Busy, a.Busy) })
	a.Types = &all
}

// BusyShare returns the fraction of the time in which the actor was handling messages, from 0 to 1.
func (a *ActorMetrics) BusyShare() float64 {
	// Older nodes count the time of a handler only when it returns.
	return min(float64(max(a.Busy, a.Stuck))/float64(max(a.Span, 1)), 1)
}

// PerSecond returns the number of messages that the actor handled per second.
func (a *ActorMetrics) PerSecond() float64 { return float64(a.Handled) / max(a.Span, 1).Seconds() }

// Metrics sums the metrics lines whose interval ends in the range (from, to], for each actor of each node. If to is 0,
// the range extends to the end of the run. The result is sorted by node and path, and is empty if the nodes logged no
// metrics.
func (r *Run) Metrics(from, to time.Duration) ([]ActorMetrics, error) {
	type key struct{ node, path string }
	index := make(map[key]int)
	var all []ActorMetrics

	err := r.EachMetricsLine(func(line *MetricsLine) error {
		isTooLate := to != 0 && line.At > to
		if line.At <= from || isTooLate {
			return nil
		}
		for _, m := range line.Actors {
			i, known := index[key{line.Node, m.Path}]
			if !known {
				i = len(all)
				index[key{line.Node, m.Path}] = i
				all = append(all, ActorMetrics{Node: line.Node, Path: m.Path})
			}
			all[i].Add(&m, line.Interval)
		}
		return nil
	})

	slices.SortFunc(all, func(a, b ActorMetrics) int {
		return cmp.Or(CompareNames(a.Node, b.Node), strings.Compare(a.Path, b.Path))
	})
	return all, err
}
