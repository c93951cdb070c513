package configurations

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/cli/command"
	"eddy/internal/logformat/overload"
	"eddy/internal/sweeps"
	"eddy/testbench"
	"eddy/workload/report"
)

// doubts holds the reasons that the runs have given to distrust the result of a benchmark. Each is a clause for
// [ranking.Sweep.Doubt], and describes the first case of its kind.
type doubts struct {
	flags     string // sentences about the flags that may carry a value from one run to another
	equalRuns string
	failures  string

	recovery       string
	recoveryNeeded time.Duration // the longest that any failed row needs; the clause is about that row
}

// String joins the clauses. Equal runs are only a symptom of a flag that cannot be reset, so such a flag replaces them.
func (d doubts) String() string {
	all := []string{cmp.Or(d.flags, d.equalRuns), d.recovery, d.failures}
	return strings.Join(slices.DeleteFunc(all, func(clause string) bool { return clause == "" }), ". Also, ")
}

// addFlags records doubts about flags.
func (d *doubts) addFlags(sentences []string) {
	if d.flags != "" {
		sentences = slices.Insert(sentences, 0, d.flags)
	}
	d.flags = strings.Join(sentences, ". ")
}

// noteFailures records a doubt if actors have panicked or restarted in a run. The table shows only rejected messages.
func (r *Runs) noteFailures(row int, v *sweeps.Verdict) {
	lines := slices.DeleteFunc(slices.Clone(v.Actors), func(line string) bool {
		isAboutLoad := strings.HasPrefix(line, "Full mailboxes") || overload.IsWait(line)
		return isAboutLoad || strings.HasPrefix(line, "The runtime warned")
	})
	if r.doubts.failures != "" || len(lines) == 0 {
		return
	}

	run := fmt.Sprint("seed ", v.Seed)
	if len(r.For.Rows) > 1 {
		run += " and " + r.nameOf(row)
	}
	details := strings.TrimSuffix(report.OneLine(strings.Join(lines, " ")), ".")
	r.doubts.failures = fmt.Sprintf("actors failed in the run with %s, which can distort its results. %s", run, details)
}

// noteShortRecovery explains a run that may have failed only because its final reads came too soon. That puts the
// benchmark in doubt, unless the recovery is a challenge's: a row that needs more has failed the challenge.
func (r *Runs) noteShortRecovery(c *Configuration, v *sweeps.Verdict) {
	needed := c.Setup.RecoveryNeeded
	if needed == 0 || v.Trouble != "" || v.Failure+v.Finding == "" {
		return
	}

	recovery := c.Options.Recovery
	isFixed := r.Of.IsChallenge && recovery == testbench.Defaults(r.Of.Program.Workloads).Recovery
	cause := fmt.Sprintf("; the nodes can take %v to converge, but the challenge waits only %v", needed, recovery)
	switch {
	case isFixed && v.Failure != "":
		v.Failure += cause
	case isFixed:
		v.Finding += cause
	case needed > r.doubts.recoveryNeeded:
		r.doubts.recoveryNeeded = needed
		r.doubts.recovery = command.RecoveryClause(recovery, needed)
	}
}
