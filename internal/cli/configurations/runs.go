package configurations

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/redact"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagstate"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/workers"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/sweeps"
	"eddy/internal/vet"
	"eddy/internal/workloadkit/caveat"
	"eddy/workload/report"
)

// Runs executes the runs of a trial.
type Runs struct {
	Of         *Set
	For        *ranking.Trial
	On         *workers.Sweep
	Interrupts <-chan os.Signal
	Shown      *progress.Line
	Budget     time.Duration // time limit, measured from the first call to Run; 0 means no limit
	Searches   bool          // the trial has a goal

	Ended string // why the runs stopped early; empty while they continue
	Err   error

	until    time.Time     // when the budget runs out
	longest  time.Duration // duration of the longest run with real processes
	spent    time.Duration // total duration of the runs with real processes
	finished int           // number of finished runs with real processes
	patterns *patternChecks
	warned   bool // a warning about an unmatched pattern has been printed
	untested bool // a warning about a fault that did not act has been printed
	resolved bool // the goal has been resolved against the metrics that the runs measure
	doubts   doubts
}

// Interrupted is the value of [Runs.Ended] after Ctrl-C.
const Interrupted = "interrupted"

func (r *Runs) stopped() bool {
	select {
	case <-r.Interrupts:
		r.Ended = Interrupted
	default:
	}
	if r.Ended == "" && r.Budget > 0 && time.Now().Add(r.longest).After(r.until) {
		r.Ended = fmt.Sprintf("the time budget of %v ran out", r.Budget)
	}
	return r.Ended != "" || r.Err != nil
}

// Run measures the given rows of the trial with count seeds each, starting at seed index first, and reports whether the
// trial should continue. It is the Run function of a [ranking.Trial].
func (r *Runs) Run(rows []int, first, count int) (goOn bool) {
	if r.until.IsZero() {
		r.until = time.Now().Add(r.Budget)
	}

	work := workers.Work{First: r.Of.Options.Seed + uint64(first), Seeds: count}
	if r.Of.takesTurns() {
		rows = r.groupedByFlags(rows)
		work.Together = r.seedsPerTurn(first)
	}

	var all []Configuration
	for _, i := range rows {
		c := r.Of.At(r.For.Rows[i].Values)
		all = append(all, c)
		work.Runs = append(work.Runs, cmdline.Arguments(c.Options, c.NodeArgs))
	}

	stopCollecting := flagstate.CollectDoubts()
	defer func() {
		r.doubts.addFlags(stopCollecting())
		r.For.Doubt = r.doubts.String()
	}()
	r.checkFlags(all)

	pool := sweeps.Cores(0)
	switch {
	case r.On.Enabled():
		pool = r.On.Pool(work, r.Shown.OfWorkers(r.stopped))
	case r.Of.Processes:
		pool = r.oneByOne(func(job int) []string {
			row, _ := work.Job(job)
			return r.For.Rows[rows[row]].Values
		})
	case vet.SharedVariable() != "": // Parallel runs that share a map would end the process before any report.
		pool = sweeps.Cores(1)
	}
	if r.stopped() {
		return false
	}

	jobs := len(rows) * count
	searches := make([]capacitySearch, jobs) // the state of the capacity search at the end of each job
	late := make([]bool, jobs)
	digests := make([][]uint64, len(rows))
	for row := range digests {
		digests[row] = make([]uint64, count)
	}

	run := func(job int) sweeps.Verdict {
		row, _ := work.Job(job)
		seed := work.Seed(job)
		out := all[row].runOrSearch(seed, r.Interrupts, &searches[job])
		late[job] = r.Of.Processes && (out.Run.Late.Excessive() || out.Run.Delivery.Excessive())

		v := sweeps.VerdictOf(seed, &out)
		if errors.Is(out.Err, errNoServiceTime) {
			v.NotStarted = out.Err.Error()
		}
		return v
	}

	done := 0
	take := func(job int, v sweeps.Verdict) bool {
		if v.Interrupted {
			r.Ended = Interrupted
			return false
		}

		row, _ := work.Job(job)
		if v.NotStarted != "" { // Such a run is no evidence about its configuration.
			r.Err = cmp.Or(r.Err, r.inConfiguration(rows[row], errors.New(v.NotStarted)))
		}
		digests[row][work.Seed(job)-work.First] = v.Digest
		r.checkPatterns(&all[row], &v)
		r.noteFailures(rows[row], &v)
		r.noteShortRecovery(&all[row], &v)
		r.warnOfUntested(rows[row], &v)
		r.take(rows[row], v, &searches[job], late[job])

		done++
		if !r.Of.Processes {
			text := fmt.Sprintf("runs, comparing %s with %s each",
				report.Plural(len(rows), "configuration", "configurations"),
				report.Plural(first+count, "seed", "seeds"))
			r.Shown.Show(progress.Bar(done, jobs, text))
		}
		return !r.stopped()
	}

	failed := pool(jobs, run, take)
	r.Shown.Clear()
	r.noteEqualRuns(all, digests)
	r.Err = cmp.Or(r.Err, failed)
	return !r.stopped()
}

// warnOfUntested prints the notes of the first run that did not test a requested fault or operation.
func (r *Runs) warnOfUntested(row int, v *sweeps.Verdict) {
	if r.untested || len(v.Untested) == 0 {
		return
	}

	r.untested = true
	r.Shown.Clear()
	warning := fmt.Errorf("in the run with seed %d: %s", v.Seed, report.OneLine(strings.Join(v.Untested, " ")))
	fmt.Fprintf(os.Stderr, "warning: %v\n", r.inConfiguration(row, warning))
}

// inConfiguration adds the values of a row to the error of one of its runs, if several rows are compared.
func (r *Runs) inConfiguration(row int, err error) error {
	if len(r.For.Rows) < 2 {
		return err
	}
	return fmt.Errorf("%w\nThe configuration of this run: %s", err, r.nameOf(row))
}

// nameOf returns the values of a row, without credentials.
func (r *Runs) nameOf(row int) string {
	var values []string
	for i, a := range r.Of.Axes {
		if value := r.For.Rows[row].Values[i]; value != ranking.NotApplicable {
			text := strings.Join(redact.Args(cmdline.AxisArguments(a, value)), " ")
			values = append(values, strings.Replace(text, "--"+a.Flag+"=", a.Flag+"=", 1))
		}
	}
	return strings.Join(values, " ")
}

// Failure returns the error that stopped the runs, if any. Otherwise it returns an error if a pattern matched no actor
// in any run.
func (r *Runs) Failure() error {
	if r.Err != nil || r.patterns == nil {
		return r.Err
	}
	return r.patterns.err()
}

// oneByOne returns a pool that executes jobs sequentially, because real processes would compete for the CPU if they ran
// concurrently. Consecutive jobs belong to different configurations, so that changes in the machine's speed affect all
// of them. Before each job, the pool shows the estimated remaining time. valuesOf returns the axis values of a job.
func (r *Runs) oneByOne(valuesOf func(job int) []string) sweeps.Pool {
	return func(jobs int, work func(int) sweeps.Verdict, take func(int, sweeps.Verdict) bool) error {
		return sweeps.InOrder(jobs, func(job int) sweeps.Verdict {
			each := r.Of.Expected(valuesOf(job))
			if r.finished > 0 {
				each = r.spent / time.Duration(r.finished)
			}
			text := "runs"
			if r.finished > 0 || r.Of.Capacity == nil { // The number of runs in a search is not known in advance.
				text += ", " + About(each*time.Duration(jobs-job)) + " left"
			}
			r.Shown.Show(progress.Bar(job, jobs, text))

			began := time.Now()
			v := work(job)
			took := time.Since(began)
			r.spent += took
			r.finished++
			r.longest = max(r.longest, took)
			return v
		}, take)
	}
}

// take adds the verdict of a run to a row of the trial. late reports whether the load generator fell behind.
func (r *Runs) take(row int, v sweeps.Verdict, search *capacitySearch, late bool) {
	run := ranking.Run{
		Seed:           v.Seed,
		Metrics:        v.Metrics,
		Failure:        cmp.Or(v.Trouble, v.Failure),
		Finding:        v.Finding,
		Busiest:        v.Busiest,
		Types:          v.Types,
		Extra:          v.Extra,
		Hottest:        v.Hottest,
		BusyShare:      v.BusyShare,
		Imbalance:      v.Imbalance,
		Rejecting:      v.Rejecting,
		DeepestWatched: new(v.DeepestWatched),
		Late:           late || slices.Contains(v.Caveats, caveat.Busy),
		Defaults:       strings.Trim(v.Defaults+r.Of.flagDefaults(), overrides.Separator),
		Curve:          search.curve,
		Limit:          search.limit,
		GeneratorLimit: search.generator,
		GoodputNote:    search.goodput.note,
	}
	if run.Failure != "" {
		run.Failure = caveat.Append(run.Failure, v.Caveats)
	}
	if search.goodput.measured {
		run.Extra[goodputMetric] = search.goodput.perSecond
	}

	// This error would recur in every further run.
	if v.BadOverride {
		r.Err = cmp.Or(r.Err, errors.New(v.Trouble))
	}
	if r.Searches && !r.resolved && run.Failure == "" {
		r.For.Goal, r.Err = r.For.Goal.OnRun(run)
		r.resolved = true
	}
	r.For.Add(row, run)
}
