package testbench

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/cluster/network"
	"eddy/internal/cluster/partitions"
	"eddy/internal/findings/goroutines"
	"eddy/internal/findings/margin"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Outcome is a run together with the results of checking it.
type Outcome struct {
	Options     Options
	Results     checker.Results
	History     history.History
	Interrupted bool // the run was stopped early
	Run         Run  // has no metrics if the test ran under Maelstrom
	// Meta holds the metadata for the report, such as the engine, the run's directory and the warnings.
	Meta report.Meta
	// Untested describes, in one sentence each, the faults and operations that the run did not exercise. These
	// sentences are also included in Meta.Warnings.
	Untested []string
	// Err is the reason why the run could not be executed or checked. If it is set, Results is empty, unless the
	// error is that an --actor pattern matched no actor.
	Err error
}

// ExitStatus returns 0 for a valid run, 1 for an invalid or unknown one, and 2 for one that could not be executed, was
// interrupted, or cannot be checked.
func (o *Outcome) ExitStatus() int {
	if o.Err != nil || o.Interrupted {
		return ExitCouldNot
	}
	return report.ExitStatus(o.Results)
}

// Note adds a violation of the rules for actors to the results: as a finding or, with [Options.StrictActors], as a
// problem that makes the run invalid.
func (o *Outcome) Note(p checker.Problem) {
	r := &o.Results
	if o.Options.StrictActors {
		r.Problems = append(r.Problems, p)
		r.Valid = checker.Invalid
		return
	}

	r.Allowed = append(r.Allowed, p)
	if p.Node != "" {
		p.Kind += " on " + p.Node
	}
	r.StrictFindings = append(r.StrictFindings, p.Kind+": "+strings.TrimSuffix(p.Text, "."))
}

// NoteSharedVariable makes the verdict unknown, because the line at the given position writes a variable that the nodes
// share. It does nothing if position is empty.
func (o *Outcome) NoteSharedVariable(position string) {
	if position != "" && o.Results.Valid != checker.NotJudged {
		o.Results.SharedVariable = position
		o.Results.Valid = checker.Unknown
	}
}

// ExitCouldNot is the exit status of a test that could not be run or checked, or was interrupted.
const ExitCouldNot = 2

// Check runs the workload's checker on a run. It adds the workload and the run's warnings to meta.
func Check(options Options, run Run, meta report.Meta) Outcome {
	run.diagnoseUnready()
	meta.Workload = options.Workload
	meta.Strict = options.Strict
	meta.Targets = margin.Targets(meta.Targets, meta.Engine)
	meta.Warnings = slices.Concat(meta.Warnings, run.Warnings)
	stormAt := len(meta.Warnings)
	notTested := untested(&options, &run)
	meta.Warnings = append(meta.Warnings, notTested...)
	describeFaults(&meta, &options, &run)
	meta.Errors = run.Errors
	meta.Interrupted = run.Interrupted

	out := Outcome{
		Options:     options,
		History:     run.History,
		Interrupted: run.Interrupted,
		Run:         run,
		Meta:        meta,
		Err:         run.Err,
		Untested:    slices.Concat(notTested, run.Ineffective),
	}
	var unmatched *overrides.UnmatchedError
	if errors.As(out.Err, &unmatched) {
		out.Err = nil // The run is complete, so it can be checked.
	}

	if out.Err != nil {
		return out
	}
	goal, err := checker.ParseAvailability(options.Availability)
	if err != nil {
		out.Err = err
		return out
	}

	problems, later := run.problems(options.Strict)
	checks := run.checkerOptions(&options, goal, problems)
	out.Results, err = options.Workloads.Check(options.Workload, run.History, checks)
	if err != nil {
		out.Err = fmt.Errorf("the run cannot be checked: %w", err)
	} else {
		out.Results.Untested = out.Untested
	}

	if run.Storm.Text != "" {
		hasSymptoms := out.Results.Unjudged != run.Storm.Text
		out.Meta.Warnings = slices.Insert(out.Meta.Warnings, stormAt, run.stormWarning(&options, hasSymptoms))
	}
	// The problem already explains why the run ended. In the results, Stopped means that there was too much work.
	if run.Broken != nil && out.Results.Stopped {
		out.Results.Stopped = false
		out.Results.Unjudged = ""
	}

	if out.Err == nil {
		out.Results.Failures = run.Failures(&options)
		out.Results.Allowed = run.allowed(&options)
		if out.Results.Workload.Verdict() == checker.Invalid {
			out.Results.Doubt = meta.ShortRecovery
		}
		out.addFindings(later)
		out.addTimingWarnings(meta)
	}
	if !options.OpenLoop { // An open loop is meant to saturate the machine.
		out.NoteLateness(run.Late)
	}
	out.Meta.PowerCuts = describePowerCuts(run.PowerCuts, options.CrashModel, out.ExitStatus() != 0)
	if silent := silentFinally(run.History, checks.NodeOf); silent != "" {
		out.Meta.Warnings = append(out.Meta.Warnings, silent)
	}

	if unmatched != nil && out.Err == nil {
		out.NoteOverrides(unmatched)
	}
	return out
}

// describeFaults adds the descriptions of the run's faults and stalls to meta.
func describeFaults(meta *report.Meta, options *Options, run *Run) {
	meta.MessageFaults = messageFaults(run.Net.Harm)
	injected := run.History.Faults()
	meta.Faults = injected.Lines(faults.LinesInReport)

	cuts := len(injected.Where(func(f *faults.Fault) bool { return f.Kind == faults.Partition }))
	if cuts > 0 && run.Net.All.Sends > 0 && run.Net.Harm.LostInPartition == 0 {
		text := "no message lost in " + report.Plural(cuts, "partition", "partitions")
		if untestedPartitions(options, run) == partitions.Idle {
			text += ", so the run does not test partitions"
			meta.Warnings = without(meta.Warnings, []string{partitions.Idle}) // The warning would repeat the text.
		}
		meta.MessageFaults = append(meta.MessageFaults, text)
	}

	kills := killsOf(run.History)
	if kills > 0 && len(run.PowerCuts) == 0 && (run.Net.Packets > 0 || options.KillProcess) {
		meta.MessageFaults = append(meta.MessageFaults, killed(kills, options.KillProcess))
	}
	meta.Stalls = describeStalls(options, run.Stalls)
}

// checkerOptions returns the options with which the run's history is checked.
func (r *Run) checkerOptions(o *Options, goal checker.AvailabilityGoal, problems []checker.Problem) checker.Options {
	checks := checker.Options{
		Availability:      goal,
		ConsistencyModels: o.ConsistencyModels,
		Net:               netStats(r.Net),
		Problems:          problems,
		NodeOf:            r.nodeOf(o),
		LostInPartition:   r.LostInPartition,
		Strict:            o.Strict,
		Lenient:           o.Lenient,
		Latency:           time.Duration(o.LatencyMs) * time.Millisecond,
		Interrupted:       r.Interrupted,
		MayOverload:       o.OpenLoop,
	}
	checks.Stopped, checks.Unfinished = r.stopped(o.Strict)

	if o.Strict {
		checks.Problems = slices.Concat(checks.Problems, r.beyond(o))
	}
	if o.KillsForget {
		checks.KillsForget = checks.NodeOf
	}
	if r.Stored != nil {
		checks.SearchBytes = r.Stored.SearchBytes
		checks.SearchTime = r.Stored.SearchTime
	}
	return checks
}

// addFindings adds to the results what Maelstrom does not check. later describes the problems that arose after the
// history was complete.
func (o *Outcome) addFindings(later []string) {
	if !o.Options.Strict { // Otherwise the checker has already received these problems.
		for _, p := range o.Run.beyond(&o.Options) {
			text := strings.TrimSuffix(p.Text, ".")
			if p.Kind == goroutines.DataRace {
				text = p.Kind + ": " + text
			}
			if p.Kind == goroutines.DataRace && o.Results.Valid == checker.Invalid {
				text += ". This race may have caused the failure"
			}
			o.Results.StrictFindings = append(o.Results.StrictFindings, text)
		}
	}

	o.Results.StrictFindings = append(o.Results.StrictFindings, later...)
	if later != nil {
		o.Results.LaterProblems = o.Run.Problems
	}

	for _, p := range o.Run.Violations {
		if !isFailure(p, &o.Options) {
			o.Note(p)
		}
	}
}

// addTimingWarnings adds the warnings about results that may be due to timing or chance rather than to the nodes.
func (o *Outcome) addTimingWarnings(meta report.Meta) {
	o.warn(
		o.Run.busy(o.Results, meta),
		margin.Warning(o.Results, meta.Targets),
		unluckyCas(&o.Run, o.Results),
		o.Run.timeoutWarning(&o.Options, o.Results.Valid),
		margin.NarrowWarning(margin.Narrow(o.Results, meta, meta.Targets)),
	)
}

// warn adds the warnings that are not empty.
func (o *Outcome) warn(warnings ...string) {
	for _, warning := range warnings {
		if warning != "" {
			o.Meta.Warnings = append(o.Meta.Warnings, warning)
		}
	}
}

// NoteUnpaused lets the results of a second run without pauses decide whether the run, which has missed a target, meets
// its targets; see [checker.Results.WithoutPauses].
func (o *Outcome) NoteUnpaused(second checker.Results) {
	targets := o.Meta.Targets
	for _, t := range targets {
		if value, measured := t.Measure(second); measured {
			metric := checker.Metric{Name: t.Name, Value: value, Unit: t.Unit}
			o.Results.WithoutPauses = append(o.Results.WithoutPauses, metric)
		}
	}

	// A run gets no warning about its margins while it misses a target, so these repeat none.
	o.warn(margin.Warning(o.Results, targets), margin.NarrowWarning(margin.Narrow(o.Results, o.Meta, targets)))
}

// NoteOverrides sets o.Err to err, an error about the --actor values, which may be nil. If the run has failed, a
// pattern that matched no actor produces only a warning, so that it does not hide the failure when a single seed
// from a sweep is rerun.
func (o *Outcome) NoteOverrides(err error) {
	var unmatched *overrides.UnmatchedError
	if errors.As(err, &unmatched) && o.Results.Verdict() != checker.Valid {
		o.Meta.Warnings = append(o.Meta.Warnings, err.Error()+".")
		return
	}
	o.Err = err
}

// describeStalls returns the report line that describes stalls and bursts, or "" if the run had none.
func describeStalls(o *Options, made Stalls) string {
	var parts []string
	if made.Count > 0 {
		parts = append(parts, fmt.Sprintf("%d of up to %v", made.Count, made.Longest))
	}
	if burst := newBurster(o).largest; burst > 0 {
		parts = append(parts, fmt.Sprintf("bursts of up to %d requests from %d clients", burst, o.Workers()))
	}

	if len(parts) == 0 || o.Ordered() {
		return ""
	}
	if o.Stalls != stalls.On {
		return strings.Join(parts, ", and ")
	}
	return strings.Join(parts, ", and ") + "; to measure latencies, add --stalls off"
}

// silentFinally returns a warning if some, but not all, of the final reads succeeded. nodeOf may be nil.
func silentFinally(h history.History, nodeOf func(process int) string) string {
	if nodeOf == nil {
		return ""
	}

	type reads struct{ requested, replied int }
	var all reads
	byNode := map[string]*reads{}
	for _, op := range h {
		isRead := op.F == "read" || op.F == "poll"
		if !op.Final || op.Process == history.Nemesis || !isRead {
			continue
		}

		node := nodeOf(op.Process)
		if byNode[node] == nil {
			byNode[node] = &reads{}
		}
		switch op.Type {
		case history.Invoke:
			all.requested++
			byNode[node].requested++
		case history.OK:
			all.replied++
			byNode[node].replied++
		}
	}

	if all.replied == 0 || all.replied == all.requested {
		return ""
	}

	var none, part []string
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		switch r := byNode[node]; {
		case r.replied == 0:
			none = append(none, node)
		case r.replied < r.requested:
			part = append(part, fmt.Sprintf("%d of %d by %s", r.replied, r.requested, node))
		}
	}

	text := fmt.Sprintf("%d of %d final reads succeeded", all.replied, all.requested)
	if len(none) > 0 {
		text += ", none by " + firstFew(none)
	}
	if len(part) > 0 {
		text += ", " + firstFew(part)
	}
	if len(none) > 0 {
		return text + ". The verdict does not cover the state of these nodes."
	}
	return text + ". The verdict does not cover the missing reads."
}

func firstFew(names []string) string {
	const max = 5
	if len(names) <= max {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:max], ", ") + fmt.Sprintf(" and %d more", len(names)-max)
}

func killsOf(h history.History) (n int) {
	for i := range h {
		n += len(h[i].Killed())
	}
	return n
}

// killed describes n kills for the report, either as killed processes or as power cuts.
func killed(n int, process bool) string {
	if process {
		return report.Plural(n, "process", "processes") + " killed, with no loss of written data"
	}
	return report.Plural(n, "power cut", "power cuts") + ", which lost unsynced writes"
}

func messageFaults(h network.Harm) []string {
	var parts []string
	for _, part := range []struct {
		count int64
		what  string
	}{
		{h.LostInPartition, "lost in partitions"},
		{h.LostOnTheWay, trace.LossWords(trace.LostOnTheWay)},
		{h.LostWithNode, "lost at killed nodes"},
		{h.Duplicated, "duplicated"},
		{h.HeldBack, "reordered"},
		{h.Slowed, "slowed"},
	} {
		if part.count > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", part.count, part.what))
		}
	}
	return parts
}

func netStats(s network.Stats) *checker.NetStats {
	counts := func(c network.Counts) checker.NetCounts {
		return checker.NetCounts{Sends: int(c.Sends), Receives: int(c.Receives), Messages: int(c.Messages)}
	}
	return &checker.NetStats{
		All:         counts(s.All),
		Clients:     counts(s.Clients),
		Servers:     counts(s.Servers),
		Packets:     int(s.Packets),
		ServerBytes: s.ServerBytes,
	}
}
