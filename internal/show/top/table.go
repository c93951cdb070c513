package top

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"eddy/actor"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/actorkit/imbalance"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// Special values of [View.At].
const (
	Now      time.Duration = math.MaxInt64 // selects the latest interval, or the whole run if it has finished
	WholeRun time.Duration = math.MinInt64
)

// Sorts are the values of [View.Sort].
var Sorts = []string{"busy", "rate", "depth", "wait", "rejected", "restarts", "name"}

// Folds are the values of [View.Fold]. "links" merges the actors of a node whose paths differ only in a node name or a
// number, and "nodes" also merges the nodes.
var Folds = []string{"links", "nodes", "none"}

// View selects and arranges the rows of a table.
type View struct {
	At     time.Duration // a time in the run, Now or WholeRun
	Sort   string
	Fold   string
	Nodes  string // a list with commas; empty for all
	Filter string // a part of the actor's path, a pattern with *, or the name of a node; empty for all
}

// Row is one actor, or several that are folded. Counts and rates are sums; the other fields are maxima.
type Row struct {
	Node      string        `json:"node"`
	Actor     string        `json:"actor"`
	Actors    int           `json:"actors"`
	PerSecond float64       `json:"messages_per_second"`
	Busy      float64       `json:"busy_share"`
	Depth     int           `json:"depth"`
	Deepest   int           `json:"deepest"`
	WaitP99   time.Duration `json:"wait_p99_ns"`
	Rejected  int64         `json:"rejected"`
	Restarts  int64         `json:"restarts"`
	Stuck     time.Duration `json:"stuck_ns"`
	Reason    string        `json:"reason,omitempty"` // for stdin, what limits the node

	// Types holds the handler time by type of message, the largest first. The times are always totals.
	Types []actor.TypeMetrics `json:"types,omitempty"`
	total trace.ActorMetrics  // the sum of the row's actors, for Types
	shown trace.ActorMetrics  // the same for the time that the table describes
}

// Table is the state of a cluster at one time, or over a whole run.
type Table struct {
	Run       string        `json:"run,omitempty"`
	Running   bool          `json:"running"`
	WholeRun  bool          `json:"whole_run"`
	At        time.Duration `json:"at_ns"`
	UnderLoad time.Duration `json:"under_load_ns,omitempty"` // if set, the span of rates, busy shares, depths and waits
	Nodes     int           `json:"nodes"`
	Silent    []string      `json:"silent,omitempty"` // nodes without metrics at this time
	Rows      []Row         `json:"actors"`
	Imbalance string        `json:"imbalance,omitempty"` // describes a shard that is much busier than the others
}

// Table returns the table for a view. Stuck actors come first, and then the input of nodes that reject requests.
func (h *History) Table(v View) *Table {
	t := &Table{Run: h.watcher.Dir(), Running: h.Running(), At: min(v.At, h.end), Nodes: len(h.nodes), Rows: []Row{}}
	t.WholeRun = v.At == WholeRun || (v.At == Now && !t.Running)
	when := t.At
	if t.WholeRun {
		when = WholeRun
		t.At = h.end
		t.UnderLoad = h.loadTime()
	}

	actors, reasons, silent := h.at(when)
	t.Silent = silent

	index := make(map[[2]string]int)
	var loads []imbalance.Load
	for i := range actors {
		a := &actors[i]
		if !v.selects(a) {
			continue
		}
		loads = append(loads, imbalance.Load{Node: a.Node, Path: a.Path, Handled: a.Handled, Busy: a.Busy})

		key := [2]string{a.Node, a.Path}
		if v.Fold != "none" {
			key[1] = h.pattern(a.Path)
		}
		if v.Fold == "nodes" {
			key[0] = "*"
		}
		if _, known := index[key]; !known {
			index[key] = len(t.Rows)
			t.Rows = append(t.Rows, Row{Node: key[0], Actor: key[1]})
		}

		row := &t.Rows[index[key]]
		total := a
		if t.WholeRun {
			total = h.nodes[a.Node].totals[a.Path]
		}
		row.add(a, total)
		if a.Path == trace.Stdin {
			row.Reason = cmp.Or(row.Reason, reasons[a.Node])
		}
	}

	t.Imbalance = imbalance.Describe(loads)
	slices.SortFunc(t.Rows, func(a, b Row) int {
		return cmp.Or(
			cmp.Compare(b.Stuck, a.Stuck),
			cmp.Compare(b.rejectedInput(), a.rejectedInput()),
			cmp.Compare(b.key(v.Sort), a.key(v.Sort)),
			tieBreak(v.Sort, &a, &b),
			trace.CompareNames(a.Node, b.Node),
			strings.Compare(a.Actor, b.Actor),
		)
	})
	return t
}

// rejectedInput returns 1 if the row is the input of a node that has rejected requests, and otherwise 0.
func (r *Row) rejectedInput() int64 {
	if r.Actor != trace.Stdin {
		return 0
	}
	return min(r.Rejected, 1)
}

// tieBreak puts the more active row first, unless the table is sorted by name.
func tieBreak(sort string, a, b *Row) int {
	if sort == "name" {
		return 0
	}
	return cmp.Compare(b.PerSecond, a.PerSecond)
}

func (v *View) selects(a *trace.ActorMetrics) bool {
	if v.Nodes != "" && !slices.Contains(strings.Split(v.Nodes, ","), a.Node) {
		return false
	}
	matched, _ := path.Match(v.Filter, a.Path)
	return matched || v.Filter == a.Node || strings.Contains(a.Path, v.Filter)
}

// pattern replaces the node names and numbers in a path with *, if they are a whole part or end one, as in peer-n1.
func (h *History) pattern(actorPath string) string {
	parts := strings.Split(actorPath, "/")
	for i, part := range parts {
		name := part[strings.LastIndexAny(part, "-_.:")+1:]
		digits := strings.TrimPrefix(name, "n")
		isNumber := digits != "" && strings.Trim(digits, "0123456789") == ""

		if i > 0 && h.nodes[part] != nil {
			parts[i] = "*"
		} else if h.nodes[name] != nil || isNumber {
			parts[i] = strings.TrimSuffix(part, name) + "*"
		}
	}
	return strings.Join(parts, "/")
}

func (r *Row) add(a, total *trace.ActorMetrics) {
	r.Actors++
	r.PerSecond += a.PerSecond()
	r.Rejected += a.Rejected
	r.Restarts += a.Restarts

	if !actorpath.IsWorker(a.Path) {
		r.Depth = max(r.Depth, a.Depth)
		r.Deepest = max(r.Deepest, a.Deepest)
	}
	r.Busy = max(r.Busy, a.BusyShare())
	r.WaitP99 = max(r.WaitP99, a.WaitP99)
	r.Stuck = max(r.Stuck, total.Stuck)

	r.shown.Add(&a.Metrics, 0)
	r.total.Add(&total.Metrics, 0)
	if r.total.Types != nil {
		r.Types = *r.total.Types
	}
}

// mainType returns the type of message that took most of the row's handler time, with its share of that time. For
// stdin, it returns what the input waits for.
func (r *Row) mainType() string {
	if r.Reason != "" {
		return "(" + report.ClipRunes(r.Reason, 80) + ")"
	}
	if r.Actor == actorpath.Handlers && len(r.Types) > 0 {
		return r.requestTypes()
	}

	var all time.Duration
	for _, t := range r.Types {
		all += t.Busy
	}
	if all <= 0 {
		return "-"
	}
	return fmt.Sprintf("%3.0f%% %s", 100*float64(r.Types[0].Busy)/float64(all), report.ClipRunes(r.Types[0].Type, 40))
}

// requestTypes lists the types of requests that a node's handlers have served, with their shares of the handler time.
// In a simulation, where handlers take no time, it lists only the names.
func (r *Row) requestTypes() string {
	var all time.Duration
	busy := make(map[string]time.Duration)
	for _, t := range r.Types {
		busy[actorpath.RequestType(t.Type)] += t.Busy
		all += t.Busy
	}

	names := slices.SortedFunc(maps.Keys(busy), func(a, b string) int {
		return cmp.Or(cmp.Compare(busy[b], busy[a]), strings.Compare(a, b))
	})
	for i, name := range names {
		names[i] = report.ClipRunes(name, 40)
		if all > 0 {
			names[i] = fmt.Sprintf("%.0f%% %s", 100*float64(busy[name])/float64(all), names[i])
		}
	}
	return strings.Join(names, ", ")
}

func (r *Row) key(sort string) float64 {
	switch sort {
	case "busy":
		return r.Busy
	case "rate":
		return r.PerSecond
	case "depth":
		return float64(r.Depth) + float64(r.Deepest)/float64(r.Deepest+1)
	case "wait":
		return float64(r.WaitP99)
	case "rejected":
		return float64(r.Rejected)
	case "restarts":
		return float64(r.Restarts)
	}
	return 0
}

// WriteText writes the table with at most limit rows, or with all if limit is 0.
func (t *Table) WriteText(w io.Writer, limit int) error {
	lines := t.lines()
	if more := len(t.Rows) - limit; limit > 0 && more > 0 {
		lines = append(lines[:1+limit], fmt.Sprintf("and %d more rows; --list 0 shows all", more))
	}
	if len(t.Rows) == 0 {
		lines = []string{"No actor matches."}
	}
	if t.Imbalance != "" {
		lines = append(lines, t.Imbalance+".")
	}

	_, err := io.WriteString(w, t.title()+"\n"+strings.Join(lines, "\n")+"\n")
	return err
}

func (t *Table) title() string {
	when := fmt.Sprintf("at %.0f s", t.At.Seconds())
	if t.UnderLoad > 0 {
		seconds := math.Round(10*t.UnderLoad.Seconds()) / 10
		when = fmt.Sprintf("over %g s under load, with the p99 of the worst second", seconds)
	} else if t.WholeRun {
		when = fmt.Sprintf("over %.0f s, with the p99 of the worst second", t.At.Seconds())
	}
	if t.Running {
		when += ", running"
	}

	title := report.Plural(t.Nodes, "node", "nodes") + " " + when
	if len(t.Silent) > 0 {
		title += "; no metrics from " + strings.Join(t.Silent[:min(len(t.Silent), 8)], ", ")
	}
	return report.OneLine(title)
}

// cells returns the texts in the columns of a row.
func (r Row) cells() []string {
	count := func(n int64) string {
		if n == 0 {
			return "-"
		}
		return report.Grouped(int(n))
	}

	r.Types = nil // The text describes only the time that the table shows.
	if r.shown.Types != nil {
		r.Types = *r.shown.Types
	}

	stuck := "-"
	if r.Stuck > 0 {
		stuck = fmt.Sprintf("%.0f s", r.Stuck.Seconds())
	}

	rate := fmt.Sprintf("%.1f", r.PerSecond)
	if r.Actor == trace.Stdin { // Its messages are not counted.
		rate = "-"
	} else if r.PerSecond >= 1000 {
		rate = report.Grouped(int(r.PerSecond))
	}

	return []string{
		report.ClipRunes(r.Node, 20),
		report.ClipRunes(r.Actor, 60),
		fmt.Sprint(r.Actors),
		rate,
		fmt.Sprintf("%.1f%%", 100*r.Busy),
		count(int64(r.Depth)),
		count(int64(r.Deepest)),
		timeline.Short(r.WaitP99),
		count(r.Rejected),
		count(r.Restarts),
		stuck,
		r.mainType(),
	}
}

// lines returns the heading and a line for each row.
func (t *Table) lines() []string {
	cells := [][]string{{
		"node", "actor", "of", "msg/s", "busy", "depth", "max", "wait p99", "rejected", "restarts", "stuck",
		"most time in",
	}}
	for _, r := range t.Rows {
		cells = append(cells, r.cells())
	}

	widths := make([]int, len(cells[0]))
	for _, row := range cells {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}

	lines := make([]string, len(cells))
	for n, row := range cells {
		lines[n] = fmt.Sprintf("%-*s %-*s", widths[0], row[0], widths[1], row[1])
		for i := 2; i < len(row)-1; i++ {
			lines[n] += fmt.Sprintf(" %*s", widths[i], row[i])
		}
		lines[n] += " " + row[len(row)-1]
	}
	return lines
}
