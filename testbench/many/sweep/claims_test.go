package sweep

import (
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// generated returns a sweep of mailbox sizes with random effects, noise, seed counts, invalid runs and goal.
func generated(rng *rand.Rand) Sweep {
	pick := func(values ...float64) float64 { return values[rng.IntN(len(values))] }
	s := Sweep{Axes: []Axis{{Flag: "mailbox", Values: []string{"1", "4", "16", "32"}[:2+rng.IntN(3)]}}}
	if rng.IntN(2) == 0 {
		s.Goal = Goal{Objective: []Figure{RefusedMessages, RequestP99Ms, PerSecond, MessagesPerOp}[rng.IntN(4)], Chosen: true}
	}
	seeds, noise, effect, rejections := 1+rng.IntN(5), pick(0.002, 0.05, 0.4), pick(0, 0.1, 0.7), pick(0, 1, 1)
	for _, value := range s.Axes[0].Values {
		truth := figured()
		for _, f := range Figures() {
			if x, measured := usualMetrics[f]; measured {
				truth[f] = x * math.Exp(effect*rng.NormFloat64())
			}
		}
		truth[RefusedMessages] = rejections * pick(0, 4, 500, 560, 2500)
		var runs []Run
		for seed := range seeds {
			run := Run{Seed: uint64(seed + 1)}
			for f, x := range truth {
				run.Figures[f] = x * math.Exp(noise*rng.NormFloat64())
			}
			run.Figures[DeepestMailbox], run.Figures[RefusedMessages] = 40, math.Round(run.Figures[RefusedMessages])
			if rng.IntN(25) == 0 {
				run.Failure = "values lost"
			}
			runs = append(runs, run)
		}
		s.Rows = append(s.Rows, Collect([]string{value}, runs))
	}
	return s
}

var (
	favoured    = regexp.MustCompile(`^Use mailbox=(\d+)|: mailbox=(\d+), with|^No clear difference with \d seeds?\. In [^,]+, mailbox=(\d+) looks best`)
	runnerUp    = regexp.MustCompile(`The runner-up, mailbox=(\d+),`)
	drawback    = regexp.MustCompile(`With (\d+), (?:full mailboxes rejected|the (.+?) was) `)
	noBetter    = regexp.MustCompile(`\. ([\d, and]+) (?:is|are) no better`)
	measurement = regexp.MustCompile(`(?:was|instead of|rejected|has|against|compared to) (\d[\d,]*(?:\.\d+)?)`)
)

// falseClaim returns a description of the first claim in the headline that the rows contradict, or "". It counts the
// claims that it has checked in seen.
func falseClaim(s Sweep, seen map[string]int) string {
	text := s.Headline()
	var valid []*Row
	rows := make(map[string]*Row)
	for i := range s.Rows {
		if rows[s.Rows[i].Values[0]] = &s.Rows[i]; s.Rows[i].Failed == 0 {
			valid = append(valid, &s.Rows[i])
		}
	}
	factor := func(r, other *Row, f Figure) float64 {
		x := (r.typical(f) + about[f].step) / (other.typical(f) + about[f].step)
		if about[f].rises {
			return 1 / x
		}
		return x
	}
	muchWorse := func(r *Row, others []*Row, limit float64, figures []Figure) bool {
		return slices.ContainsFunc(others, func(other *Row) bool {
			return slices.ContainsFunc(figures, func(f Figure) bool { return factor(r, other, f) > limit })
		})
	}
	claims := func(part string) bool {
		if strings.Contains(text, part) {
			seen[part]++
		}
		return strings.Contains(text, part)
	}
	if len(valid) < len(s.Rows) != claims("invalid") {
		return "invalid runs"
	}
	if claims("Any of them will do") && slices.ContainsFunc(valid, func(r *Row) bool { return muchWorse(r, valid, 1.25, costs) }) {
		return "the rows are not equal"
	}
	if m := runnerUp.FindStringSubmatch(text); claims("runner-up") && rows[m[1]].Failed > 0 {
		return "the runner-up is invalid"
	}
	if claims("looks b") && !strings.Contains(text, "--seeds") {
		return "no remedy for the doubt"
	}
	var cells []string
	for _, c := range s.table(math.MaxInt, false).columns {
		cells = append(cells, c.cells...)
	}
	for _, m := range measurement.FindAllStringSubmatch(text, -1) {
		if !slices.Contains(cells, strings.ReplaceAll(m[1], ",", "")) {
			return m[1] + " is not in the table"
		}
	}
	m := favoured.FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	winner := rows[m[1]+m[2]+m[3]]
	unnamed := slices.DeleteFunc(slices.Clone(costs[1:]), func(f Figure) bool { return s.Goal.Chosen && f == s.Goal.Objective })
	switch {
	case winner.Failed > 0:
		return "the winner is invalid"
	case winner.rejects() && !claims("Every valid setting rejected") && !claims("With mailbox="+winner.Values[0]+", full mailboxes rejected"):
		return "the winner's rejections are hidden"
	case muchWorse(winner, valid, 2, unnamed) && !claims("The cost"):
		return "the winner's cost is hidden"
	case s.Goal.Chosen && muchWorse(winner, valid, 1.05, []Figure{s.Goal.Objective}):
		return "the winner is not the best"
	case !s.Goal.Chosen && muchWorse(winner, valid, 1.05, costs[:1]) && !claims("In rejected or dropped messages, "):
		return "the headline hides a row with fewer rejections"
	}
	if m := drawback.FindStringSubmatch(text); m != nil {
		f := costs[max(0, slices.IndexFunc(costs, func(f Figure) bool { return f.subject() == m[2] }))]
		if factor(rows[m[1]], winner, f) <= 1 {
			return "the drawback is none"
		}
	}
	if m := noBetter.FindStringSubmatch(text); claims("no better") {
		for word := range strings.FieldsSeq(strings.ReplaceAll(m[1], ",", "")) {
			if word != "and" && muchWorse(winner, []*Row{rows[word]}, 1.25, costs) {
				return word + " is better"
			}
		}
	}
	return ""
}

func TestHeadlinesFollowFromTheRows(t *testing.T) {
	seen := make(map[string]int)
	for seed := range uint64(400) {
		s := generated(rand.New(rand.NewPCG(seed, 0)))
		if problem := falseClaim(s, seen); problem != "" {
			t.Fatalf("seed %d: %s\n%s", seed, problem, s.Table())
		}
	}
	for _, claim := range []string{"invalid", "Any of them will do", "runner-up", "looks b", "The cost", "no better", "Every valid setting rejected"} {
		if seen[claim] == 0 {
			t.Errorf("no headline had %q", claim)
		}
	}
}

// rejecting returns a simulated sweep of mailbox sizes with the given numbers of rejected messages for each seed.
func rejecting(counts ...[]float64) Sweep {
	s := Sweep{Axes: []Axis{{Flag: "mailbox"}}}
	for i, row := range counts {
		var samples []Sample
		for _, n := range row {
			sample := figured(2, 20, 50)
			sample[RefusedMessages], sample[DeepestMailbox] = n, 40
			samples = append(samples, sample)
		}
		s.Rows = append(s.Rows, sampled([]string{strconv.Itoa(1 << i)}, samples...))
	}
	return s
}

func TestFewerRejectionsWinOnlyWhenTheSeedsProveIt(t *testing.T) {
	s := rejecting([]float64{1038, 1053}, []float64{86, 390})
	const want = "In rejected or dropped messages, 2 looks best, with 238 against 1,046; more --seeds would tell."
	if text := s.Headline(); !strings.HasPrefix(text, "No clear difference") || !strings.Contains(text, want) || ranks(s) != "[1 1]" {
		t.Error(s.Table())
	}
	s = rejecting([]float64{1038, 1053, 990, 1100, 1020}, []float64{86, 390, 200, 150, 240})
	if !strings.HasPrefix(s.Headline(), "Use mailbox=2.") || ranks(s) != "[2 1]" {
		t.Error(s.Table())
	}
}

func TestThereIsNoRatioToZero(t *testing.T) {
	s := rejecting([]float64{500, 600}, []float64{0, 0})
	s.Goal = Goal{Objective: RefusedMessages, Chosen: true}
	for s.Baseline = range 2 {
		if text := s.Table(); strings.Contains(text, "±") || strings.Contains(text, "ratio") != (s.Baseline == 0) {
			t.Error(text)
		}
	}
}

func TestEveryMissedBoundIsNamed(t *testing.T) {
	s := rejecting([]float64{5, 6}, []float64{0, 0})
	s.Goal = Targets{MedianMs: 10, MaxMs: 30}.Goal()
	if text := s.Headline(); !strings.HasSuffix(text, "With 2, the cluster misses median < 10ms with 20 ms and max < 30ms with 50 ms.") {
		t.Error(text)
	}
}

func TestAServiceTimeIsNotRecommended(t *testing.T) {
	s := worlds(random(), 5, 0.01, 1, 2)
	s.Axes[0].Flag = "gossip:service-time"
	if text := s.Headline(); !strings.HasPrefix(text, "There is no setting to recommend") || !strings.Contains(text, "--vary 'gossip:mailbox=") {
		t.Error(text)
	}
}

func TestRowsWithoutTheirSeedsAreNotCalledEqual(t *testing.T) {
	s, err := Read(strings.NewReader(fileOf(t, worlds(random(), 5, 0.01, 1, 4))))
	if text := s.Headline(); err != nil || !strings.HasPrefix(text, "Fewest messages per op: interval=1ms") {
		t.Error(err, text)
	}
}

func TestTheLegendLocatesAQueueAtAnotherActor(t *testing.T) {
	s := onProcesses(random(), 0.01, linkMailbox, []string{"1", "64"}, metrics{DeepestMailbox: 24}, metrics{DeepestMailbox: 2})
	s.Rows[0].Seeds[0].Busiest = "n0 gossip"
	if text := s.Table(); !strings.Contains(text, "with mailbox=1, the deepest queue was at gossip\n") {
		t.Error(text)
	}
}

func TestADeeperQueueDoesNotDecideATie(t *testing.T) {
	s := onProcesses(random(), 0, "mailbox", []string{"1", "256"}, metrics{PerSecond: 228, DeepestMailbox: 6}, metrics{PerSecond: 259, DeepestMailbox: 261})
	s.Goal = Goal{Objective: PerSecond, Chosen: true}
	for i, r := range s.Rows {
		s.Rows[i] = Collect(r.Values, r.Seeds[:1])
	}
	if text := s.Headline(); text != "No clear difference with 1 seed. In throughput, mailbox=256 looks best, with 259 ops/s against 228 ops/s; more --seeds would tell." {
		t.Error(text)
	}
}
