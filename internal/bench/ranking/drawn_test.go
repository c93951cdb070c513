package ranking

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

// generated returns a sweep of a protocol setting, an actor setting or both. Its effects, noise, zeros, ties, outliers,
// invalid runs, seed counts and goal are random.
func generated(rng *rand.Rand) Sweep {
	pick := func(values ...float64) float64 { return values[rng.IntN(len(values))] }
	mailbox := Axis{Flag: "mailbox", Values: []string{"small", "medium", "big", "huge"}[:2+rng.IntN(3)]}
	strategy := Axis{Flag: "strategy", Values: []string{"star", "line", "tree", "mesh"}[:2+rng.IntN(3)]}
	s := Sweep{Axes: [][]Axis{{mailbox}, {strategy}, {strategy, mailbox}}[rng.IntN(3)]}
	if rng.IntN(3) == 0 {
		s.Goal = Goal{Objective: []Metric{RejectedMessages, RequestP99Ms, MaxMs, MessagesPerOp}[rng.IntN(4)], Chosen: true}
	}
	if rng.IntN(4) == 0 {
		s.Goal.Bounds = []Bound{{Metric: MedianMs, Limit: pick(10, 21, 40)}}
	}
	seeds, noise, outliers, processes := 1+rng.IntN(6), pick(0, 0.002, 0.05, 0.4), pick(0, 0, 0.1), rng.IntN(2) == 0
	effects := make(map[Metric]float64) // A metric with the effect 0 ties.
	for _, f := range allMetrics() {
		effects[f] = pick(0, 0, 0.1, 0.7, 2)
	}
	rejections, losses, zeros := pick(0, 1), pick(0, 0, 1), pick(0, 0, 0.2)
	for _, values := range Points(s.Axes) {
		truth := metrics{RejectedMessages: rejections * pick(0, 4, 500, 560), unserved: losses * pick(0, 4, 30)}
		for _, f := range allMetrics() {
			if x := usualMetrics[f]; x > 0 && (processes || f != PerSecond && f != CPUPerThousand && f != PeakMiB) {
				if truth[f] = x * math.Exp(effects[f]*rng.NormFloat64()); rng.Float64() < zeros {
					truth[f] = 0
				}
			}
		}
		var runs []Run
		for seed := range seeds {
			run := Run{Seed: uint64(seed + 1), Metrics: sampleWith()}
			for _, f := range allMetrics() {
				if x, measured := truth[f]; measured {
					if rng.Float64() < outliers {
						x *= pick(0, 100)
					}
					run.setValue(f, x*math.Exp(noise*rng.NormFloat64()))
				}
			}
			run.setValue(served, max(0, 100-run.value(unserved)))
			run.Metrics[DeepestMailbox], run.Metrics[RejectedMessages] = 40, math.Round(run.Metrics[RejectedMessages])
			if rng.IntN(40) == 0 {
				run.Failure = "values lost"
			}
			runs = append(runs, run)
		}
		s.Rows = append(s.Rows, Collect(values, runs))
	}
	return s
}

// forEachGenerated calls check with many generated sweeps, and fails the test if it returns a problem.
func forEachGenerated(t *testing.T, check func(s Sweep, rng *rand.Rand) (problem string)) {
	for seed := range testscale.Size(150, 150, 2000, 50_000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		s := generated(rng)
		if problem := check(s, rng); problem != "" {
			t.Fatalf("seed %d: %s\n%s", seed, problem, s.Table())
		}
	}
}

// factor returns the ratio between the means of r and other for the metric f. It is above 1 if r is worse.
func factor(r, other *Row, f Metric) float64 {
	x := (r.estimate(f).Mean + about[f].step) / (other.estimate(f).Mean + about[f].step)
	if about[f].rises {
		return 1 / x
	}
	return x
}

// metricsOfTable returns the metrics that have a column in a terminal.
func metricsOfTable(r *ranking) []Metric {
	columns := r.table(tableWidth, false).columns
	return slices.DeleteFunc(allMetrics(), func(f Metric) bool {
		return !slices.ContainsFunc(columns, func(c column) bool {
			return c.heading == f.heading() || strings.HasPrefix(c.heading, strings.TrimSuffix(f.heading(), f.unit())+"\n<")
		})
	})
}

func TestTheFirstRowNeverLosesEveryColumn(t *testing.T) {
	forEachGenerated(t, func(s Sweep, _ *rand.Rand) string {
		r := s.rank()
		first, shown := &s.Rows[r.order[0]], metricsOfTable(r)
		for _, i := range r.order[1:] {
			other := &s.Rows[i]
			if first.Failed > 0 && other.Failed == 0 {
				return "the first row is invalid"
			}
			worse := slices.ContainsFunc(shown, func(f Metric) bool { return factor(first, other, f) >= 1.05 })
			better := slices.ContainsFunc(shown, func(f Metric) bool { return factor(first, other, f) < 1 })
			if other.Failed == 0 && worse && !better && !r.ties(i, r.order[0]) {
				return fmt.Sprint(other.Values, " beats the first row")
			}
		}
		return ""
	})
}

func TestTheOrderOfTheCommandLineChangesNoRank(t *testing.T) {
	describe := func(s Sweep) (lines []string) {
		r := s.rank()
		for _, i := range r.order {
			lines = append(lines, s.label(&s.Rows[i])+" "+r.standings[i].text(true))
		}
		return append(lines, s.Headline())
	}
	forEachGenerated(t, func(s Sweep, rng *rand.Rand) string {
		shuffled := s
		shuffled.Rows = slices.Clone(s.Rows)
		rng.Shuffle(len(s.Rows), func(i, j int) { shuffled.Rows[i], shuffled.Rows[j] = shuffled.Rows[j], shuffled.Rows[i] })
		if !slices.Equal(describe(s), describe(shuffled)) {
			return "another order gives\n" + shuffled.Table()
		}
		return ""
	})
}

func TestRanksFollowTheOrderAndTheMetricThatDecidedIsAColumn(t *testing.T) {
	forEachGenerated(t, func(s Sweep, _ *rand.Rand) string {
		r := s.rank()
		shown := metricsOfTable(r)
		for n := 1; n < len(r.order); n++ {
			above, below := &s.Rows[r.order[n-1]], &s.Rows[r.order[n]]
			a, b := r.standings[r.order[n-1]], r.standings[r.order[n]]
			if a.First > b.First || a.Last > b.Last || b.First > n+1 {
				return "the ranks contradict the order"
			}
			if a.Last < b.First && below.Failed == 0 && !slices.ContainsFunc(shown, func(f Metric) bool { return factor(below, above, f) > 1 }) {
				return fmt.Sprint("no column shows why ", below.Values, " has a worse rank")
			}
		}
		return ""
	})
}

var (
	favoured  = regexp.MustCompile(`^Use (.+?)[.,]|lead of (.+?) over |(?:\. Keep|such as) (.+?)\.`)
	rivalIs   = regexp.MustCompile(`(?:compared with|beats) ([\w= ]+)`)
	bestCount = regexp.MustCompile(`matters among the best (\d+)`)
	twoValues = regexp.MustCompile(`Too few runs to choose[^(]* \((.+: .+ (and|to) .+|their means are equal)\)`)
)

// falseClaim returns a description of the first claim in the headline that the table contradicts, or "". It counts the
// claims that it has checked in seen.
func falseClaim(s Sweep, seen map[string]int) string {
	r, text := s.rank(), s.Headline()
	var valid []*Row
	rows := make(map[string]*Row)
	for i := range s.Rows {
		if rows[s.label(&s.Rows[i])], rows[s.Rows[i].Values[0]] = &s.Rows[i], &s.Rows[i]; s.Rows[i].Failed == 0 {
			valid = append(valid, &s.Rows[i])
		}
	}
	winner := &s.Rows[r.order[0]]
	worseThan := func(others []*Row, limit float64, metrics ...Metric) bool {
		return slices.ContainsFunc(others, func(other *Row) bool {
			return slices.ContainsFunc(metrics, func(f Metric) bool { return factor(winner, other, f) > limit })
		})
	}
	claims := func(part string) bool {
		if strings.Contains(text, part) {
			seen[part]++
		}
		return strings.Contains(text, part)
	}
	if claims("With the best, ") != (len(valid) == 0) {
		return "invalid runs"
	}
	if len(valid) == 0 {
		return ""
	}
	if claims("valid in every run") && winner.Failed > 0 {
		return "the winner has an invalid run"
	}
	all := slices.Collect(maps.Values(rows))
	named := favoured.FindStringSubmatch(text)
	meets := func(r *Row) bool {
		isRuledOut := r.isBeyondCapacity() && slices.ContainsFunc(valid, (*Row).servesLoad)
		return r.mean(MedianMs) < s.Goal.Bounds[0].Limit && !isRuledOut
	}
	meetsNone := s.Goal.Bounds != nil && !slices.ContainsFunc(valid, meets)
	switch {
	case claims("No row is acceptable") != meetsNone:
		return "the bound"
	case meetsNone:
	case named != nil && rows[named[1]+named[2]+named[3]] != winner && s.Goal.isMetBy(winner):
		return "the headline does not name the first row"
	case claims("Use ") && !claims("instead of") && !claims("valid in every run") && !claims("targets in every run"):
		return "no reason is given"
	case claims("targets in every run") && slices.Max(winner.measured(MedianMs)) >= s.Goal.Bounds[0].Limit:
		return "a run of the winner misses the bound"
	case claims("Too few runs to choose") && !twoValues.MatchString(text):
		return "the values of the tied rows are missing"
	case claims("default"):
		return "no row is known to be the default"
	case !claims("Use ") && !claims("lead of") && claims(" beats ") != slices.ContainsFunc(r.order, func(i int) bool {
		_, isOpen := r.doubt(i, r.order[0])
		return r.standings[i].First > 1 && !r.ties(i, r.order[0]) && !isOpen
	}):
		return "the rows that are beaten"
	case claims("but it") && !worseThan(all, matters, r.metrics()...) && !(s.Goal.Chosen && worseThan(all, alike, s.Goal.Objective)):
		return "the cost is none"
	}
	if m := bestCount.FindStringSubmatch(text); m != nil {
		n, _ := strconv.Atoi(m[1])
		for at, i := range r.order[:n] {
			if seen["the best"]++; slices.ContainsFunc(r.order[:at], func(j int) bool { return !r.ties(i, j) }) {
				return "the best rows are not the first ones"
			}
		}
	}
	if s.Goal.Bounds != nil && !meetsNone && s.Goal.isMetBy(winner) {
		missed := slices.DeleteFunc(winner.measured(MedianMs), func(x float64) bool { return x < s.Goal.Bounds[0].Limit })
		want := fmt.Sprintf("With %s, %d of %d runs missed", s.label(winner), len(missed), winner.Runs)
		if len(missed) > 0 && !(claims("runs missed") && strings.Contains(text, want)) {
			return "the runs that missed the bound are not named"
		}
	}
	if m := rivalIs.FindStringSubmatch(text); m != nil {
		seen["rival"]++
		if changedRow(s, winner, m[1]) == nil {
			return "the rival is not named by the settings in which it differs"
		}
	}
	return ""
}

// changedRow returns the row that differs from r in exactly the given settings, or nil.
func changedRow(s Sweep, r *Row, settings string) *Row {
	for i, other := range s.Rows {
		var differences []string
		for a, value := range other.Values {
			if value != r.Values[a] {
				differences = append(differences, s.Axes[a].Flag+"="+value)
			}
		}
		if strings.Join(differences, " ") == settings {
			return &s.Rows[i]
		}
	}
	return nil
}

func TestHeadlinesFollowFromTheRows(t *testing.T) {
	seen := make(map[string]int)
	forEachGenerated(t, func(s Sweep, _ *rand.Rand) string { return falseClaim(s, seen) })
	for _, claim := range []string{"valid in every run", "Use ", "Too few runs to choose", "but it", "rival", "runs missed", "No row is acceptable", " beats "} {
		if seen[claim] == 0 {
			t.Errorf("no headline had %s", strconv.Quote(claim))
		}
	}
}
