package sweep_test

// This test draws tables of measurements, and checks each printed headline against its printed table, as a reader
// would. It uses only exported names and never asks for the ranking, so a copy of this file runs on earlier releases.

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
	"eddy/testbench/many/sweep"
)

// These are the rules that the test checks.
const (
	ruleFirstRank  = "the recommended row has the first rank"
	ruleConditions = "no sentence compares rows under different conditions"
	ruleQuotes     = "a quoted measurement is in the table, in its row"
	ruleAllQuotes  = "every number in the headline belongs to a known kind of claim"
	ruleDirection  = "a gain is better in the table, and a cost is worse"
	ruleEqualRows  = "if all rows are equal, none is recommended"
	ruleOrder      = "the order of the rows does not change a winner"
	ruleOneAnswer  = "each condition has exactly one of the five answers"
	ruleRanks      = "the answer agrees with the ranks and the marks"
	ruleNameOnce   = "no sentence names a row twice"
	rulePlainMet   = "no cell says met if a missed run cost the row its rank"
	ruleRowNumber  = "no text refers to a row by its number"
)

// These are the five answers.
const (
	winner         = "a winner"
	tie            = "a tie"
	tooFewRuns     = "too few runs"
	noEffect       = "no effect"
	noneAcceptable = "no row is acceptable"
)

// margin is the key under which the test counts the narrow latencies in headlines.
const margin = "a narrow latency"

// answerWords has the words by which a reader recognises each answer.
var answerWords = map[string][]string{
	winner:         {"Use ⟦", "The results are best with ⟦"},
	tie:            {"No difference that matters"},
	tooFewRuns:     {"Too few runs"},
	noEffect:       {"No effect"},
	noneAcceptable: {"No row is acceptable"},
}

func TestHeadlineAgreesWithTheTable(t *testing.T) {
	seen := make(map[string]int)
	broken := make(map[string]int)
	tables := 0
	for seed := range testscale.Sweep(200, 2000, 2000, 50_000) {
		tables++
		faults := checkSeed(seed, seen)
		for _, rule := range slices.Sorted(maps.Keys(faults)) {
			broken[rule]++
			if broken[rule] == 1 {
				t.Errorf("seed %d breaks the rule %q: %s", seed, rule, faults[rule])
			}
		}
	}
	for _, rule := range slices.Sorted(maps.Keys(broken)) {
		t.Errorf("%d of %d tables break the rule %q, want none", broken[rule], tables, rule)
	}

	t.Logf("%d tables had: %v", tables, seen)
	for answer := range answerWords {
		if got, want := seen[answer], tables/20; got < want {
			t.Errorf("the answer %q was given %d times, want at least %d", answer, got, want)
		}
	}
	for _, subject := range []string{ruleConditions, ruleQuotes, ruleDirection, ruleEqualRows, rulePlainMet, margin} {
		if got, want := seen[subject], tables/100; got < want {
			t.Errorf("%q was checked %d times, want at least %d", subject, got, want)
		}
	}
}

func TestHeadlineAgreesWithTablesThatOnceContradictedIt(t *testing.T) {
	for seed, fault := range map[uint64]string{
		1797:  "rounding hid a cost",
		2803:  "rounding hid the metric in which a row looked better",
		15338: "the winner missed the target for messages on average",
		39391: "a bound ordered mailboxes that had no effect",
	} {
		for rule, violation := range checkSeed(seed, make(map[string]int)) {
			t.Errorf("seed %d, in which %s, breaks the rule %q: %s", seed, fault, rule, violation)
		}
	}
}

// checkSeed draws a table, and returns a description of its first violation of each rule. It counts in seen the
// answers, and the cases to which a rule applied.
func checkSeed(seed uint64, seen map[string]int) map[string]string {
	rng := rand.New(rand.NewPCG(seed, 0))
	b := drawBenchmark(rng)

	r := read(b.sweep(), seen)
	r.checkAnswers()
	r.checkMarks()
	if number := rowNumber.FindString(strings.Join(strings.Fields(r.text), " ")); number != "" {
		r.fail(ruleRowNumber, "the text has %q", number)
	}

	reordered := b.reordered(rng).sweep()
	got := winners(reordered.Axes, parseHeadline(reordered.Axes, reordered.Headline()))
	if want := winners(r.Axes, r.headline); !slices.Equal(got, want) {
		r.fail(ruleOrder, "the winners are %q, but %q in this order:\n%s", want, got, reordered.Table())
	}
	return r.faults
}

var rowNumber = regexp.MustCompile(`\b[Rr]ows? \d+`)

// Drawing a benchmark.

// choices and conditions are the axes that a benchmark may have.
var (
	choices = []sweep.Axis{
		{Flag: "strategy", Values: []string{"star", "line", "tree", "mesh"}},
		{Flag: "interval", Values: []string{"50ms", "200ms", "1s", "5s"}},
		{Flag: "gossip/link/*:mailbox", Values: []string{"1", "16", "64", "256"}, OfTest: true},
		{Flag: "log:shards", Values: []string{"1", "2", "4", "8"}, OfTest: true},
		{Flag: "bin", Values: []string{"./old", "./new", "./mine", "./theirs"}, OfTest: true},
		{Flag: "topology", Values: []string{"grid", "line", "total", "tree4"}, OfTest: true},
		{Flag: sweep.Configurations, Values: []string{
			"(default)", "--fanout 3", "--acks all --retry 2s",
			"--acks cumulative --fanout 12 --retry 750ms --compress --batch-max 4096",
		}},
	}
	conditions = []sweep.Axis{
		{Flag: "node-count", Values: []string{"3", "5", "15", "25"}, OfTest: true},
		{Flag: "rate", Values: []string{"10", "100", "1000", "4000"}, OfTest: true},
		{Flag: "latency", Values: []string{"0", "20", "100", "300"}, OfTest: true},
		{Flag: "nemesis", Values: []string{"none", "partition", "kill", "pause"}, OfTest: true},
		{Flag: "gossip:service-time", Values: []string{"100us", "1ms", "4ms", "9ms"}, OfTest: true},
	}
)

func isCondition(axis sweep.Axis) bool {
	return slices.ContainsFunc(conditions, func(c sweep.Axis) bool { return c.Flag == axis.Flag })
}

// usual has the value around which each metric is drawn.
var usual = []struct {
	metric        sweep.Figure
	value         float64
	onlyProcesses bool
}{
	{sweep.MessagesPerOp, 12, false},
	{sweep.MedianMs, 200, false},
	{sweep.MaxMs, 500, false},
	{sweep.RequestMedianMs, 1, false},
	{sweep.RequestP99Ms, 4, false},
	{sweep.PerSecond, 2000, true},
	{sweep.CPUPerThousand, 0.2, true},
	{sweep.PeakMiB, 30, true},
}

// benchmark describes how the measurements of a table arise. The runs of a row do not depend on its position.
type benchmark struct {
	seed      uint64
	axes      []sweep.Axis
	goal      sweep.Goal
	runs      int
	processes bool

	// behaviour maps each "flag=value" to one that has the same effect. In the simulator, that gives equal rows.
	behaviour map[string]string
	effects   map[sweep.Figure]float64 // how far the rows differ in each metric, on a logarithmic scale
	noise     float64                  // how far the runs of a row differ
	depth     float64                  // the number of messages in the deepest mailbox

	// These are the probabilities that a row has some property.
	zeros, rejects, losesRequests, fallsShort float64
	// These are the probabilities that a run has some property.
	outliers, failures, findings float64
}

func pick[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

func shuffled[T any](rng *rand.Rand, values []T) []T {
	values = slices.Clone(values)
	rng.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
	return values
}

func drawBenchmark(rng *rand.Rand) benchmark {
	b := benchmark{
		seed:      rng.Uint64(),
		goal:      drawGoal(rng),
		runs:      1 + rng.IntN(8),
		processes: rng.IntN(3) == 0,
		behaviour: make(map[string]string),
		effects:   make(map[sweep.Figure]float64),
		noise:     pick(rng, 0, 0.002, 0.002, 0.05, 0.15, 0.4),
		depth:     pick(rng, 1.0, 10, 400),

		zeros:         pick(rng, 0, 0, 0, 0.1),
		rejects:       pick(rng, 0, 0, 0.5),
		losesRequests: pick(rng, 0, 0, 0, 0.5),
		fallsShort:    pick(rng, 0, 0, 0, 0, 0.4),
		outliers:      pick(rng, 0, 0, 0, 0.05),
		failures:      pick(rng, 0, 0, 0, 0, 0.03, 0.4),
		findings:      pick(rng, 0, 0, 0, 0, 0, 0.1),
	}

	strongest := pick(rng, 0.01, 0.7, 0.7, 2)
	for _, metric := range usual {
		b.effects[metric.metric] = min(strongest, pick(rng, 0, 0, 0.1, 0.3, 0.7, 2))
	}

	count := 1 + rng.IntN(3)
	for _, axis := range shuffled(rng, slices.Concat(choices, conditions))[:count] {
		// More axes have fewer values each, because the time to rank a table grows with the square of its rows.
		all := axis.Values
		axis.Values = shuffled(rng, all)[:2+rng.IntN(4-count)]
		if count == 3 && len(b.axes) == 0 && rng.IntN(4) == 0 {
			axis.Values = shuffled(rng, all)[:3]
		}
		b.axes = append(b.axes, axis)

		distinct := pick(rng, 1, 2, 4, 4, 4) // With 1, the nodes ignore the flag.
		for n, value := range axis.Values {
			b.behaviour[axis.Flag+"="+value] = axis.Flag + "=" + axis.Values[n%distinct]
		}
	}
	return b
}

// drawGoal returns no goal, that of a challenge, or a chosen one, which may also show the targets of a challenge.
func drawGoal(rng *rand.Rand) sweep.Goal {
	var targets sweep.Targets
	targets[sweep.MessagesPerOp] = pick(rng, 13.0, 30, 30)
	targets[sweep.MedianMs] = pick(rng, 190.0, 220, 400, 1000)
	targets[sweep.MaxMs] = pick(rng, 550.0, 600, 2000)
	challenge := targets.Goal()

	switch rng.IntN(3) {
	case 0:
		return sweep.Goal{}
	case 1:
		return challenge
	}

	objective := pick(rng, sweep.MessagesPerOp, sweep.MaxMs, sweep.RequestP99Ms, sweep.RefusedMessages)
	return sweep.Goal{
		Objective: objective,
		Chosen:    true,
		Bounds:    pick(rng, nil, challenge.Bounds[:1], challenge.Bounds),
		Shown:     pick(rng, nil, nil, challenge.Shown),
	}
}

// reordered returns the benchmark with its axes and their values in another order.
func (b benchmark) reordered(rng *rand.Rand) benchmark {
	b.axes = shuffled(rng, b.axes)
	for a := range b.axes {
		b.axes[a].Values = shuffled(rng, b.axes[a].Values)
	}
	return b
}

func (b benchmark) sweep() sweep.Sweep {
	s := sweep.Sweep{Axes: b.axes, Goal: b.goal}
	for _, values := range sweep.Points(b.axes) {
		s.Rows = append(s.Rows, sweep.Collect(values, b.runsOf(values)))
	}
	return s
}

// source returns random numbers that depend only on the benchmark and on a set of flags.
func (b benchmark) source(stream uint64, flags []string) *rand.Rand {
	hash := fnv.New64a()
	fmt.Fprint(hash, stream, slices.Sorted(slices.Values(flags)))
	return rand.New(rand.NewPCG(b.seed, hash.Sum64()))
}

// runsOf returns the runs of a row.
func (b benchmark) runsOf(values []string) (runs []sweep.Run) {
	var flags, behaviours []string
	for a, axis := range b.axes {
		flags = append(flags, axis.Flag+"="+values[a])
		behaviours = append(behaviours, b.behaviour[flags[a]])
	}

	truth := b.trueRun(b.source(0, behaviours))
	if slices.Contains(flags, "gossip/link/*:mailbox=64") {
		truth.Defaults = "gossip/link/*:mailbox=64"
	}

	noise := b.source(1, behaviours)
	if b.processes { // Equal configurations of processes do not give equal results.
		noise = b.source(1, flags)
	}
	for n := range b.runs {
		run := b.disturbed(truth, noise)
		run.Seed = uint64(n + 1)
		runs = append(runs, run)
	}
	return runs
}

// trueRun returns the results that a row would have without noise.
func (b benchmark) trueRun(rng *rand.Rand) (run sweep.Run) {
	for f := range run.Figures {
		run.Figures[f] = math.NaN()
	}
	for _, metric := range usual {
		value := metric.value * math.Exp(b.effects[metric.metric]*rng.NormFloat64())
		if rng.Float64() < b.zeros {
			value = 0
		}
		if b.processes || !metric.onlyProcesses {
			run.Figures[metric.metric] = value
		}
	}

	run.Figures[sweep.DeepestMailbox] = b.depth
	run.Figures[sweep.RefusedMessages] = 0
	if rng.Float64() < b.rejects {
		run.Figures[sweep.RefusedMessages] = pick(rng, 1.0, 4, 500, 560)
	}

	run.Extra = sweep.Extra{"unserved requests": 0, "rate reached": 100}
	if rng.Float64() < b.losesRequests {
		run.Extra["unserved requests"] = pick(rng, 4.0, 30)
	}
	if rng.Float64() < b.fallsShort {
		run.Extra["rate reached"] = pick(rng, 40.0, 80)
		run.Extra["fell short of the rate"] = 1
	}
	return run
}

// disturbed returns a run with noise, which may also be invalid or have a finding.
func (b benchmark) disturbed(run sweep.Run, rng *rand.Rand) sweep.Run {
	factor := func() float64 {
		if rng.Float64() < b.outliers {
			return pick(rng, 0.0, 3, 100)
		}
		return math.Exp(b.noise * rng.NormFloat64())
	}

	for _, metric := range usual {
		run.Figures[metric.metric] *= factor()
	}
	run.Figures[sweep.RefusedMessages] = math.Round(run.Figures[sweep.RefusedMessages] * factor())

	run.Extra = maps.Clone(run.Extra)
	unserved := min(100, run.Extra["unserved requests"]*factor())
	run.Extra["unserved requests"] = unserved
	run.Extra["served requests"] = (100 - unserved) * run.Extra["rate reached"] / 100

	if rng.Float64() < b.failures {
		run.Failure = "values were lost"
	} else if rng.Float64() < b.findings {
		run.Finding = "a reply came twice"
	}
	return run
}

// Reading the table.

// row is a row of the printed table.
type row struct {
	*sweep.Row                   // the runs that were drawn
	rank       string            // empty if the table has no ranks
	cells      map[string]string // the first line of each metric's cell, by its heading without the bounds
}

// rankRange returns the best and the worst rank of a row. An invalid row comes after all others.
func (r *row) rankRange() (first, last int) {
	from, to, _ := strings.Cut(strings.TrimSuffix(r.rank, "*"), "–")
	first, err := strconv.Atoi(from)
	if err != nil {
		return math.MaxInt, math.MaxInt
	}
	last, _ = strconv.Atoi(cmp.Or(to, from))
	return first, last
}

func (r *row) mayBeFirst() bool {
	first, _ := r.rankRange()
	return first == 1
}

// value returns the number in the cell of a metric, or "" if there is no such column.
func (r *row) value(m metric) string {
	value, _, _ := strings.Cut(r.cells[m.heading], " ")
	return value
}

// validValues returns the results of the row's valid runs.
func (r *row) validValues(f sweep.Figure) (values []float64) {
	for _, run := range r.Seeds {
		if run.Failure == "" {
			values = append(values, run.Figures[f])
		}
	}
	return values
}

// missedRuns returns the number of valid runs that have missed an upper limit.
func (r *row) missedRuns(f sweep.Figure, limit float64) int {
	return len(slices.DeleteFunc(r.validValues(f), func(x float64) bool { return x < limit }))
}

// metric has the words for a metric in the table and in sentences.
type metric struct {
	heading   string // without the unit
	noun      string
	predicate string // a pattern for "it sends 2 messages per op", without the subject; empty if the noun is used
	inGoals   string
	metric    sweep.Figure // set if inGoals is
	rises     bool         // higher values are better
}

var metrics = []metric{
	{
		heading: "msgs/op", noun: "number of messages per op", predicate: `sends # messages? per op`,
		inGoals: "messages-per-op", metric: sweep.MessagesPerOp,
	},
	{heading: "median latency", noun: "median latency", inGoals: "median", metric: sweep.MedianMs},
	{heading: "max latency", noun: "maximum latency", inGoals: "max", metric: sweep.MaxMs},
	{heading: "median request", noun: "median request latency"},
	{heading: "p99 request", noun: "p99 request latency"},
	{heading: "ops/s", noun: "throughput", rises: true},
	{heading: "CPU ms per op", noun: "CPU time"},
	{heading: "memory", noun: "memory", predicate: `uses # of memory`},
	{
		heading: "rejected or dropped msgs", noun: "rejected or dropped messages",
		predicate: `rejects or drops # messages?`,
	},
	{heading: "not served", noun: "requests that were not served", predicate: `fails to serve # of the requests`},
	{heading: "load served", noun: "requests served", predicate: `serves # of the requests`, rises: true},
}

// metricCalled returns the metric that has a noun or a name in goals.
func metricCalled(name string) metric {
	for _, m := range metrics {
		if slices.Contains([]string{m.noun, "number of " + m.noun, "share of " + m.noun, m.inGoals}, name) {
			return m
		}
	}
	return metric{heading: name}
}

func metricOf(b sweep.Bound) metric { return metricCalled(strings.Fields(b.String())[0]) }

// reading is a printed benchmark, as a reader understands it.
type reading struct {
	sweep.Sweep
	text     string
	headline []line
	rows     []*row // in the order of the table
	notes    string // the text below the table, on one line

	seen   map[string]int
	faults map[string]string // by rule
}

func (r *reading) fail(rule, format string, args ...any) {
	if r.faults[rule] == "" {
		r.faults[rule] = fmt.Sprintf(format, args...) + "\n\n" + r.text
	}
}

var (
	startsRow     = regexp.MustCompile(`^(-|[≥<]?\d|baseline|same)`)
	unitAndBounds = regexp.MustCompile(`( ms| MiB| %)?( < \S+)*$`)
)

func read(s sweep.Sweep, seen map[string]int) *reading {
	r := &reading{Sweep: s, text: s.Table(), seen: seen, faults: make(map[string]string)}
	printed, rest, _ := strings.Cut(r.text, "\n\n")

	// The printed headline is wrapped, so its lines come from Headline.
	headline := s.Headline()
	if !slices.Equal(strings.Fields(printed), strings.Fields(headline)) {
		r.fail(ruleOneAnswer, "the table does not begin with the headline %q", headline)
	}
	r.headline = parseHeadline(s.Axes, headline)

	table, notes, _ := strings.Cut(rest, "\nEach value is ")
	r.notes = strings.Join(strings.Fields(notes), " ")

	// A heading or a row may take several lines. Only the first line of a row has a value in the last column.
	blocks := [][][]string{nil}
	for _, cells := range splitColumns(strings.Split(table, "\n")) {
		if startsRow.MatchString(cells[len(cells)-1]) {
			blocks = append(blocks, nil)
		}
		blocks[len(blocks)-1] = append(blocks[len(blocks)-1], cells)
	}

	for _, block := range blocks[1:] {
		r.rows = append(r.rows, r.parseRow(blocks[0], block))
	}
	return r
}

// splitColumns splits the lines of a table wherever all of them have two spaces.
func splitColumns(lines []string) (cells [][]string) {
	var isUsed []bool
	for _, line := range lines {
		for at, c := range []rune(line) {
			if at == len(isUsed) {
				isUsed = append(isUsed, false)
			}
			isUsed[at] = isUsed[at] || c != ' '
		}
	}

	starts := []int{0}
	for at := 2; at < len(isUsed); at++ {
		if isUsed[at] && !isUsed[at-1] && !isUsed[at-2] {
			starts = append(starts, at)
		}
	}
	starts = append(starts, len(isUsed))

	for _, line := range lines {
		padded := []rune(fmt.Sprintf("%-*s", len(isUsed), line))
		var parts []string
		for n := range len(starts) - 1 {
			parts = append(parts, strings.TrimSpace(string(padded[starts[n]:starts[n+1]])))
		}
		cells = append(cells, parts)
	}
	return cells
}

// parseRow parses the lines of a row. It panics if they do not name a row that was drawn.
func (r *reading) parseRow(headings, lines [][]string) *row {
	whole := func(block [][]string, column int) string {
		var parts []string
		for _, cells := range block {
			parts = append(parts, cells[column])
		}
		return strings.TrimSpace(strings.Join(parts, " "))
	}

	parsed := &row{cells: make(map[string]string)}
	firstAxis := 0
	if whole(headings, 0) == "rank" {
		parsed.rank = lines[0][0]
		firstAxis = 1
	}
	for column := firstAxis + len(r.Axes); column < len(lines[0]); column++ {
		parsed.cells[unitAndBounds.ReplaceAllString(whole(headings, column), "")] = lines[0][column]
	}

	var name string // It has no spaces, because a cell may wrap anywhere.
	for a := range r.Axes {
		name += strings.ReplaceAll(whole(lines, firstAxis+a), " ", "") + "|"
	}
	for i := range r.Rows {
		if strings.ReplaceAll(strings.Join(r.Rows[i].Values, "|"), " ", "")+"|" == name {
			parsed.Row = &r.Rows[i]
			return parsed
		}
	}
	panic(fmt.Sprintf("no row is called %s:\n%s", name, r.text))
}

// Reading the headline.

// name is the values that a sentence gives for a row, by axis. Those that it leaves out are empty.
type name []string

// or fills the gaps in a name from another one.
func (n name) or(other name) name {
	filled := slices.Clone(n)
	for a := range other {
		filled[a] = cmp.Or(n[a], other[a])
	}
	return filled
}

func (n name) isComplete() bool { return !slices.Contains(n, "") }

// line is a line of the headline.
type line struct {
	text      string // with ⟦N⟧ in place of names[N]
	condition name   // the values at the start of the line
	names     []name
}

var (
	// notNames matches the advice and the remarks that could be mistaken for the name of a row.
	notNames    = regexp.MustCompile(`'\S+:\S+'|, which is the default| for (gossip/link/\*|log|gossip|all actors)`)
	nameOfFlags = regexp.MustCompile(`(?:[Tt]he test's )?⟨\d \d⟩(?:(?: under the test's | )⟨\d \d⟩)*`)
	flagOfName  = regexp.MustCompile(`⟨(\d) (\d)⟩`)
	mention     = regexp.MustCompile(`⟦(\d+)⟧`)
)

// flagMarker returns a replacer that writes ⟨A V⟩ for each spelling of the value V of the axis A.
func flagMarker(axes []sweep.Axis) *strings.Replacer {
	marks := map[string]string{"The default is": "The default is"}
	for a, axis := range axes {
		for v, value := range axis.Values {
			_, key, _ := strings.Cut(axis.Flag, ":")
			spellings := []string{axis.Flag + "=" + value, cmp.Or(key, axis.Flag) + "=" + value}
			if value == "(default)" {
				spellings = []string{"the default", "The default"}
			} else if axis.Flag == sweep.Configurations {
				spellings = []string{value}
			}

			for _, spelling := range spellings {
				marks[spelling] = fmt.Sprintf("⟨%d %d⟩", a, v)
			}
		}
	}

	var pairs []string
	for _, spelling := range slices.Backward(slices.Sorted(maps.Keys(marks))) { // mailbox=16 precedes mailbox=1.
		pairs = append(pairs, spelling, marks[spelling])
	}
	return strings.NewReplacer(pairs...)
}

// parseHeadline finds the names in each line of a headline, and completes them. A name takes the conditions from the
// start of its line, and a rival is named only by the flags in which it differs from the row before.
func parseHeadline(axes []sweep.Axis, headline string) (lines []line) {
	marker := flagMarker(axes)
	for text := range strings.SplitSeq(headline, "\n") {
		l := line{condition: make(name, len(axes))}
		text = marker.Replace(notNames.ReplaceAllString(text, ""))
		if start, rest, _ := strings.Cut(text, ": "); nameOfFlags.FindString(start) == start {
			l.condition = parseName(axes, start)
			text = rest
		}

		var subject name
		l.text = nameOfFlags.ReplaceAllStringFunc(text, func(flags string) string {
			n := parseName(axes, flags).or(l.condition)
			if n.isComplete() {
				subject = n
			}
			l.names = append(l.names, n.or(subject))
			return fmt.Sprintf("⟦%d⟧", len(l.names)-1)
		})
		lines = append(lines, l)
	}
	return lines
}

func parseName(axes []sweep.Axis, flags string) name {
	n := make(name, len(axes))
	for _, m := range flagOfName.FindAllStringSubmatch(flags, -1) {
		a := int(number(m[1]))
		n[a] = axes[a].Values[int(number(m[2]))]
	}
	return n
}

// number parses a printed value. It returns NaN if there is none.
func number(text string) float64 {
	if text == "<1" {
		return 0.5
	}
	x, err := strconv.ParseFloat(strings.TrimPrefix(text, "≥"), 64)
	if err != nil {
		return math.NaN()
	}
	return x
}

// namesIn returns the names in a part of the line.
func (l line) namesIn(text string) (names []name) {
	for _, m := range mention.FindAllStringSubmatch(text, -1) {
		names = append(names, l.names[int(number(m[1]))])
	}
	return names
}

func (l line) answers() (all []string) {
	for answer, phrases := range answerWords {
		for _, phrase := range phrases {
			all = append(all, slices.Repeat([]string{answer}, strings.Count(l.text, phrase))...)
		}
	}
	return all
}

var (
	namesWinner = regexp.MustCompile(`(Use|are best with) ⟦\d+⟧`)
	recommends  = regexp.MustCompile(`\b([Uu]se|[Kk]eep|are best with) (⟦\d+⟧|either|any of these|row \d+)`)
	favours     = regexp.MustCompile(recommends.String() + `|(lead of|[Tt]he best,) ⟦\d+⟧|⟦\d+⟧ beats`)
)

// winners returns the flags of the rows that a headline names as winners, in an order independent of the axes.
func winners(axes []sweep.Axis, headline []line) (all []string) {
	for _, l := range headline {
		for _, n := range l.namesIn(namesWinner.FindString(l.text)) {
			var flags []string
			for a, axis := range axes {
				flags = append(flags, axis.Flag+"="+n[a])
			}
			slices.Sort(flags)
			all = append(all, strings.Join(flags, " "))
		}
	}
	slices.Sort(all)
	return all
}

// Checking the answers.

func (r *reading) onlyConditionsVary() bool {
	return !slices.ContainsFunc(r.Axes, func(axis sweep.Axis) bool { return !isCondition(axis) })
}

// conditionOf returns a text that is equal for rows that may be compared.
func (r *reading) conditionOf(values []string) (text string) {
	if r.onlyConditionsVary() && r.Goal.Chosen {
		return ""
	}
	for a, axis := range r.Axes {
		if isCondition(axis) {
			text += axis.Flag + "=" + values[a] + " "
		}
	}
	return text
}

// groups returns the rows of each condition, in the order of the table.
func (r *reading) groups() map[string][]*row {
	groups := make(map[string][]*row)
	for _, each := range r.rows {
		condition := r.conditionOf(each.Values)
		groups[condition] = append(groups[condition], each)
	}
	return groups
}

// rowsIn returns the rows that a part of a line names.
func (r *reading) rowsIn(l line, text string) (rows []*row) {
	for _, n := range l.namesIn(text) {
		at := slices.IndexFunc(r.rows, func(each *row) bool { return slices.Equal(each.Values, n) })
		if at < 0 {
			r.fail(ruleQuotes, "the name %q does not identify a row", n)
			continue
		}
		rows = append(rows, r.rows[at])
	}
	return rows
}

func (r *reading) checkAnswers() {
	groups := r.groups()
	answers := make(map[string][]string) // by condition
	for _, l := range r.headline {
		condition := r.conditionOf(l.condition)
		answers[condition] = append(answers[condition], l.answers()...)

		r.checkNames(l)
		r.checkRecommendation(l, groups)
		r.checkQuotes(l, groups[condition])
		if all := l.answers(); len(all) == 1 && groups[condition] != nil {
			r.seen[all[0]]++
			r.checkRanks(l, all[0], groups[condition])
		}
	}

	for condition, got := range answers {
		if groups[condition] == nil && got != nil {
			r.fail(ruleOneAnswer, "the answer %q belongs to no single condition", got)
		}
	}
	for condition, group := range groups {
		want := min(1, len(group)-1) // A single row is not compared with anything.
		if got := answers[condition]; len(got) != want {
			r.fail(ruleOneAnswer, "the condition %q has the answers %q, want %d", condition, got, want)
		}
	}
}

// checkNames checks that the rows in a line have the same conditions, and that no sentence repeats one.
func (r *reading) checkNames(l line) {
	rows := r.rowsIn(l, l.text)
	if len(rows) > 1 && r.conditionOf(rows[0].Values) != "" {
		r.seen[ruleConditions]++
	}
	for _, each := range rows {
		if r.conditionOf(each.Values) != r.conditionOf(rows[0].Values) {
			r.fail(ruleConditions, "%q is compared with %q", rows[0].Values, each.Values)
		}
	}

	for sentence := range strings.SplitSeq(l.text, ". ") {
		named := r.rowsIn(l, sentence)
		for n, each := range named {
			if slices.Contains(named[:n], each) {
				r.fail(ruleNameOnce, "%q names %q twice", sentence, each.Values)
			}
		}
	}
}

// checkRecommendation checks the rows that a line recommends or calls the best.
func (r *reading) checkRecommendation(l line, groups map[string][]*row) {
	for _, each := range r.rowsIn(l, strings.Join(favours.FindAllString(l.text, -1), " ")) {
		group := groups[r.conditionOf(each.Values)]
		isBestOfInvalid := each == group[0] && each.rank == "invalid" && !recommends.MatchString(l.text)
		if !each.mayBeFirst() && !isBestOfInvalid {
			r.fail(ruleFirstRank, "%q has the rank %q", each.Values, each.rank)
		}
	}

	group := groups[r.conditionOf(l.condition)]
	if len(group) > 1 && areEqual(group) {
		r.seen[ruleEqualRows]++
		if advice := recommends.FindString(l.text); advice != "" {
			r.fail(ruleEqualRows, "the headline says %q", advice)
		}
	}
}

// areEqual reports whether some rows have had the same results with every seed.
func areEqual(rows []*row) bool {
	results := func(r *row) (text string) {
		for _, run := range r.Seeds {
			text += fmt.Sprintln(run.Figures, run.Extra, run.Failure, run.Finding)
		}
		return text
	}

	first := results(rows[0])
	return !slices.ContainsFunc(rows[1:], func(r *row) bool { return results(r) != first })
}

// isAcceptable reports whether a row is valid, and its means meet the bounds of a chosen goal or else all targets.
func (r *reading) isAcceptable(each *row) bool {
	bounds := r.Goal.Bounds
	if !r.Goal.Chosen {
		bounds = slices.Concat(bounds, r.Goal.Shown)
	}
	isMissed := func(b sweep.Bound) bool { return each.Figures[b.Figure].Mean >= b.Limit }
	return each.rank != "invalid" && !slices.ContainsFunc(bounds, isMissed)
}

// checkRanks checks that the table looks as the answer leads a reader to expect.
func (r *reading) checkRanks(l line, answer string, group []*row) {
	firsts := slices.DeleteFunc(slices.Clone(group), func(each *row) bool { return !each.mayBeFirst() })
	_, last := group[0].rankRange()
	isOpen := func(each *row) bool { return strings.Contains(each.rank, "–") }
	isAlternative := func(each *row) bool {
		isAsCorrect := each.Found == nil || group[0].Found != nil
		return r.isAcceptable(each) && r.missedTargets(each) == nil && isAsCorrect
	}

	switch {
	case answer == winner && (len(firsts) != 1 || last != 1):
		r.fail(ruleRanks, "there is a winner, but %d rows may be first, the best at %s", len(firsts), group[0].rank)
	case answer == tie && len(firsts) < 2:
		r.fail(ruleRanks, "there is a tie, but %d rows have the first rank", len(firsts))
	case answer == tooFewRuns && !slices.ContainsFunc(firsts, isOpen):
		r.fail(ruleRanks, "there are too few runs, but no row that may be first has a range of ranks")
	case answer == noEffect && !slices.Contains(firsts, group[len(group)-1]):
		r.fail(ruleRanks, "there is no effect, but the last row has the rank %s", group[len(group)-1].rank)
	case answer == noneAcceptable && slices.ContainsFunc(group, isAlternative):
		r.fail(ruleRanks, "a row is valid and meets the bounds, but none is acceptable")
	}

	for _, each := range r.rowsIn(l, recommends.FindString(l.text)) {
		if !r.isAcceptable(each) {
			r.fail(ruleRanks, "%q is recommended, but it is invalid or misses a bound", each.Values)
		}
	}
}

// missedTargets returns the targets of the challenge that a row has missed in any run. With a chosen goal there are
// none, because only the means count.
func (r *reading) missedTargets(each *row) (missed []sweep.Bound) {
	for _, b := range slices.Concat(r.Goal.Bounds, r.Goal.Shown) {
		if !r.Goal.Chosen && each.missedRuns(b.Figure, b.Limit) > 0 {
			missed = append(missed, b)
		}
	}
	return missed
}

// checkMarks checks the cells of the rows that have missed a target in a run, and are behind a row that has not.
func (r *reading) checkMarks() {
	for _, group := range r.groups() {
		for _, each := range group {
			if each.rank == "" || each.rank == "invalid" || each.mayBeFirst() || r.missedTargets(group[0]) != nil {
				continue
			}
			for _, b := range r.missedTargets(each) {
				if each.Figures[b.Figure].Mean < b.Limit {
					r.seen[rulePlainMet]++
				}
				if cell := each.cells[metricOf(b).heading]; strings.HasSuffix(cell, " met") {
					r.fail(rulePlainMet, "a run of %q missed %s, but its cell says %q", each.Values, b, cell)
				}
			}
		}
	}
}

// Checking the quotes.

// pattern compiles a regular expression in which # stands for a value with its unit, and § for an upper limit.
func pattern(text string) *regexp.Regexp {
	const value = `((?:at least )?(?:<?\d+(?:\.\d+)?(?:e-\d+)?|no value))(?: ms per op| ms| MiB| ops/s| %)?`
	const bound = `([a-z-]+) < (\d+)(?:ms)?`
	return regexp.MustCompile(strings.NewReplacer("#", value, "§", bound).Replace(text))
}

// claim is a part of a sentence that has numbers.
type claim struct {
	*reading
	match []string // the text, and the groups of the pattern

	sentence string
	owner    *row   // the row that the claim is about
	rival    *row   // the row that owner is compared with
	peers    []*row // the rows that the sentence names, or that it calls the best
	group    []*row
}

// claimKind is a way to quote measurements, with the check for it.
type claimKind struct {
	pattern *regexp.Regexp
	check   func(c claim)
}

var claimKinds = func() []claimKind {
	kinds := []claimKind{
		{pattern(`\(([\w ]+): # and #\)`), claim.checkPair},
		{pattern(`\(([\w ]+): # to #\)`), claim.checkRange},
		{pattern(`§ with #`), func(c claim) { c.expect(c.owner, metricCalled(c.match[1]), c.match[3]) }},
		{pattern(`(\d+) of (\d+) runs? missed §`), claim.checkMissedRuns},
		{pattern(`(\d+) of (\d+) runs? (?:was|were|had) (invalid|a finding)`), claim.checkFlawedRuns},
		{pattern(`(median|maximum) latency \(# of (\d+) ms( in one run)?\)`), claim.checkMargin},
		{pattern(`reached only #`), claim.checkRate},
		{pattern(`(but )?[Ii]ts ([\w ]+?) is #(?: instead of #)?`), func(c claim) {
			c.checkComparison(metricCalled(c.match[2]), c.match[3], c.match[4])
		}},
	}
	for _, m := range metrics {
		if m.predicate != "" {
			text := `(but )?(?:[Ii]t|the cluster) ` + m.predicate + `(?: instead of #)?`
			check := func(c claim) { c.checkComparison(m, c.match[2], c.match[3]) }
			kinds = append(kinds, claimKind{pattern(text), check})
		}
	}
	return kinds
}()

var (
	bestRows   = regexp.MustCompile(`the best (\d+)`)
	aboutRival = regexp.MustCompile(`⟧, where [^:]+`)

	// notResults matches the numbers that are no measurements.
	notResults = pattern(`⟦\d+⟧|§|p99|--seeds 4|less than 15 %|the best \d+|\d+ other rows|[Rr]ow \d+`)
)

// checkQuotes checks every number in a line.
func (r *reading) checkQuotes(l line, group []*row) {
	var favourite *row // the row that "it" stands for at the start of a sentence
	if favoured := r.rowsIn(l, favours.FindString(l.text)); favoured != nil {
		favourite = favoured[0]
	} else if group != nil {
		favourite = group[0]
	}

	for sentence := range strings.SplitSeq(l.text, ". ") {
		c := claim{reading: r, sentence: sentence, peers: r.rowsIn(l, sentence), group: group}

		// A claim is about the first row of its sentence, and compares it with the second, or else with the favourite.
		involved := c.peers
		if strings.HasPrefix(sentence, "It") {
			involved = append([]*row{favourite}, involved...)
		}
		involved = append(slices.Clone(involved), favourite, favourite)
		if best := bestRows.FindStringSubmatch(sentence); best != nil && group != nil {
			c.peers = group[:min(len(group), int(number(best[1])))]
		}

		rest := sentence
		for _, kind := range claimKinds {
			for _, c.match = range kind.pattern.FindAllStringSubmatch(rest, -1) {
				c.owner = involved[0]
				c.rival = involved[1]
				if strings.Contains(aboutRival.FindString(sentence), c.match[0]) {
					c.owner = c.rival
				}
				if c.owner != nil && c.rival != nil {
					kind.check(c)
				}
			}
			rest = kind.pattern.ReplaceAllString(rest, "")
		}

		if strings.ContainsAny(notResults.ReplaceAllString(rest, ""), "0123456789") {
			r.fail(ruleAllQuotes, "the test cannot check %q", rest)
		}
	}
}

// asInTable returns the spelling that a quoted value has in a cell.
var asInTable = strings.NewReplacer("at least ", "≥", "no value", "-").Replace

// expect checks that a row has a quoted value.
func (c claim) expect(each *row, m metric, quoted string) {
	c.seen[ruleQuotes]++
	if got := each.value(m); got != asInTable(quoted) {
		c.fail(ruleQuotes, "the headline has %q, but %q has %q under %q", c.match[0], each.Values, got, m.heading)
	}
}

// checkComparison checks a gain or a cost of the owner. If other is empty, the claim is only the owner's value.
func (c claim) checkComparison(m metric, own, other string) {
	c.expect(c.owner, m, own)
	if other != "" {
		c.expect(c.rival, m, other)
	} else if !strings.Contains(c.sentence, "looks better because "+c.match[0]) {
		return
	}

	c.seen[ruleDirection]++
	gain := number(c.rival.value(m)) - number(c.owner.value(m))
	if m.rises {
		gain = -gain
	}
	if isCost := c.match[1] != ""; gain == 0 || !math.IsNaN(gain) && isCost != (gain < 0) {
		c.fail(ruleDirection, "the headline has %q, and the values are %s and %s",
			c.match[0], c.owner.value(m), c.rival.value(m))
	}
}

// checkPair checks the values of two rows that are named in the same order.
func (c claim) checkPair() {
	if len(c.peers) != 2 {
		c.fail(ruleQuotes, "%q follows %d rows, want 2", c.match[0], len(c.peers))
		return
	}
	c.expect(c.peers[0], metricCalled(c.match[1]), c.match[2])
	c.expect(c.peers[1], metricCalled(c.match[1]), c.match[3])
}

// checkRange checks the best and the worst value of some rows.
func (c claim) checkRange() {
	m := metricCalled(c.match[1])
	ends := []string{asInTable(c.match[2]), asInTable(c.match[3])}

	candidates := c.peers
	if strings.Contains(c.sentence, " other rows") {
		candidates = c.group
	}
	for _, end := range ends {
		if !slices.ContainsFunc(candidates, func(each *row) bool { return each.value(m) == end }) {
			c.fail(ruleQuotes, "the headline has %q, but none of those rows has %s", c.match[0], end)
		}
	}

	for _, each := range c.peers {
		x := number(each.value(m))
		if (x-number(ends[0]))*(x-number(ends[1])) > 0 {
			c.fail(ruleQuotes, "the headline has %q, but %q has %v", c.match[0], each.Values, x)
		}
	}
}

// checkMissedRuns checks a count of runs against the runs themselves, because a cell need not show it.
func (c claim) checkMissedRuns() {
	f := metricCalled(c.match[3]).metric
	want := fmt.Sprint(c.owner.missedRuns(f, number(c.match[4])), " of ", len(c.owner.validValues(f)))
	if got := c.match[1] + " of " + c.match[2]; got != want {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %s", c.match[0], c.owner.Values, want)
	}
}

func (c claim) checkFlawedRuns() {
	count := len(c.owner.Found)
	if c.match[3] == "invalid" {
		count = c.owner.Failed
	}

	want := fmt.Sprint(count, " of ", c.owner.Runs)
	if got := c.match[1] + " of " + c.match[2]; got != want {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %s", c.match[0], c.owner.Values, want)
	}
}

// checkMargin checks a narrow latency. It is the mean, or else the highest result of a run that has met the target.
func (c claim) checkMargin() {
	c.seen[margin]++
	m := metricCalled(c.match[1] + " latency")
	quoted := number(c.match[2])
	limit := number(c.match[3])
	if quoted+0.5 < 0.85*limit {
		c.fail(ruleQuotes, "the headline has %q, which is not narrow", c.match[0])
	}
	if c.match[4] == "" {
		c.expect(c.owner, m, c.match[2])
		return
	}

	met := slices.DeleteFunc(c.owner.validValues(m.metric), func(x float64) bool { return x >= limit })
	if highest := slices.Max(append(met, 0)); math.Abs(quoted-highest) > 0.5 {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %v", c.match[0], c.owner.Values, highest)
	}
}

// checkRate checks the rate of a row whose clients fell behind. A note below the table has it.
func (c claim) checkRate() {
	if !strings.Contains(c.notes, c.match[0]) {
		c.fail(ruleQuotes, "the headline has %q, but no note has", c.match[0])
	}
	if want := c.owner.Seeds[0].Extra["rate reached"]; number(c.match[1]) != want {
		c.fail(ruleQuotes, "the headline has %q, but for %q it is %v", c.match[0], c.owner.Values, want)
	}
}
