package overview

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/base/prose"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/alike"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// standsOut writes what may need attention. Anything that every healthy run has belongs in the tables instead.
func (s *Summary) standsOut(p *timeline.Printer) {
	lines := s.findings()
	if len(lines) == 0 && s.isFaulty() {
		return // "Nothing" would contradict the verdict, the cause or a missed target.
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
	hasFailed := s.Results != nil && s.Results.Verdict() != checker.Valid
	return hasFailed || s.hasReportedCause() || s.missedTargets
}

func (s *Summary) hasReportedCause() bool { return s.Results != nil && s.Results.Cause != "" }

// findings returns a line for everything that stands out.
func (s *Summary) findings() (lines []string) {
	if s.Error != "" {
		lines = append(lines, "the test could not run: "+s.Error)
	}
	lines = append(lines, s.crashLines()...)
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
		lines = append(lines, fmt.Sprintf("%s of %s got an error or no reply", report.Grouped(s.unserved), operations))
	}
	lines = slices.Concat(lines, s.timeoutLines(), s.unansweredLines(), s.absentLines(), s.delayedLines(),
		s.waitLines())

	if s.Unseen > 0 {
		lines = append(lines, report.Grouped(s.Unseen)+" more values were not followed: there are too many")
	}
	return lines
}

// crashLines returns the lines about the nodes that crashed and the actors that panicked.
func (s *Summary) crashLines() []string {
	lines := failureLines(s.Crashes)
	if s.uncaught != "" {
		lines = append(lines, s.uncaught)
	}
	return append(lines, failureLines(s.Panics)...)
}

// failureLines returns a line for each of the first errors among some crashes or panics, which are in order of time. It
// describes the earliest, and names the other nodes that had the same or a similar error.
func failureLines(failures []trace.Failure) (lines []string) {
	sameError := func(a, b trace.Failure) bool { return alike.Errors(a.Text, b.Text) }
	groups, rest := firstGroups(failures, sameError, standOut)
	for _, group := range groups {
		line := group[0].String()
		others := slices.Collect(each(group, func(f trace.Failure) string { return f.Node }))
		others = slices.DeleteFunc(others, func(node string) bool { return node == group[0].Node })

		differs := slices.ContainsFunc(group, func(f trace.Failure) bool { return f.Text != group[0].Text })
		if len(others) > 0 && differs {
			line += "; similar on " + alike.Names(others)
		} else if len(others) > 0 {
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
		name := prose.ShortName(a.Path)
		if a.Drops > 0 {
			lines = append(lines, name+" dropped "+report.Plural(int(a.Drops), "message", "messages"))
		}
		if a.unanswered > 0 {
			calls := report.Plural(int(a.unanswered), "call", "calls")
			lines = append(lines, fmt.Sprintf("%s: %s to other actors timed out", name, calls))
		}
		if a.Restarts == 1 && a.escalation != "" {
			lines = append(lines, name+" restarted once, "+a.escalation)
		} else if a.escalation != "" {
			lines = append(lines, name+" restarted "+times(a.Restarts)+", for example "+a.escalation)
		} else if a.Restarts > 0 {
			lines = append(lines, name+" restarted "+times(a.Restarts))
		}
	}
	return lines
}

// delayedLines returns the slowest values that a fault may have delayed.
func (s *Summary) delayedLines() (lines []string) {
	for _, j := range s.Slowest {
		if during := j.delayedBy(); during != nil {
			lines = append(lines, j.words()+", during "+during.Brief())
		}
	}
	return lines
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
		name := namesOf(group, func(a ActorSummary) string { return a.Node }) + " " + prose.ShortName(worst.Path)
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
