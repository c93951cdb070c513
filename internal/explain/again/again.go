// Package again finds out why a simulated run failed by running it again with a full trace.
//
// Every failed run gets an explanation. A run that has not failed gets one only if most operations or all final reads
// did not succeed, or if requests went unanswered without a fault.
package again

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/actor/node"
	"eddy/internal/cluster"
	"eddy/internal/cluster/network"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Follow returns the commands that follow a value or a message through the
// trace of a run. It returns none if what is empty.
type Follow func(out *testbench.Outcome, what string) []string

// retracedMessagesMax is the size, in messages, of the largest run that is
// repeated with a full trace to find out why it failed.
const retracedMessagesMax = 2_000_000

// Run adds the cause of the failure to the outcome of a simulated run. If the
// run was not fully traced, Run repeats it from its seed with a full trace. If
// the run has files, the rerun's logs and messages replace the original ones,
// so that `eddy trace` can show more. A large run whose cause comes early is
// repeated only that far, and keeps its own files. So does a run whose nodes
// are not deterministic, which is explained from those files.
//
// Run stops when ctx is done. The outcome then keeps its verdict, and has a warning instead of a cause.
func Run(ctx context.Context, simulation sim.Simulation, out *testbench.Outcome, follow Follow) {
	s := search{simulation, ctx}
	if inLockstep(s, out) {
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf(lockstepWarning, lockstepJitter))
	}
	if !NeedsCause(out) || onlyBreaksRules(out) {
		return
	}

	warnings := out.Meta.Warnings // An interrupt makes reads fail, and the search would warn of each.
	findCause(s, out, follow)
	if ctx.Err() != nil {
		out.Meta.Cause = ""
		out.Meta.Commands = nil
		out.Meta.Warnings = append(warnings, "The search for the cause was interrupted.")
	}

	Keep(out)
}

// NeedsCause reports whether a run should be explained: it has [Failed], a node left requests unanswered although no
// fault was active, or its verdict is unknown and most of its operations, or all of its final reads, did not succeed.
// A panic or a data race alone needs no explanation, because the headline names its line. A blocked handler also
// explains any failures that follow from it.
func NeedsCause(out *testbench.Outcome) bool {
	r := &out.Results
	unsuccessful := r.Stats.FailCount + r.Stats.InfoCount
	switch verdict := verdictOfSymptoms(out); {
	case out.Err != nil, out.Interrupted, r.SharedVariable != "", len(out.Run.Blocked) > 0:
		return false
	case verdict == checker.Valid:
		return out.Run.Unanswered != ""
	case verdict == checker.Unknown:
		mostUnsuccessful := unsuccessful > r.Stats.OKCount
		preventedCheck := unsuccessful > 0 && r.Unjudged != ""
		return !r.Stopped && (mostUnsuccessful || preventedCheck)
	}
	return Failed(out)
}

// verdictOfSymptoms returns the verdict that a run would have without its panics and data races.
func verdictOfSymptoms(out *testbench.Outcome) checker.Verdict {
	r := out.Results
	r.Failures = nil
	return r.Verdict()
}

// onlyBreaksRules reports whether a run failed only because it broke the rules
// for actors. Such problems already name their causes.
func onlyBreaksRules(out *testbench.Outcome) bool {
	r := &out.Results
	breaksRule := len(r.Problems) > 0 && r.Problems[0].BreaksActorRule()
	return breaksRule && (r.Workload == nil || r.Workload.Verdict() != checker.Invalid)
}

// Recheck repeats a run and reports whether the rerun is identical. If it is
// not, Recheck notes the nondeterminism in the run's results and files. attend
// may be nil; see [sim.Config].
func Recheck(s sim.Simulation, out *testbench.Outcome, attend func(*testbench.Runner)) (same bool) {
	text := sim.Recheck(out.Run.Digest, s.Options, func() sim.Config {
		c := s.Config(nil)
		c.Attend = attend
		return c
	})
	if text != "" {
		noteNondeterminism(out, text)
	}
	return text == ""
}

func noteNondeterminism(out *testbench.Outcome, text string) {
	sim.NoteNondeterminism(out, text)
	storeResults(out)
}

// lockstepJitter is enough jitter to stop nodes from running in lockstep.
const lockstepJitter = time.Millisecond

const lockstepWarning = "The nodes block each other only because all latencies are exactly equal, so their retries" +
	" always collide. When the run is repeated with --jitter %v, as on a busy machine, they answer every request."

// inLockstep reports whether a run without faults has requests that never
// complete, but that do complete once jitter is added.
func inLockstep(s search, out *testbench.Outcome) bool {
	o := s.Options
	hasEqualLatencies := o.Jitter == 0 && o.LatencyDist == network.Constant && o.LatencyMs > 0 && !o.Ordered()
	hasFaults := len(o.Nemesis)+len(o.Actions)+o.Preempt > 0 || o.Loss > 0 || out.Meta.Stalls != ""
	if !hasEqualLatencies || hasFaults {
		return false
	}

	isComplete := out.Err == nil && !out.Interrupted && !out.Results.Stopped
	hasOtherProblem := slices.ContainsFunc(out.Results.Problems, func(p checker.Problem) bool {
		return p.Kind != cluster.KindSilence
	})
	if !isComplete || hasOtherProblem || out.Results.Stats.InfoCount == 0 {
		return false
	}

	o.Jitter = lockstepJitter
	again := s.rerun(o, testbench.Discard{})
	return !again.Interrupted && sim.Failure(&again) == "" && again.Results.Stats.InfoCount == 0
}

// Keep stores the cause with the results of the run, so that
// `eddy trace --html` can show it later.
func Keep(out *testbench.Outcome) {
	out.Results.Cause = out.Meta.Cause
	if out.Results.Cause != "" {
		storeResults(out)
	}
}

func storeResults(out *testbench.Outcome) {
	if out.Meta.Dir == "" {
		return
	}
	if err := report.WriteJSON(filepath.Join(out.Meta.Dir, stored.ResultsFile), out.Results); err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings, "The results could not be updated: "+err.Error()+".")
	}
}

// findCause explains a run from its own files if they suffice or a rerun would not help, and otherwise from a rerun.
func findCause(s search, out *testbench.Outcome, follow Follow) {
	if sim.ExplainInvariant(out, s.config) {
		return
	}

	// A rerun of an expensive run would do all its work again, and a valid run has no failure to reproduce.
	wasExpensive := out.Results.Stopped && !out.Run.Storm.Early
	if wasExpensive || verdictOfSymptoms(out) == checker.Valid {
		if out.Meta.Dir != "" {
			out.Meta.Commands = follow(out, s.explain(out.Meta.Dir, nil, out))
		}
		return
	}

	if out.Run.Nondeterminism != "" {
		explainNondeterministic(s, out, follow)
		return
	}

	// A trace could change the run of a program, so its explanation uses whatever was recorded.
	isFullyTraced := s.Actors.Trace.Mode == node.TraceFull && s.Actors.Trace.Sample <= 1
	filesSuffice := s.Programs != nil || isFullyTraced
	if filesSuffice && out.Meta.Dir != "" {
		if s.Programs != nil || s.reproduces(out) { // Explaining the failure may repeat the run.
			out.Meta.Commands = follow(out, s.explain(out.Meta.Dir, s.rerun, out))
		} else {
			reportDifference(s, out, follow)
		}
		return
	}

	if s.Programs == nil {
		out.Meta.Commands = []string{s.Command("--trace", "full")}
	} else {
		out.Meta.Commands = []string{s.Command()}
	}
	if net := out.Results.Net; net != nil && net.All.MsgCount > retracedMessagesMax {
		return
	}

	if explainFromPrefix(s, out, follow) || s.ctx.Err() != nil {
		return
	}
	if err := retraced(s, out, follow); err != nil {
		warnOfNoCause(out, err)
	}
}

func warnOfNoCause(out *testbench.Outcome, err error) {
	out.Meta.Warnings = append(out.Meta.Warnings, "The cause of the failure could not be determined: "+err.Error()+".")
}

// retraced repeats the run with a full trace and explains the failure from that.
func retraced(s search, out *testbench.Outcome, follow Follow) error {
	dir, again, err := retrace(s.Simulation, out.Meta.Dir, s.attend)
	if dir != "" {
		defer os.RemoveAll(dir)
	}
	if err != nil || again.Interrupted { // The files of a partial rerun must not replace those of the whole run.
		return err
	}
	if sim.Differs(out.Run.Digest, &again) {
		reportDifference(s, out, follow)
		return nil
	}

	commands := follow(out, s.explain(dir, s.rerun, out))
	if out.Meta.Dir == "" {
		out.Meta.Commands = append(out.Meta.Commands, commands...)
		return nil
	}

	if err := os.RemoveAll(filepath.Join(out.Meta.Dir, stored.LogDir)); err != nil {
		return err
	}
	for _, name := range []string{stored.LogDir, stored.MessagesFile} {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(out.Meta.Dir, name)); err != nil {
			return err
		}
	}

	out.Meta.Commands = commands
	return nil
}

// retrace repeats the run with a full trace, and returns the directory of its files and its outcome. It creates that
// directory in below, or among the temporary files if below is empty. attend may be nil; see [sim.Config].
func retrace(
	s sim.Simulation, below string, attend func(*testbench.Runner),
) (dir string, again testbench.Outcome, err error) {
	dir, err = os.MkdirTemp(below, "traced-")
	if err != nil {
		return "", again, err
	}

	logs := filepath.Join(dir, stored.LogDir)
	if err := os.Mkdir(logs, 0o755); err != nil {
		return dir, again, err
	}

	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull}
	s.Options.LogStderr = false
	config, written := s.Watched(attend, logs)
	again = sim.Record(dir, s.Options, config, nil)
	written.Close()
	return dir, again, again.Err
}

// Failed reports whether a run was checked and found invalid.
func Failed(out *testbench.Outcome) bool {
	return out.Err == nil && !out.Interrupted && out.Results.Verdict() == checker.Invalid
}
