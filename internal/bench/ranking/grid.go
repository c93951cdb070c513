package ranking

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"eddy/internal/base/setting"
)

// Axis is a flag that a sweep varies, together with its values.
type Axis struct {
	Flag   string // the flag's name, without leading dashes
	Values []string
	OfTest bool // the flag belongs to the test rather than to the strategy
}

// Configurations is the name of an axis whose values are sets of flags.
const Configurations = "configuration"

// HasSameFlag reports whether two axes vary the same flag.
func (a Axis) HasSameFlag(b Axis) bool { return a.Flag == b.Flag && a.OfTest == b.OfTest }

// ofStrategy reports whether the axis is a flag of the strategy. Such a flag may not apply to configurations with
// another strategy.
func (a Axis) ofStrategy() bool { return !a.OfTest && a.Flag != Configurations && a.Flag != "strategy" }

// isSearched reports whether a search may try intermediate values on the axis.
func (a Axis) isSearched() bool { return a.ofStrategy() || a.ofTickers() }

// NotApplicable is the axis value for a flag that does not apply to a configuration.
const NotApplicable = "-"

// Grid returns a row for each combination of the axes' values. The function wrong returns the reason why a
// configuration cannot run, or "" if it can. If the reason names a strategy flag and none of that flag's values is
// valid, Grid replaces the affected rows with a single row that omits the flag. So it does for the flags that do not
// apply to [OwnService].
func Grid(axes []Axis, wrong func(values []string) string) []Row {
	var rows []Row
	for _, values := range Points(axes) {
		if IsOwnService(axes, values) {
			omitProgramFlags(axes, values)
		}
		rows = append(rows, Row{Values: values, Skipped: wrong(values)})
	}

	all := slices.Clone(rows)
	for i, r := range all {
		if r.Skipped == "" {
			continue
		}

		fewer := slices.Clone(r.Values)
		why := r.Skipped
		for a := named(axes, why); a >= 0 && fewer[a] != NotApplicable; a = named(axes, why) {
			fewer[a] = NotApplicable
			why = wrong(fewer)
		}

		isValidMatch := func(full Row) bool { return full.Skipped == "" && matches(full.Values, fewer) }
		if why == "" && !slices.ContainsFunc(all, isValidMatch) {
			rows[i] = Row{Values: fewer}
		}
	}
	return withoutDuplicates(rows)
}

// OwnService stands for Eddy's own service among the programs that a sweep compares.
const OwnService = "eddy"

// OfPrograms reports whether the values of the axis are the programs of --bin. A service may have its own flag --bin.
func (a Axis) OfPrograms() bool { return a.OfTest && a.Flag == "bin" }

// IsOwnService reports whether the configuration with the given values runs [OwnService].
func IsOwnService(axes []Axis, values []string) bool {
	a := slices.IndexFunc(axes, Axis.OfPrograms)
	return a >= 0 && values[a] == OwnService
}

// omitProgramFlags removes the values that are meant for the user's programs: their flags, and their actors' options.
func omitProgramFlags(axes []Axis, values []string) {
	for a, axis := range axes {
		if !axis.OfTest || axis.ofActors() {
			values[a] = NotApplicable
		}
	}
}

// matches reports whether full has the same value as partial on every axis that applies to partial.
func matches(full, partial []string) bool {
	for a, value := range partial {
		if value != NotApplicable && value != full[a] {
			return false
		}
	}
	return true
}

// withoutDuplicates removes the rows that have the same values as an earlier one.
func withoutDuplicates(rows []Row) []Row {
	seen := make(map[string]bool)
	return slices.DeleteFunc(rows, func(r Row) bool {
		key := strings.Join(r.Values, "\x00")
		twice := seen[key]
		seen[key] = true
		return twice
	})
}

// named returns the index of the first strategy axis whose flag is mentioned in an error message, or -1 if there is
// none.
func named(axes []Axis, why string) int {
	isSeparator := func(c rune) bool { return c != '-' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	for _, word := range strings.FieldsFunc(why, isSeparator) {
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

// Row holds the results for one point of the grid.
type Row struct {
	Values  []string // one value for each axis
	Skipped string   // why the point was not run; empty if it was
	Runs    int
	Failed  int               // number of invalid runs
	Failure string            // the failure of the first invalid run
	Found   []uint64          // seeds of valid runs with a finding that Maelstrom does not check
	Finding string            // the finding of the first such run
	Metrics [indexed]Estimate // the estimate of each metric
	Seeds   []Run             // all runs, if they are known
	Setup   setting.Setup     // what the row ran with, if that is known

	extra       [metricCount - indexed]Estimate // continues Metrics
	lowerBounds []Metric                        // the metrics whose true values may be higher
	earlier     bool                            // the row is from a file of an earlier release; see [Row.possible]
	of          map[uint64]*Run
}

// mean returns the value that represents a metric everywhere: the arithmetic mean of the valid runs, or NaN if there
// are none. A median would hide losses, of which most runs may have none and a few very many.
func (r *Row) mean(f Metric) float64 {
	if e := r.estimate(f); e.N > 0 {
		return e.Mean
	}
	return math.NaN()
}

func (r *Row) isLowerBound(f Metric) bool { return slices.Contains(r.lowerBounds, f) }

// fellShort reports whether at least half of the row's valid runs fell short of the requested rate.
func (r *Row) fellShort() bool { return r.isLowerBound(RequestP99Ms) }

// estimate returns the address of the row's estimate of any metric.
func (r *Row) estimate(f Metric) *Estimate {
	if f < indexed {
		return &r.Metrics[f]
	}
	return &r.extra[f-indexed]
}

// Run holds the results of one run at a point of the grid.
type Run struct {
	Seed    uint64
	Metrics Sample // the metrics of the run
	Extra   Extra
	Failure string           // empty for a valid run
	Finding string           // a problem in a valid run that Maelstrom does not check for
	Busiest string           // the node and the actor that had the deepest mailbox
	Types   map[string]int64 // count of each message type in a sample of the messages between nodes

	// Hottest is the actor that was busy for the largest share of the run, and BusyShare is that share. In the
	// simulator, they need a service time.
	Hottest   string
	BusyShare float64
	Imbalance string // see [testbench.Actors]

	Rejecting string // the path of the actor whose mailbox rejected the most messages
	// DeepestWatched is the greatest depth reached by a mailbox whose settings the configuration changes. It is nil if
	// that is unknown.
	DeepestWatched *int
	Defaults       string // the actor settings that equal the program's own; see [testbench.Actors]

	Late bool // the load generator was so far behind its schedule that the latencies may be too high

	// These fields are set only by a capacity search. In that case Metrics comes from the run with the highest rate
	// that stayed within the bounds.
	Curve          []LoadPoint
	Limit          string // the bottleneck that prevented a higher rate
	GeneratorLimit bool   // the bottleneck was the load generator rather than the nodes
	GoodputNote    string // why there is no goodput at twice the capacity, or what went wrong at that load
}

// value returns any metric of the run, or NaN if the run did not measure it.
func (r *Run) value(f Metric) float64 {
	if f < indexed {
		return r.Metrics[f]
	}
	if x, measured := r.Extra[f.String()]; measured {
		return x
	}
	return math.NaN()
}

// lowerBounds returns the metrics of the run whose true values may be higher.
func (r *Run) lowerBounds() (all []Metric) {
	if r.Extra[stalenessIsLowerBound] != 0 {
		all = append(all, stalenessMedianMs, stalenessMaxMs)
	}
	if r.GeneratorLimit {
		all = append(all, PerSecond)
	}
	if r.Extra[fellShortOfRate] != 0 {
		all = append(all, atLoad...)
	}
	return all
}

// setValue sets any metric of the run. NaN means that the run did not measure it.
func (r *Run) setValue(f Metric, x float64) {
	switch {
	case f < indexed:
		r.Metrics[f] = x
	case math.IsNaN(x):
		delete(r.Extra, f.String())
	case r.Extra == nil:
		r.Extra = Extra{f.String(): x}
	default:
		r.Extra[f.String()] = x
	}
}

// Collect summarizes the runs at one point of the grid. Only valid runs contribute to the metrics.
func Collect(values []string, runs []Run) Row {
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Compare(a.Seed, b.Seed) })
	row := Row{Values: values, Runs: len(runs), Seeds: runs}

	short := 0 // the number of valid runs that fell short of the rate
	for _, r := range runs {
		if r.Failure == "" {
			row.lowerBounds = distinct(append(row.lowerBounds, r.lowerBounds()...))
			short += int(r.Extra[fellShortOfRate])
		}
		switch {
		case r.Failure != "":
			row.Failed++
			row.Failure = cmp.Or(row.Failure, r.Failure)
		case r.Finding != "":
			row.Found = append(row.Found, r.Seed)
			row.Finding = cmp.Or(row.Finding, r.Finding)
		}
	}

	mostKeptRate := 2*short < row.Runs-row.Failed
	if mostKeptRate { // A few slow runs do not describe the configuration.
		row.lowerBounds = slices.DeleteFunc(row.lowerBounds, func(f Metric) bool { return slices.Contains(atLoad, f) })
	}
	for _, f := range allMetrics() {
		*row.estimate(f) = estimated(row.measured(f))
	}
	return row
}

// measured returns the values of a metric in the valid runs that measured it.
func (r *Row) measured(f Metric) []float64 {
	values := make([]float64, 0, len(r.Seeds))
	for i := range r.Seeds {
		if x := r.Seeds[i].value(f); r.Seeds[i].Failure == "" && !math.IsNaN(x) {
			values = append(values, x)
		}
	}
	return values
}

// hottest returns the actor that was the busiest in most runs of the row, and its median share in those runs.
func (r *Row) hottest() (path string, share float64) {
	shares := make(map[string][]float64)
	for _, run := range r.Seeds {
		hottest := foldShard(run.Hottest)
		if hottest == "" {
			continue
		}

		shares[hottest] = append(shares[hottest], run.BusyShare)
		if len(shares[hottest]) > len(shares[path]) {
			path = hottest
		}
	}
	return path, Median(shares[path])
}

// Measured reports whether the row was run and measured both messages per operation and a median latency.
func (r Row) Measured() bool {
	hasMedian := r.Metrics[MedianMs].N > 0 || r.Metrics[RequestMedianMs].N > 0
	return r.Skipped == "" && r.Metrics[MessagesPerOp].N > 0 && hasMedian
}

// Sweep is a grid and its results, in the order of [Points].
type Sweep struct {
	Command []string // the eddy bench arguments that reproduce the sweep
	Axes    []Axis
	Rows    []Row
	Goal    Goal // ranks the rows; the zero value ranks them by messages per op
	Looks   int  // number of times that the ranks are examined to decide whether to add runs
	// Baseline is the index of the row with which the table compares the others. Under another condition, the
	// row with the same settings takes its place.
	Baseline int

	// Doubt is a clause that says why the results may be wrong. If it is set, the headline begins with it, and every
	// file has it.
	Doubt string

	LoadBounds LoadPoint // the latency bounds of a capacity search; 0 means no bound

	// Earlier is the benchmark with which the page, the Markdown and the JSON compare this one. It may be nil.
	Earlier *Earlier

	servedIsEstimate bool      // see [Sweep.estimateServed]
	storedModel      string    // empty unless the sweep was read from a file; see [Sweep.model]
	contents         *contents // set only in the copy that a ranking holds, whose rows do not change
}

// Find returns the index of the first row that was run and has all the values in text. Each value is written either as
// flag=value or by itself. An empty text matches any row.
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
