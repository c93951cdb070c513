package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"
)

// Axis is a flag that varies, with its values.
type Axis struct {
	Flag   string // without dashes
	Values []string
	OfTest bool // a flag of the test, not of the strategy
}

// Configurations is the name of an axis whose values are sets of flags.
const Configurations = "configuration"

// ofStrategy reports whether the axis is a flag of the strategy. A search may try values between, and a configuration
// with another strategy may lack the flag.
func (a Axis) ofStrategy() bool { return !a.OfTest && a.Flag != Configurations && a.Flag != "strategy" }

// NotApplicable stands for the value of a flag that a configuration lacks.
const NotApplicable = "-"

// Grid returns a row for each combination of the axes' values. wrong returns why a configuration cannot run, or nothing
// if it can. Where that names a flag of the strategy, and no value of the axis is right, one row without the flag
// stands for all its values.
func Grid(axes []Axis, wrong func(values []string) string) []Row {
	var rows []Row
	for _, values := range Points(axes) {
		rows = append(rows, Row{Values: values, Skipped: wrong(values)})
	}
	all := slices.Clone(rows)
	for i, r := range all {
		less, why := slices.Clone(r.Values), r.Skipped
		for a := named(axes, why); a >= 0 && less[a] != NotApplicable; a = named(axes, why) {
			less[a] = NotApplicable
			why = wrong(less)
		}
		stands := func(full Row) bool {
			for a, value := range less {
				if value != NotApplicable && value != full.Values[a] {
					return false
				}
			}
			return full.Skipped == ""
		}
		if why == "" && !slices.ContainsFunc(all, stands) {
			rows[i] = Row{Values: less}
		}
	}
	seen := make(map[string]bool)
	return slices.DeleteFunc(rows, func(r Row) bool {
		key := strings.Join(r.Values, "\x00")
		twice := seen[key]
		seen[key] = true
		return twice
	})
}

// named returns the axis of the strategy whose flag an error names first, or -1.
func named(axes []Axis, why string) int {
	for _, word := range strings.FieldsFunc(why, func(c rune) bool { return c != '-' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }) {
		if a := slices.IndexFunc(axes, func(a Axis) bool { return a.ofStrategy() && word == "--"+a.Flag }); a >= 0 {
			return a
		}
	}
	return -1
}

// Points returns every combination of the axes' values. The last axis varies fastest. Without axes there is one point.
func Points(axes []Axis) [][]string {
	points := [][]string{nil}
	for _, axis := range axes {
		var longer [][]string
		for _, point := range points {
			for _, value := range axis.Values {
				longer = append(longer, append(slices.Clone(point), value))
			}
		}
		points = longer
	}
	return points
}

// Row holds the results of a point.
type Row struct {
	Values  []string // of each axis
	Skipped string   // why the point was not run; empty if it was
	Runs    int
	Failed  int      // number of invalid runs
	Failure string   // the failure of the first of them
	Found   []uint64 // seeds of valid runs with a finding that Maelstrom does not check
	Finding string   // of the first of them
	Figures [indexed]Estimate
	Seeds   []Run // all runs, if they are known

	extra [figures - indexed]Estimate // continues Figures
	of    map[uint64]*Run
}

// estimate returns the address of the row's estimate of any figure.
func (r *Row) estimate(f Figure) *Estimate {
	if f < indexed {
		return &r.Figures[f]
	}
	return &r.extra[f-indexed]
}

// Run is a run of a point.
type Run struct {
	Seed    uint64
	Figures Sample
	Extra   Extra
	Failure string           // empty for a valid run
	Finding string           // of a valid run: what Maelstrom does not check
	Busiest string           // the node and the actor of the deepest mailbox
	Types   map[string]int64 // how often each type of message is in a sample of those between nodes

	// Hottest is the actor that was busy for the largest share of the run, and BusyShare is that share. Only processes
	// have them.
	Hottest   string
	BusyShare float64

	Rejecting string // the path of the actor whose mailbox rejected the most messages
	// DeepestWatched is the most messages in a mailbox that the configuration changes. It is nil if that is unknown.
	DeepestWatched *int

	// A search for the capacity has these too. Its Figures are those of the run with the highest rate that kept the bounds.
	Curve          []LoadPoint
	Limit          string // what prevented a higher rate
	GeneratorLimit bool   // that was the load generator, not the nodes
}

// value returns any figure of the run, or NaN if the run did not measure it.
func (r *Run) value(f Figure) float64 {
	if f < indexed {
		return r.Figures[f]
	}
	if x, measured := r.Extra[f.String()]; measured {
		return x
	}
	return math.NaN()
}

// setValue sets any figure of the run. NaN means that the run did not measure it.
func (r *Run) setValue(f Figure, x float64) {
	switch {
	case f < indexed:
		r.Figures[f] = x
	case math.IsNaN(x):
		delete(r.Extra, f.String())
	case r.Extra == nil:
		r.Extra = Extra{f.String(): x}
	default:
		r.Extra[f.String()] = x
	}
}

// Collect summarizes the runs of a point. Only valid runs count for the figures.
func Collect(values []string, runs []Run) Row {
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Compare(a.Seed, b.Seed) })
	row := Row{Values: values, Runs: len(runs), Seeds: runs}
	for _, r := range runs {
		switch {
		case r.Failure != "":
			row.Failed++
			row.Failure = cmp.Or(row.Failure, r.Failure)
		case r.Finding != "":
			row.Found = append(row.Found, r.Seed)
			row.Finding = cmp.Or(row.Finding, r.Finding)
		}
	}
	for _, f := range allFigures() {
		*row.estimate(f) = estimated(row.measured(f))
	}
	return row
}

// measured returns a figure of the valid runs that have it.
func (r Row) measured(f Figure) (values []float64) {
	for _, run := range r.Seeds {
		if x := run.value(f); run.Failure == "" && !math.IsNaN(x) {
			values = append(values, x)
		}
	}
	return values
}

// hottest returns the actor that was the busiest in most runs of the row, and its median share in those runs.
func (r *Row) hottest() (path string, share float64) {
	shares := make(map[string][]float64)
	for _, run := range r.Seeds {
		if run.Hottest == "" {
			continue
		}
		if shares[run.Hottest] = append(shares[run.Hottest], run.BusyShare); len(shares[run.Hottest]) > len(shares[path]) {
			path = run.Hottest
		}
	}
	return path, Median(shares[path])
}

// perOp returns the messages between nodes per operation, by type. Replies count as their requests.
func (r Row) perOp() map[string]float64 {
	means := make(map[string]float64)
	valid := float64(r.Runs - r.Failed)
	for _, run := range r.Seeds {
		sampled := int64(0)
		for _, n := range run.Types {
			sampled += n
		}
		for kind, n := range run.Types {
			if run.Failure == "" {
				means[strings.TrimSuffix(kind, "_ok")] += run.Figures[MessagesPerOp] * float64(n) / float64(sampled) / valid
			}
		}
	}
	return means
}

// Measured reports whether the point has the figures that the chart shows.
func (r Row) Measured() bool {
	return r.Skipped == "" && r.Figures[MessagesPerOp].N > 0 && (r.Figures[MedianMs].N > 0 || r.Figures[RequestMedianMs].N > 0)
}

// Sweep is a grid and its results, in the order of [Points].
type Sweep struct {
	Command []string // the arguments of eddy bench that repeat it
	Axes    []Axis
	Rows    []Row
	Goal    Goal // by which rows are ranked; the zero value ranks them by messages per op
	Looks   int  // how often a look at the ranks has decided, or will, whether to make more runs
	// Baseline is the index of the row with which the table compares the others.
	Baseline int

	// HeavierCommand and NeverFills complete the headline of a sweep with a [Sweep.LightLoad]. The first is a command
	// whose load fills the mailboxes. The second is set if much heavier loads were tried, and did not fill them.
	HeavierCommand string
	NeverFills     bool

	LoadBounds LoadPoint // the bounds on the latencies of a search for the capacity; 0 for none
}

// Find returns the index of the first row that has all of the given values, each as flag=value or alone. Without any it
// is the first row that was run.
func (s Sweep) Find(text string) (int, error) {
	for i, r := range s.Rows {
		known := slices.Concat(r.Values, strings.Fields(s.label(&r)))
		for _, value := range r.Values {
			known = append(known, strings.Fields(value)...)
		}
		unknown := func(word string) bool { return !slices.Contains(known, word) }
		if r.Skipped == "" && (slices.Contains(known, text) || !slices.ContainsFunc(strings.Fields(text), unknown)) {
			return i, nil
		}
	}
	return 0, fmt.Errorf("%s matches no row: expected a row's flags, such as %s", text, s.label(&s.Rows[0]))
}

// made returns the indices of the rows that have runs.
func (s Sweep) made() (rows []int) {
	for i, r := range s.Rows {
		if r.Skipped == "" {
			rows = append(rows, i)
		}
	}
	return rows
}

// onFrontier marks the rows on the Pareto frontier: no other row has both fewer messages per op and a lower latency.
// Points with an invalid run are not on it.
func onFrontier(rows []Row, latency Figure) []bool {
	on := make([]bool, len(rows))
	eligible := func(r Row) bool { return r.Measured() && r.Failed == 0 }
	for i, r := range rows {
		on[i] = eligible(r)
		for _, other := range rows {
			if on[i] && eligible(other) && dominates(other, r, latency) {
				on[i] = false
			}
		}
	}
	return on
}

// dominates reports whether a is better than b in one figure and not worse in the other.
func dominates(a, b Row, latency Figure) bool {
	x, y := a.typical(MessagesPerOp), b.typical(MessagesPerOp)
	s, t := a.typical(latency), b.typical(latency)
	return x <= y && s <= t && (x < y || s < t)
}
