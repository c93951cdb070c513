package overview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/alike"
	"eddy/internal/faults"
	"eddy/internal/text/elide"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// standsOut writes what may need attention. Anything that every healthy run has belongs in the tables instead.
func (s *Summary) standsOut(p *timeline.Printer) {
	lines := s.findings()
	if len(lines) == 0 && s.isFaulty() {
		return // "Nothing" would contradict the verdict or the cause.
	}
	if len(lines) == 0 {
		lines = []string{"nothing"}
	}

	p.Line("")
	p.Line("What stands out")
	for _, line := range lines {
		p.Line("  %s", line)
	}
}

// isFaulty reports whether the run's report has found anything wrong.
func (s *Summary) isFaulty() bool {
	return s.Results != nil && s.Results.Valid != checker.Valid || s.hasReportedCause()
}

func (s *Summary) hasReportedCause() bool { return s.Results != nil && s.Results.Cause != "" }

// findings returns a line for everything that stands out.
func (s *Summary) findings() (lines []string) {
	if s.Error != "" {
		lines = append(lines, "the test could not run: "+s.Error)
	}
	lines = append(lines, failureLines(s.Crashes)...)
	lines = append(lines, failureLines(s.Panics)...)
	if len(s.silent) > 0 {
		lines = append(lines, alike.Names(s.silent)+" stopped replying, without an exit in the log")
	}
	if s.Results != nil {
		lines = append(lines, s.Results.StrictFindings...)
	}

	lines = append(lines, s.overloadLines()...)
	if s.hasBottleneck() {
		lines = append(lines, s.bottleneck())
	}
	lines = append(lines, s.actorProblemLines()...)
	if s.imbalance != "" {
		lines = append(lines, s.imbalance)
	}

	lines = append(lines, s.loggedLines()...)
	if s.unserved > 0 {
		operations := report.Plural(int(s.Ops), "operation", "operations")
		lines = append(lines, fmt.Sprintf("%s of %s got no result", report.Grouped(s.unserved), operations))
	}
	lines = slices.Concat(lines, s.timeoutLines(), s.unansweredLines(), s.valueLines(), s.waitLines())

	if s.Unseen > 0 {
		lines = append(lines, report.Grouped(s.Unseen)+" more values were not followed: there are too many")
	}
	return lines
}

// failureLines returns a line for each of the first errors among some crashes or panics, which are in order of time. It
// describes the earliest, and names the other nodes that had the same error.
func failureLines(failures []trace.Failure) (lines []string) {
	sameError := func(a, b trace.Failure) bool { return alike.Errors(a.Text, b.Text) }
	groups, rest := firstGroups(failures, sameError, standOut)
	for _, group := range groups {
		line := group[0].String()
		others := slices.Collect(each(group, func(f trace.Failure) string { return f.Node }))
		others = slices.DeleteFunc(others, func(node string) bool { return node == group[0].Node })

		if len(others) > 0 {
			line += "; the same on " + alike.Names(others)
		} else if len(group) > 1 {
			line += fmt.Sprintf("; %s like it", report.Plural(len(group)-1, "more", "more"))
		}
		lines = append(lines, line)
	}

	if rest > 0 {
		lines = append(lines, fmt.Sprintf("and %s; --json has them", report.Plural(rest, "other error", "other errors")))
	}
	return lines
}

// actorProblemLines returns a line for each group of actors that dropped messages, had calls time out, or restarted.
func (s *Summary) actorProblemLines() (lines []string) {
	for _, a := range s.Actors {
		name := elide.Name(a.Path)
		if a.Drops > 0 {
			lines = append(lines, name+" dropped "+report.Plural(int(a.Drops), "message", "messages"))
		}
		if a.unanswered > 0 {
			calls := report.Plural(int(a.unanswered), "call", "calls")
			lines = append(lines, fmt.Sprintf("%s: %s to other actors timed out", name, calls))
		}
		if a.Restarts > 0 {
			lines = append(lines, name+" restarted "+times(a.Restarts))
		}
	}
	return lines
}

// valueLines returns the values that are missing on some node, and those that a fault may have delayed.
func (s *Summary) valueLines() (lines []string) {
	cause := s.Cause
	if s.hasReportedCause() { // A run has one cause, and the report's has been checked against the recording.
		cause = nil
	}
	if cause != nil {
		state := "is missing on"
		if len(s.missingFrom) == 0 {
			state = "is not known to be on"
		}
		lines = append(lines, fmt.Sprintf("value %s %s %s: %s", report.Clip(cause.Value), state, cause.Node, cause.Text))
	}

	rest := s.Missed - s.unconfirmed
	for _, m := range s.missingFrom {
		rest -= m.count
		isExplained := cause != nil && m.count == 1 && len(m.nodes) == 1 && m.first[0] == cause.Value
		if !isExplained {
			lines = append(lines, m.String())
		}
	}
	if rest > 0 {
		lines = append(lines, report.Plural(rest, "more value is", "more values are")+" missing on some node")
	}
	if s.unconfirmed > 0 {
		lines = append(lines, report.Plural(s.unconfirmed, "value is", "values are")+" not known to be on all nodes")
	}

	for _, j := range s.Slowest {
		if during := j.delayedBy(); during != nil {
			lines = append(lines, j.words()+", during "+during.Brief())
		}
	}
	return lines
}

func (m missingValues) String() string {
	nodes := faults.Names(m.nodes)
	values := strings.Join(slices.Collect(each(m.first, report.Clip)), ", ")
	switch {
	case m.count == 1:
		return fmt.Sprintf("value %s is missing on %s", values, nodes)
	case m.count > len(m.first):
		values += ", …"
	}
	return fmt.Sprintf("%s values are missing on %s: %s", report.Grouped(m.count), nodes, values)
}

// waitMin is the shortest wait in a queue that stands out.
const waitMin = 10 * time.Millisecond

// waitLines returns the long waits of messages, both for admission and in mailboxes.
func (s *Summary) waitLines() (lines []string) {
	if text := s.longestInputWait(); text != "" {
		lines = append(lines, text)
	}

	slow := slices.DeleteFunc(slices.Clone(s.Behind), func(a ActorSummary) bool { return a.WaitMax < waitMin })
	areAlike := func(a, b ActorSummary) bool { return a.Path == b.Path && alike.Times(a.WaitMax, b.WaitMax) }
	for group := range alike.Groups(slow, areAlike) {
		worst := group[0]
		name := namesOf(group, func(a ActorSummary) string { return a.Node }) + " " + elide.Name(worst.Path)
		wait := timeline.Short(worst.WaitMax)
		if actorpath.IsWorker(worst.Path) {
			lines = append(lines, fmt.Sprintf("%s: jobs waited up to %s for this worker", name, wait))
			continue
		}

		line := fmt.Sprintf("%s: messages waited up to %s", name, wait)
		if depth := slices.Max(slices.Collect(each(group, func(a ActorSummary) int { return a.Deepest }))); depth > 0 {
			line += fmt.Sprintf(", %d deep", depth)
		}
		lines = append(lines, line)
	}
	return lines
}
