// Package top shows the metrics of a cluster's actors as a table, for `eddy top`.
//
// A [History] collects the metrics from the logs of a run. A [View] selects, folds and sorts them into a [Table], which
// is printed, or drawn by [Interact]. Everything belongs to one goroutine.
package top

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/histogram"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// History holds the metrics of one run. For a node that logs no metrics lines, such as a simulated one, it computes
// them from the node's trace records.
type History struct {
	watcher *trace.Watcher
	logs    *trace.Watcher // reads the logs; it equals watcher until they are read again
	nodes   map[string]*nodeHistory
	end     time.Duration // the end of the latest interval of any node
	load    *model.Period // the time under load, which has no bounds if it is unknown; nil until the run has finished
	work    *model.Work   // nil while load is nil
}

// linesMax is the number of intervals that are kept of each node. The totals cover all.
const linesMax = 3600

type nodeHistory struct {
	lines   []*trace.MetricsLine // in the order of time
	totals  map[string]*trace.ActorMetrics
	loaded  map[string]*trace.ActorMetrics // like totals, for intervals that lie mostly in the load or hold most of it
	logged  bool                           // the lines come from the log, not from records
	open    map[int]map[string]*counting   // without logged lines: the seconds that may still get records
	next    int                            // the first second that has no line yet
	waiting map[int]int                    // without logged lines: the input that waited at each full second
	reason  string                         // the latest reason for which input waited or was rejected
}

// counting collects the records of one actor in one second.
type counting struct {
	actor.Metrics
	waits  histogram.Histogram
	types  map[string]actor.TypeMetrics
	reason string // for stdin, the reason for the latest rejection
}

// Open starts to read the directory of a run, or log files.
func Open(paths ...string) (*History, error) {
	watcher, err := trace.Watch(paths...)
	if err != nil {
		return nil, err
	}
	h := &History{watcher: watcher, logs: watcher, nodes: make(map[string]*nodeHistory)}
	return h, h.Update()
}

// Running reports whether the run is still in progress.
func (h *History) Running() bool { return h.watcher.Running() }

// Settle waits until it is known whether single log files are still being written: until they grow, or have been
// unchanged for a few seconds. The directory of a run needs no wait, because its results mark the end.
func (h *History) Settle() error {
	for end := h.end; h.watcher.Dir() == "" && h.Running() && h.end == end; {
		time.Sleep(settleEvery)
		if err := h.Update(); err != nil {
			return err
		}
	}
	return nil
}

const settleEvery = 50 * time.Millisecond

// End returns the time of the latest metrics, or 0 if there are none.
func (h *History) End() time.Duration { return h.end }

// Update reads what the nodes have logged since the last call.
func (h *History) Update() error {
	if h.load == nil && h.watcher.Finished() {
		h.restartWithLoad()
	}
	err := h.logs.Poll(h.addRecord, h.addLine)
	if !h.Running() {
		h.closeAllSeconds()
	}
	return err
}

// closeAllSeconds turns the remaining records of a finished run into lines, up to the same second for every node.
func (h *History) closeAllSeconds() {
	last := 0
	for _, n := range h.nodes {
		for second := range n.open {
			last = max(last, second+1)
		}
	}

	for name, n := range h.nodes {
		h.closeSeconds(name, n, last)
	}
}

// restartWithLoad makes the next poll read the logs from their beginning, because only a finished run shows which part
// of them was under load. If the run cannot be opened, its load remains unknown.
func (h *History) restartWithLoad() {
	run := model.Open(h.watcher.Dir())
	if run.Err() != nil {
		return
	}
	if logs, err := trace.Watch(h.watcher.Dir()); err == nil {
		h.load = new(run.Load())
		h.logs = logs
		h.work = model.NewWork(*h.load)
		clear(h.nodes)
	}
}

func newNodeHistory() *nodeHistory {
	return &nodeHistory{
		totals:  make(map[string]*trace.ActorMetrics),
		loaded:  make(map[string]*trace.ActorMetrics),
		open:    make(map[int]map[string]*counting),
		waiting: make(map[int]int),
	}
}

func (h *History) node(name string) *nodeHistory {
	n := h.nodes[name]
	if n == nil {
		n = newNodeHistory()
		h.nodes[name] = n
	}
	return n
}

func (h *History) addLine(line *trace.MetricsLine) {
	n := h.node(line.Node)
	if !n.logged {
		*n = *newNodeHistory()
		n.logged = true
	}

	line = withInput(line)
	if h.work != nil {
		h.work.AddMetrics(line)
	}
	h.keep(n, line)
}

func (h *History) keep(n *nodeHistory, line *trace.MetricsLine) {
	n.lines = append(n.lines, line)
	if len(n.lines) > linesMax {
		n.lines = n.lines[1:]
	}

	isLoaded := h.isUnderLoad(line)
	for _, m := range line.Actors {
		if n.totals[m.Path] == nil {
			empty := trace.ActorMetrics{Node: line.Node, Path: m.Path}
			n.totals[m.Path] = new(empty)
			n.loaded[m.Path] = new(empty)
		}
		n.totals[m.Path].Add(&m, line.Interval)
		if isLoaded {
			n.loaded[m.Path].Add(&m, line.Interval)
		}
	}

	n.reason = cmp.Or(line.Input.Reason, n.reason)
	h.end = max(h.end, line.At)
}

// isUnderLoad reports whether the interval of a line lies mostly in the load, or holds most of it.
func (h *History) isUnderLoad(line *trace.MetricsLine) bool {
	loadTime := h.loadTime()
	return loadTime > 0 && 2*h.load.Overlap(line.At-line.Interval, line.At) >= min(line.Interval, loadTime)
}

func (h *History) addRecord(e *trace.Record) {
	isImmediateInput := e.Actor == trace.Stdin && e.Waited == 0
	if e.Level != "" || isImmediateInput {
		return
	}

	if h.work != nil {
		h.work.Add(e)
	}
	n := h.node(e.Node)
	if n.logged {
		return
	}

	second := max(int(e.At/time.Second), n.next)
	h.closeSeconds(e.Node, n, second-1) // the records of different actors are slightly out of order
	if e.Actor == trace.Stdin {
		n.addInput(e, second)
		return
	}

	n.addRejection(e, second)
	c := n.counting(second, e.Actor)
	switch {
	case e.Handled() || e.Kind == trace.Send:
		c.Handled++
		for at, took := range histogram.BySecond(e.At, e.Took) {
			n.counting(max(at, second), e.Actor).Busy += took
		}
		t := c.types[e.Type]
		c.types[e.Type] = actor.TypeMetrics{Type: e.Type, Handled: t.Handled + 1, Busy: t.Busy + e.Took}
		c.Depth = max(e.Depth-1, 0)
		c.Deepest = max(c.Deepest, e.Depth)
		c.waits.Add(e.Waited)
	case e.Kind == trace.Drop:
		c.Rejected++
	case e.Kind == trace.Restart:
		c.Restarts++
	}
}

// counting returns the counts of an actor in a second, and creates them if needed.
func (n *nodeHistory) counting(second int, path string) *counting {
	if n.open[second] == nil {
		n.open[second] = make(map[string]*counting)
	}
	c := n.open[second][path]
	if c == nil {
		c = &counting{Path: path, types: make(map[string]actor.TypeMetrics)}
		n.open[second][path] = c
	}
	return c
}

// closeSeconds turns the records of the seconds before until into lines.
func (h *History) closeSeconds(name string, n *nodeHistory, until int) {
	for !n.logged && n.next < until {
		seconds := 1
		if len(n.open) == 0 { // one line covers a gap, however long it is
			seconds = until - n.next
		}

		actors := n.open[n.next]
		delete(n.open, n.next)
		n.next += seconds
		line := &trace.MetricsLine{
			Node:     name,
			At:       time.Duration(n.next) * time.Second,
			Interval: time.Duration(seconds) * time.Second,
		}

		for path := range n.totals {
			if actors[path] == nil {
				line.Actors = append(line.Actors, actor.Metrics{Path: path})
			}
		}
		for _, c := range actors {
			c.summarise()
			line.Input.Reason = cmp.Or(c.reason, line.Input.Reason)
			line.Actors = append(line.Actors, c.Metrics)
		}
		slices.SortFunc(line.Actors, func(a, b actor.Metrics) int { return strings.Compare(a.Path, b.Path) })
		h.keep(n, line)
	}
}

// summarise completes the metrics of a second with the quantiles of the waits and the sorted types.
func (c *counting) summarise() {
	c.WaitP50 = c.waits.Quantile(0.5)
	c.WaitP99 = c.waits.Quantile(0.99)
	c.WaitMax = c.waits.Max

	if len(c.types) > 0 {
		types := slices.SortedFunc(maps.Values(c.types), func(a, b actor.TypeMetrics) int {
			return strings.Compare(a.Type, b.Type)
		})
		c.Types = &types
	}
}

// loadTime returns the duration of the load, or 0 if it is unknown.
func (h *History) loadTime() time.Duration {
	if h.load == nil || h.load.Until == model.Forever {
		return 0
	}
	return h.load.Until - h.load.From
}

// underLoad returns the metrics of a node's actors under load. The counts of rejections and restarts remain totals.
func (h *History) underLoad(n *nodeHistory) map[string]*trace.ActorMetrics {
	sums := make(map[string]*trace.ActorMetrics)
	for path, total := range n.totals {
		work := h.work.Of(total.Node, path)
		sum := *n.loaded[path]
		sum.Handled = work.Handled
		sum.Busy = work.Busy
		sum.Span = h.work.Span()
		sum.Rejected = total.Rejected
		sum.Restarts = total.Restarts
		sum.Stuck = 0 // It would count as busy time. A row takes it from the total.
		sums[path] = &sum
	}
	return sums
}

// lateMax is how much older than requested the latest line of a node may be. Nodes log at different phases of a second.
const lateMax = 2500 * time.Millisecond

// at returns the metrics of the interval that includes the given time, or of the whole run if that is [WholeRun].
// reasons holds what limited the input of each node. silent lists the nodes that logged nothing then, because they were
// killed or paused. The order of the actors is fixed, because it affects the rounding of their sums, and thereby the
// order of rows that are nearly tied.
func (h *History) at(when time.Duration) (actors []trace.ActorMetrics, reasons map[string]string, silent []string) {
	reasons = make(map[string]string)
	for _, name := range slices.SortedFunc(maps.Keys(h.nodes), trace.CompareNames) {
		n := h.nodes[name]
		if when == WholeRun {
			actors = h.appendTotals(actors, n)
			reasons[name] = n.reason
			continue
		}

		line := n.lineAt(when)
		if line == nil {
			silent = append(silent, name)
			continue
		}

		for _, m := range line.Actors {
			one := trace.ActorMetrics{Node: name, Path: m.Path}
			one.Add(&m, line.Interval)
			n.fillDepth(&one, line.At, nil)
			actors = append(actors, one)
		}
		reasons[name] = line.Input.Reason
	}
	return actors, reasons, silent
}

// appendTotals appends the metrics of a node's actors over the time under load or, if that is unknown, the whole run.
func (h *History) appendTotals(actors []trace.ActorMetrics, n *nodeHistory) []trace.ActorMetrics {
	totals := n.totals
	if h.loadTime() > 0 {
		totals = h.underLoad(n)
	}

	var span time.Duration // An actor that was spawned late counts as idle before that.
	for _, total := range totals {
		span = max(span, total.Span)
	}

	for _, path := range slices.Sorted(maps.Keys(totals)) {
		one := *totals[path]
		one.Span = span
		n.fillDepth(&one, WholeRun, h.load)
		actors = append(actors, one)
	}
	return actors
}

// lineAt returns the line whose interval is at the given time, or nil if the node logged nothing around that time.
func (n *nodeHistory) lineAt(when time.Duration) *trace.MetricsLine {
	if len(n.lines) == 0 {
		return nil
	}

	i, _ := slices.BinarySearchFunc(n.lines, when, func(l *trace.MetricsLine, t time.Duration) int {
		return int(min(max(l.At-t, -1), 1))
	})
	line := n.lines[min(i, len(n.lines)-1)]

	endsTooEarly := line.At < when-lateMax
	beginsTooLate := line.At-line.Interval > when+time.Second
	if endsTooEarly || beginsTooLate {
		return nil
	}
	return line
}
