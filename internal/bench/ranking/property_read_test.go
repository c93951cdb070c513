package ranking_test

// This file reads the printed output for the property test.

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/bench/ranking"
)

// row is a row of the printed table.
type row struct {
	*ranking.Row                   // the runs that were drawn
	rank         string            // empty if the table has no ranks
	cells        map[string]string // the first line of each metric's cell, by its heading without the bounds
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
func (r *row) validValues(f ranking.Metric) (values []float64) {
	for _, run := range r.Seeds {
		if run.Failure == "" {
			values = append(values, run.Metrics[f])
		}
	}
	return values
}

// meanOf returns the mean of an extra metric over the row's valid runs, or NaN if there are none.
func (r *row) meanOf(name string) (sum float64) {
	for _, run := range r.Seeds {
		if run.Failure == "" {
			sum += run.Extra[name]
		}
	}
	return sum / float64(r.Runs-r.Failed)
}

func (r *row) fellShort() bool  { return r.meanOf("fell short of the rate") > 0 }
func (r *row) servesLoad() bool { return r.meanOf("served requests")*1.05 >= 100 }

func (r *row) isOverloaded() bool {
	return !r.servesLoad() && r.Metrics[ranking.RejectedMessages].Mean > 0
}

// missedRuns returns the number of valid runs that have missed an upper limit.
func (r *row) missedRuns(f ranking.Metric, limit float64) int {
	return len(slices.DeleteFunc(r.validValues(f), func(x float64) bool { return x < limit }))
}

// metric has the words for a metric in the table and in sentences.
type metric struct {
	heading   string // without the unit
	noun      string
	predicate string // a pattern for "it sends 2 messages per op", without the subject; empty if the noun is used
	inGoals   string
	metric    ranking.Metric // set if inGoals is
	rises     bool           // higher values are better
}

var metrics = []metric{
	{
		heading: "msgs/op", noun: "number of messages per op", predicate: `sends # messages? per op`,
		inGoals: "messages-per-op", metric: ranking.MessagesPerOp,
	},
	{heading: "median latency", noun: "median latency", inGoals: "median", metric: ranking.MedianMs},
	{heading: "max latency", noun: "maximum latency", inGoals: "max", metric: ranking.MaxMs},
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

func metricOf(b ranking.Bound) metric { return metricCalled(strings.Fields(b.String())[0]) }

// reading is a printed benchmark, as a reader understands it.
type reading struct {
	ranking.Sweep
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

func read(s ranking.Sweep, seen map[string]int) *reading {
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
func flagMarker(axes []ranking.Axis) *strings.Replacer {
	marks := map[string]string{"The default is": "The default is"}
	for a, axis := range axes {
		for v, value := range axis.Values {
			_, key, _ := strings.Cut(axis.Flag, ":")
			spellings := []string{axis.Flag + "=" + value, cmp.Or(key, axis.Flag) + "=" + value}
			if value == "(default)" {
				spellings = []string{"the default", "The default"}
			} else if axis.Flag == ranking.Configurations {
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
func parseHeadline(axes []ranking.Axis, headline string) (lines []line) {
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

func parseName(axes []ranking.Axis, flags string) name {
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
	recommends  = regexp.MustCompile(`\b([Uu]se|[Kk]eep|such as|are best with) (⟦\d+⟧|either|any of these|row \d+)`)
	keeps       = regexp.MustCompile(`[Kk]eep ⟦\d+⟧`)
	beats       = regexp.MustCompile(`⟦\d+⟧ beats ⟦\d+⟧`)
	favours     = regexp.MustCompile(recommends.String() + `|(lead of|[Tt]he best,) ⟦\d+⟧|⟦\d+⟧ beats`)
)

// winners returns the flags of the rows that a headline names as winners, in an order independent of the axes.
func winners(axes []ranking.Axis, headline []line) (all []string) {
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
