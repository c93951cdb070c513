// Package searches searches many simulated runs for failures, in the sweeps and the exhaustive search of eddy sim.
// Package sweeps executes the runs; this package prints and shrinks their results.
package searches

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strings"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/base/lazy"
	"eddy/internal/base/prose"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/workers"
	"eddy/internal/engine/programs"
	"eddy/internal/explain/again"
	"eddy/internal/findings/goroutines"
	"eddy/internal/findings/margin"
	"eddy/internal/findings/nondeterminism"
	"eddy/internal/logformat/mistake"
	"eddy/internal/sweeps"
	"eddy/internal/workloadkit/caveat"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Search holds the flags of eddy sim that apply to a search over many runs.
type Search struct {
	Seeds     int
	Strategy  string // the value of --search
	FaultsMax int
	KeepGoing bool
	NoShrink  bool
	Against   string
	Remote    *workers.Sweep
	Challenge string
	To        command.Outputs
}

// Outcome summarises the failures of a sweep. It returns "could not run" if none of the failed runs could run,
// "unknown" if the others were only stopped for their work, and "invalid" otherwise.
func Outcome(r *sweeps.Result) string {
	isInvalid := func(v sweeps.Verdict) bool { return couldRun(v) && v.Failure != sim.TooMuchWork }
	switch {
	case slices.ContainsFunc(r.Failures, isInvalid):
		return "invalid"
	case slices.ContainsFunc(r.Failures, couldRun):
		return "unknown"
	}
	return "could not run"
}

func couldRun(v sweeps.Verdict) bool { return v.Status != testbench.ExitCouldNot }

// printRuns lists the first few of the given runs, which did not fail, each with its finding.
func printRuns(to io.Writer, kind string, runs []sweeps.Verdict) {
	const most = 5
	for _, v := range runs[:min(most, len(runs))] {
		fmt.Fprintf(to, "  %-15s seed %d: %s\n", kind, v.Seed, report.OneLine(cmp.Or(v.Finding, v.Failure)))
	}
	if more := len(runs) - most; more > 0 {
		fmt.Fprintf(to, "  %-15s and %d more\n", kind, more)
	}
}

// printOverloaded prints the number of runs in which overloaded nodes rejected requests, and the worst of them.
func printOverloaded(to io.Writer, r *sweeps.Result) {
	rejected := func(v sweeps.Verdict) int { return int(v.Extra["overload rejections"]) }
	runs := slices.DeleteFunc(slices.Clone(r.All), func(v sweeps.Verdict) bool { return rejected(v) == 0 })
	if len(runs) == 0 {
		return
	}

	worst := slices.MaxFunc(runs, func(a, b sweeps.Verdict) int { return cmp.Compare(rejected(a), rejected(b)) })
	fmt.Fprintf(to, "  %-15s in %d of %d seeds; with seed %d, the nodes rejected %s\n",
		"overloaded", len(runs), len(r.All), worst.Seed, report.Plural(rejected(worst), "request", "requests"))
}

// printMistakes prints the mistakes in the nodes' code for a sweep without failures: those that the runtime has logged
// in the first run that has any and, if a target was missed, those in the source of --bin.
func (c *Search) printMistakes(r *sweeps.Result) {
	var found testbench.Outcome
	for _, v := range r.All {
		if slices.ContainsFunc(v.Actors, mistake.IsSentence) {
			found.Meta.Actors = v.Actors
			break
		}
	}
	if len(r.Missed) > 0 && !r.Interrupted {
		c.To.Programs.Note(&found)
	}

	for _, text := range mistake.Shown(mistake.Merge(found.Meta.Actors, found.Results.Mistakes)) {
		fmt.Fprintf(c.To.Out(), "  %-15s %s\n", mistake.Label, report.OneLine(text))
	}
	command.Warn(found.Meta.Warnings)
}

// printActorEvents prints the number of runs in which actors panicked, restarted or rejected messages. It describes the
// first of the runs with the most kinds of such events.
func printActorEvents(to io.Writer, r *sweeps.Result) {
	var runs []sweeps.Verdict
	for _, v := range r.All {
		v.Actors = mistake.Without(v.Actors)
		if len(v.Actors) > 0 {
			runs = append(runs, v)
		}
	}
	if len(runs) == 0 {
		return
	}

	worst := slices.MaxFunc(runs, func(a, b sweeps.Verdict) int { return cmp.Compare(len(a.Actors), len(b.Actors)) })
	fmt.Fprintf(to, "  %-15s panicked, restarted or rejected messages in %d of %d seeds, such as seed %d:\n",
		"actors", len(runs), len(r.All), worst.Seed)
	for _, text := range worst.Actors {
		fmt.Fprintf(to, "  %-15s %s\n", "", report.OneLine(text))
	}
}

// printMissedTargets prints each missed target, the number of runs that missed it, and the first seed that did.
func printMissedTargets(to io.Writer, r *sweeps.Result) {
	first := map[string]uint64{}
	times := map[string]int{}
	for _, v := range r.Missed {
		for _, target := range v.Missed {
			times[target]++
			if times[target] == 1 {
				first[target] = v.Seed
			}
		}
	}

	for _, target := range slices.Sorted(maps.Keys(times)) {
		fmt.Fprintf(to, "  missed target    %s: in %d of %d seeds, first in seed %d\n",
			target, times[target], len(r.All), first[target])
	}
}

// printRemeasured prints the number of runs whose targets were checked in a second run without pauses.
func printRemeasured(to io.Writer, r *sweeps.Result) {
	runs := slices.DeleteFunc(slices.Clone(r.All), func(v sweeps.Verdict) bool { return len(v.WithoutPauses) == 0 })
	if len(runs) > 0 {
		fmt.Fprintf(to, "  %-15s checked in a second run with --pauses never in %d of %d seeds, "+
			"which missed one with pauses\n", "targets", len(runs), len(r.All))
	}
}

// printMarginalLatencies prints a warning with the highest marginal latency for each target, unless a seed has missed
// any target.
func printMarginalLatencies(to io.Writer, meta report.Meta, r *sweeps.Result) {
	if len(r.Missed) > 0 {
		return
	}

	var all []margin.Latency
	for _, t := range meta.Targets {
		highest := margin.Latency{Name: t.Name, Target: t.Below}
		for _, v := range r.All {
			if v.Narrow[t.Name] > highest.Value {
				highest.Value = v.Narrow[t.Name]
				highest.Where = fmt.Sprint(" in seed ", v.Seed)
			}
		}
		if highest.Value > 0 {
			all = append(all, highest)
		}
	}

	if len(all) > 0 {
		fmt.Fprintln(to, strings.Join(prose.Paragraph("warning: ", margin.NarrowWarning(all), "  "), "\n"))
	}
}

// describes reports whether a text of [report.Missed] is about the target.
func describes(missed string, t report.Target) bool { return strings.HasPrefix(missed, t.Name+" <") }

// printSolved prints how many runs have solved the official challenge, if targets were added to it.
func printSolved(to io.Writer, meta report.Meta, r *sweeps.Result) {
	name, _ := report.Official(checker.Results{}, meta.Targets)
	if name == "" || len(meta.ChangedFlags) > 0 {
		return
	}

	isOfficial := func(missed string) bool {
		return slices.ContainsFunc(meta.Targets, func(t report.Target) bool {
			return t.AddedTo == "" && describes(missed, t)
		})
	}
	solved := 0
	for _, v := range r.All {
		if v.Failure == "" && !v.Interrupted && !slices.ContainsFunc(v.Missed, isOfficial) {
			solved++
		}
	}
	fmt.Fprintf(to, "  official         %s is solved in %d of %s\n",
		name, solved, report.Plural(len(r.All), "seed", "seeds"))
}

// PrintUntested prints the "not tested" notes that apply to at least half of a sweep's runs, and all those about a
// fault that hit no node. It uses the wording of the first run that has each note, and calls it an example if the
// numbers in the notes of other runs differ.
func PrintUntested(to io.Writer, r *sweeps.Result) {
	var firsts []string
	counts := make(map[string]int) // by the kind of a note
	copies := make(map[string]int) // by its exact text
	kindOf := func(text string) string { return numbers().ReplaceAllString(text, "") }
	for _, v := range r.All {
		for _, text := range v.Untested {
			copies[text]++
			kind := kindOf(text)
			counts[kind]++
			if counts[kind] == 1 {
				firsts = append(firsts, text)
			}
		}
	}

	for _, text := range firsts {
		n := counts[kindOf(text)]
		if 2*n < len(r.All) && !strings.Contains(text, "which affected no node") {
			continue
		}

		example := ""
		if copies[text] < n {
			example = ", for example"
		}
		fmt.Fprintf(to, "  %-15s in %d of %d seeds%s: %s\n",
			"not tested", min(n, len(r.All)), len(r.All), example, report.OneLine(text))
	}
}

// printRanges prints the range of each metric over the valid runs. Runs with stalls would distort the ranges, so they
// are included only if there are no other valid runs.
func printRanges(to io.Writer, r *sweeps.Result) {
	var plain []ranking.Sample
	for _, v := range r.All {
		if v.Failure == "" && !v.Stalled {
			plain = append(plain, v.Metrics)
		}
	}

	stalled := len(r.Valid) - len(plain)
	switch {
	case stalled == 0:
		fmt.Fprint(to, ranking.Ranges(plain))
	case len(plain) == 0:
		fmt.Fprintf(to, "%s  %-15s in all of these runs, so their latencies are higher than usual\n",
			ranking.Ranges(r.Valid), "stalls")
	default:
		fmt.Fprintf(to, "%s  %-15s in %s, excluded from the metrics above\n",
			ranking.Ranges(plain), "stalls", report.Plural(stalled, "run", "runs"))
	}
}

// printTimingNote prints a note if the ranges include stable latencies that exact timing may have distorted.
func printTimingNote(to io.Writer, s sim.Simulation, r *sweeps.Result) {
	isMeasured := func(of ranking.Sample) bool { return !math.IsNaN(of[ranking.MedianMs]) }
	if advice := command.TimingAdvice(&s.Options); advice != "" && slices.ContainsFunc(r.Valid, isMeasured) {
		fmt.Fprintf(to, "  %-15s %s\n", "timing", advice)
	}
}

// printNoWaitingNote prints a note if no request ever waited in a mailbox, because the sweep has then not tested how
// actors handle a backlog.
func printNoWaitingNote(to io.Writer, s sim.Simulation, r *sweeps.Result) {
	waited := func(v sweeps.Verdict) bool { return v.Waited }
	if s.Programs != nil || len(r.Valid) == 0 || slices.ContainsFunc(r.All, waited) {
		return
	}

	remedy := "raise --seeds or --rate"
	if s.Options.Stalls == stalls.Off {
		remedy = "add --stalls on"
	}
	fmt.Fprintf(to, "  %-15s No request ever waited in a mailbox. To test that, %s.\n", "not tested", remedy)
}

// numbers matches counts and durations, and lists in parentheses, all of which differ between seeds.
var numbers = lazy.Regexp(`[0-9][0-9.,]*[mµn]?s?|\(.*?\)`)

// printDependencyNote points out that a sweep is unlikely to find races in the dependencies of a Go program.
func printDependencyNote(to io.Writer, s sim.Simulation) {
	loaded, _ := s.Programs.(programs.Programs)
	modules := loaded.Dependencies()
	if len(modules) == 0 || s.Options.Pauses == goroutines.PausesNever {
		return
	}

	const most = 3
	how := "pause only at locks and channels"
	if loaded.HaveWASM() {
		how = "do not pause"
	}
	fmt.Fprintf(to, "  %-15s Goroutines in dependencies %s. To pause them at every statement, add\n"+
		"  %-15s --pause-modules %s\n",
		"not tested", how, "", strings.Join(modules[:min(len(modules), most)], ","))
}

// RunSeeds runs a simulation with many seeds, reports the results, and shrinks the runs that failed.
func (c *Search) RunSeeds(s sim.Simulation) error {
	b, err := sweeps.NewSweep(s, c.Seeds, c.Strategy)
	if err != nil {
		return err
	}
	b.KeepGoing = c.KeepGoing
	b.On = sweeps.Cores(0)
	c.NoShrink = c.NoShrink || len(s.Violations) > 0 // Every run of such a program fails.

	var before []sweeps.Group // nil if there is no earlier sweep to compare with
	if c.Against != "" {
		before, err = sweeps.ReadGroups(c.Against, s.Options.Workload)
		if err != nil {
			return fmt.Errorf("--against %w", err)
		}
	}

	if reason := c.rejectSharedVariable(s); reason != "" {
		file := b.File(new(sweeps.Result), nil)
		file.Doubt = reason
		return command.KeepVerdict(command.ExitStatus(1), outfile.WriteJSON(c.To.JSON, file))
	}

	fmt.Fprintf(c.To.Out(), "Running %d seeds from %d in the simulator%s.\n", b.Count, b.First, c.Remote.Where())
	shown, release := progress.Watched(c.To.Quiet)
	defer release()
	if c.Remote.Enabled() {
		work := workers.Work{
			Runs:      [][]string{cmdline.Arguments(s.Options, s.NodeArgs)},
			First:     b.First,
			Seeds:     b.Count,
			Search:    c.Strategy,
			Challenge: officially(c.Challenge, s.Meta),
		}
		b.On = c.Remote.Pool(work, shown.OfWorkers(shown.Interrupted))
	}

	made, err := b.Run(shown.Context, func(made, failed int) {
		shown.Show(progress.Bar(made, b.Count, fmt.Sprintf("seeds, %d failed", failed)))
	})
	if err == nil {
		b.Recheck(shown.Context, &made)
	}
	shown.Clear()
	if err != nil {
		return err
	}

	doubt := c.To.Source.PrintFindings(c.To.Out())
	status := made.Status()
	failures := made.Failures
	why, err := c.report(b, &made)

	// Write the file before shrinking, which may take minutes.
	file := b.File(&made, why)
	file.Doubt = doubt
	err = errors.Join(err, outfile.WriteJSON(c.To.JSON, file))

	if reason := c.whyNotCompared(before, &made); reason != "" {
		fmt.Fprintf(c.To.Out(), "\nNothing was compared, because %s.\n", reason)
		before = nil // Otherwise its failures would be listed as gone.
		status = max(status, 1)
	}

	canShrink := len(failures) > 0 && failures[0].Nondeterminism == "" && !c.NoShrink
	if c.KeepGoing && (len(failures) > 1 || before != nil) {
		c.triage(b, &made, why, before, shown)
	} else if canShrink && !shown.Interrupted() {
		shrinkAndPrint(c.To.Out(), b.Planned(failures[0].Seed), failures[0].Failure, shown)
	}

	if made.Interrupted {
		args, _ := s.Written(b.Base.Seeded(b.First).Options, s.NodeArgs, []string{"--seeds", fmt.Sprint(b.Count)})
		command.PrintResumeCommand(c.To.Out(), c.Remote, args)
		status = testbench.ExitCouldNot
	}
	return command.KeepVerdict(command.StatusError(status), err)
}

// whyNotCompared returns the reason why --against cannot compare a sweep with the failures of the earlier one. It
// returns "" if it can, or if that flag is not set.
func (c *Search) whyNotCompared(earlier []sweeps.Group, r *sweeps.Result) string {
	switch {
	case c.Against == "":
		return ""
	case earlier == nil:
		return "no run in " + c.Against + " has a verdict"
	case len(r.Valid)+len(r.Failures) == 0:
		return "no run of this sweep has a verdict"
	}
	return ""
}

// rejectSharedVariable waits for the check of the source. If the nodes share a variable, no run could have a verdict,
// so it prints the report of the whole search and returns the reason. Otherwise it returns "".
func (c *Search) rejectSharedVariable(s sim.Simulation) (reason string) {
	position := c.To.Source.SharedVariable()
	if position == "" {
		return ""
	}

	out := c.To.Out()
	c.To.Source.PrintFindings(out)
	c.To.Source.PrintOffer(out, false)
	reason = report.Reasons(checker.Results{Valid: checker.Unknown, SharedVariable: position})
	fmt.Fprintf(out, "%s: unknown, because %s\n", s.Options.Workload, report.OneLine(reason))
	return reason
}

// officially returns challenge, or "" if the user has changed the challenge's flags, which makes its targets
// meaningless.
func officially(challenge string, meta report.Meta) string {
	if len(meta.ChangedFlags) > 0 {
		return ""
	}
	return challenge
}

// report prints the first failure in full and, for each other failure, the command that replays it. It returns the
// reasons for the first [reasonsMax] failures, keyed by seed.
func (c *Search) report(b sweeps.Sweep, r *sweeps.Result) (why map[uint64]string, err error) {
	why = map[uint64]string{}
	out := c.To.Out()
	if len(r.Failures) == 0 {
		c.printMistakes(r)
		printOverloaded(out, r)
		printActorEvents(out, r)
		printRanges(out, r)
		printTimingNote(out, b.Base, r)
		PrintVacuous(out, b, r, c.Strategy)
		printRuns(out, "finding", r.Found)
		printRemeasured(out, r)
		printMissedTargets(out, r)
		printMarginalLatencies(out, b.Base.Meta, r)
		printSolved(out, b.Base.Meta, r)
		PrintUntested(out, r)
		printNoWaitingNote(out, b.Base, r)
		printDependencyNote(out, b.Base)
		return why, c.printSummary(b, r)
	}

	for i := range r.Failures {
		f := &r.Failures[i]
		if err := c.reportFailure(b.Planned(f.Seed), f, i, why); err != nil {
			return why, err
		}
	}

	if len(r.Found)+len(r.Missed) > 0 {
		fmt.Fprintln(out)
		printRuns(out, "finding", r.Found)
		printRemeasured(out, r)
		printMissedTargets(out, r)
	}
	printSolved(out, b.Base.Meta, r)
	return why, c.printSummary(b, r)
}

// reportFailure reruns and prints the failure with the given index, and adds its reason to why. If the rerun shows that
// the nodes are not deterministic, it records that in f.
func (c *Search) reportFailure(s sim.Simulation, f *sweeps.Verdict, index int, why map[uint64]string) error {
	out := c.To.Out()
	s.Meta.Flags = nil
	fmt.Fprintf(out, "\nseed %d: %s\n", f.Seed, report.OneLine(caveat.Append(f.Failure, f.Caveats)))
	if f.Nondeterminism != "" { // The run has no other failure.
		why[f.Seed] = checker.NotDeterministic
		printNondeterminism(out, f.Nondeterminism)
		return nil
	}

	outcome := c.runForFiles(s)
	isInReport := index == 0 && f.Trouble == sweeps.VerdictOf(f.Seed, &outcome).Trouble
	if f.Trouble != "" && !isInReport {
		fmt.Fprintf(out, "  error   %s\n", report.OneLine(f.Trouble))
	}
	if f.Trouble != "" && outcome.Err == nil {
		why[f.Seed] = sweeps.Reason(f.Trouble)
		c.printRerunHadNoError(s)
		return nil
	}

	if sim.Differs(f.Digest, &outcome) {
		text := sim.Nondeterminism(s.Options, func() sim.Config { return s.Config(nil) })
		f.Nondeterminism = text
		why[f.Seed] = checker.NotDeterministic
		printNondeterminism(out, text)
		if !c.failAgain(s, f.Failure, &outcome) {
			return nil
		}
		outcome.Run.Nondeterminism = text
	}

	if index == 0 || outcome.Meta.Dir != "" { // Only the report and the files show the targets of a failed run.
		s.RemeasureTargets(&outcome, nil)
	}
	if index < reasonsMax {
		command.ExplainRun(s, &outcome)
		why[f.Seed] = sweeps.Reason(cmp.Or(outcome.Meta.Cause, outcome.Run.Storm.Summary))
		f.Nondeterminism = outcome.Run.Nondeterminism
		if f.Nondeterminism != "" {
			why[f.Seed] = strings.TrimSuffix(checker.NotDeterministic+": "+why[f.Seed], ": ")
		}
	}

	c.To.NoteSource(&outcome)
	if index == 0 {
		// Without a Source, the report leaves the offer of --bin to the summary.
		err := command.Outputs{Reports: c.To.Reports}.Finish(&outcome)
		if err != nil && outcome.ExitStatus() == 0 {
			return err
		}
	} else if outcome.Meta.Dir != "" {
		fmt.Fprintf(out, "  files   %s\n", outcome.Meta.Dir)
	}
	fmt.Fprintf(out, "  replay  %s\n", s.Command())
	return nil
}

// printRerunHadNoError reports that a seed could not run in the sweep, although it can run on its own.
func (c *Search) printRerunHadNoError(s sim.Simulation) {
	if c.Remote.Enabled() {
		fmt.Fprintln(c.To.Out(), "  That was on a worker. "+
			"The seed can run on this machine, so a restart of the workers may help.")
		return
	}

	fmt.Fprintln(c.To.Out(), "  A second run of the seed did not have this error, "+
		"so it may depend on concurrent runs or on the machine.")
	fmt.Fprintf(c.To.Out(), "  replay  %s\n", s.Command())
}

// printSummary prints the verdict of a sweep.
func (c *Search) printSummary(b sweeps.Sweep, r *sweeps.Result) error {
	fmt.Fprintln(c.To.Out())
	c.To.Source.PrintOffer(c.To.Out(), slices.ContainsFunc(r.Failures, couldRun))
	_, err := fmt.Fprintf(c.To.Out(), "%s: %s\n", b.Base.Options.Workload, c.To.Qualified(Summary(r, b.Count)))
	return err
}

// printNondeterminism reports a failure that cannot be reproduced.
func printNondeterminism(to io.Writer, text string) {
	fmt.Fprintf(to, "  %s: %s\n  Eddy does not shrink a run that it cannot reproduce.\n",
		checker.NotDeterministic, report.OneLine(text))
}

// failAgain replaces a rerun, and its files, until it has the given failure. It prints and reports whether it has.
func (c *Search) failAgain(s sim.Simulation, failure string, rerun *testbench.Outcome) bool {
	var err error
	if sim.Failure(rerun) != failure {
		err = nondeterminism.FailAgain(func() (isSame bool, err error) {
			_ = os.RemoveAll(rerun.Meta.Dir) // If it remains, it is an ordinary stored run.
			*rerun = c.runForFiles(s)
			return sim.Failure(rerun) == failure, nil
		})
	}
	if err != nil {
		fmt.Fprintf(c.To.Out(), "  %v. For an explanation, repeat this until it fails:\n  %s\n", err, s.Command())
		return false
	}

	fmt.Fprintln(c.To.Out(), "  "+nondeterminism.FromAnotherRun)
	return true
}

// Summary returns the last line of the report of a sweep that was to have the planned number of runs.
func Summary(r *sweeps.Result, planned int) string {
	made := len(r.All)
	failed := len(r.Failures)

	vacuous := ""
	if n := len(r.Vacuous); n > 0 {
		vacuous = fmt.Sprintf(", %d vacuous", n)
	}
	beyond := ""
	if n := len(r.Found); n > 0 {
		beyond = fmt.Sprintf(", %d of the valid runs with findings that Maelstrom does not check for", n)
	}
	if n := len(r.Missed); n > 0 {
		beyond += fmt.Sprintf(", but %d missed a target", n)
	}

	switch {
	case r.Interrupted:
		return fmt.Sprintf("interrupted after %d of %d seeds: %d failed, %d valid%s",
			made, planned, failed, len(r.Valid), vacuous) + beyond
	case failed > 0 && made < planned:
		return fmt.Sprintf("%s, %d of %s failed%s (stopped at the first failure); --keep-going runs all %d",
			Outcome(r), failed, report.Plural(made, "seed", "seeds"), vacuous+beyond, planned)
	case failed > 0:
		return fmt.Sprintf("%s, %d of %d seeds failed%s", Outcome(r), failed, planned, vacuous) + beyond
	case vacuous != "":
		return fmt.Sprintf("%d seeds: %d valid%s", made, len(r.Valid), vacuous) + beyond
	}
	return fmt.Sprintf("valid, %d of %d seeds", made, planned) + beyond
}

// runForFiles reruns a simulation and stores its files, unless --no-store is set.
func (c *Search) runForFiles(s sim.Simulation) testbench.Outcome {
	if c.To.NoStore {
		return s.Run()
	}
	return s.Record(c.To.Store, nil)
}

// Shrink calls [sweeps.Shrink] and displays its progress.
func Shrink(s sim.Simulation, failure string, shown *progress.Line) (smallest sim.Simulation, tries int) {
	defer shown.Clear()
	return sweeps.Shrink(shown.Context, s, failure, func(tries int, o *testbench.Options) {
		shown.Show(fmt.Sprintf("shrinking the failed run: %d runs tried, now at %s and %v",
			tries, report.Plural(len(o.Nodes()), "node", "nodes"), o.TimeLimit))
	})
}

// shrinkAndPrint shrinks a failed run and prints the command of the smallest run as the last line.
func shrinkAndPrint(to io.Writer, s sim.Simulation, failure string, shown *progress.Line) {
	if failure == sim.CouldNotRun || failure == sim.TooMuchWork || failure == sim.Blocked {
		return
	}

	smallest, tries := Shrink(s, failure, shown)
	if text := sweeps.Recheck(shown.Context, smallest, 0); text != "" {
		fmt.Fprintln(to)
		printNondeterminism(to, text)
		return
	}
	if smallest.Command() == s.Command() {
		fmt.Fprintf(to, "\nFound no smaller run that fails in the same way; %d runs were tried.\n", tries)
		return
	}

	before := describeSize(s.Options)
	after := describeSize(smallest.Options)
	shrunk := "Shrunk from " + before + " to " + after
	if before == after {
		shrunk = "Found a simpler run, also with " + before
	}
	fmt.Fprintf(to, "\n%s; %d runs were tried. It still fails (%s)%s:\n",
		shrunk, tries, failure, again.Decisions(smallest))
	fmt.Fprintln(to, "  "+smallest.Command())
}

// describeSize returns the number of nodes, the duration and the rate of a run as a phrase.
func describeSize(o testbench.Options) string {
	unit := "operations"
	if o.Rate == 1 {
		unit = "operation"
	}
	nodes := report.Plural(len(o.Nodes()), "node", "nodes")
	return fmt.Sprintf("%s, %v and %v %s per second", nodes, o.TimeLimit, o.Rate, unit)
}
