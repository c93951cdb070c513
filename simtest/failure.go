package simtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/base/lazy"
	"eddy/internal/explain"
	"eddy/internal/explain/again"
	"eddy/internal/findings/nondeterminism"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// reportFailure shrinks a failing run, runs the smaller one again while storing its files, and prints its report and
// the command that reproduces it.
func (c *Cluster) reportFailure(t testing.TB, r result) {
	t.Helper()
	o := c.options(r.seed)
	began := time.Now()

	if r.outcome.Results.Stopped { // It is too expensive to repeat and to shrink.
		t.Errorf("seed %d: %s\n%s\n%s", r.seed, r.failure, c.reportOf(r.outcome), replayCommand(t, o, o))
		return
	}
	if r.digest == 0 { // The run did not finish, and the failure explains why.
		t.Errorf("seed %d: %s\n%s", r.seed, r.failure, replayCommand(t, o, o))
		return
	}
	if text := sim.Recheck(r.digest, o, c.configs(o)); text != "" {
		t.Errorf("seed %d: %s\n%s", r.seed, r.failure, c.nondeterministicReport(t, o, r.outcome, text))
		return
	}

	sameCause := explain.SameCause(o, c.again)
	sameFailure := func(out *testbench.Outcome) bool { return c.outcome(out) == r.failure }
	fails := func(o testbench.Options) bool {
		return time.Since(began) <= shrinkTimeMax && sameCause(o, sameFailure)
	}
	smaller, _ := sim.Shrink(o, shrinkTriesMax, fails)
	smaller = sim.ShrinkStalls(smaller, c.configs(smaller), stallTriesMax, fails)

	out, _ := c.run(smaller, "")
	text := c.recordedReport(t, smaller, &out)
	if plan, _ := stalls.Parse(smaller.Stalls, smaller.Seed); len(plan.Listed) > 0 {
		for _, stall := range out.Run.Stalls.Made {
			text += "In this run, " + stall.Sentence() + ".\n"
		}
	}
	t.Errorf("seed %d: %s\n%s\n%s", r.seed, r.failure, text, replayCommand(t, o, smaller))
}

// reportVacuous fails a test whose runs are all vacuous. It shows the error of one run, and the command that
// reproduces that run.
func (c *Cluster) reportVacuous(t testing.TB, results []result) {
	t.Helper()
	persistent := slices.IndexFunc(results, func(r result) bool { return r.common.Persistent })
	r := results[max(0, persistent)]

	text := fmt.Sprintf("simtest: all %d runs are vacuous, because too few requests succeeded", len(results))
	if !r.common.Persistent {
		text += ". Try a longer TimeLimit or FaultInterval, or a higher Rate"
	}
	if r.common.Text != "" {
		text += fmt.Sprintf("\nseed %d: %s", r.seed, r.common.Text)
	}

	o := c.options(r.seed)
	t.Errorf("%s\n%s", text, replayCommand(t, o, o))
}

// again repeats a run and passes its events to the recorder. It is an [explain.Again].
func (c *Cluster) again(o testbench.Options, to testbench.Recorder) testbench.Outcome {
	out, _ := c.recorded(o, "", to)
	return out
}

// nondeterministicReport returns the report for a run that its seed does not reproduce; difference describes that. The
// run has no files, so it looks for another one with the same result, and explains that from its own files.
func (c *Cluster) nondeterministicReport(
	t testing.TB, o testbench.Options, first *testbench.Outcome, difference string,
) string {
	text := checker.NotDeterministic + ": " + difference + "\nEddy does not shrink a run that it cannot reproduce. "

	var out testbench.Outcome
	err := nondeterminism.FailAgain(func() (isSame bool, err error) {
		out = c.storedRun(t, o)
		return c.outcome(&out) == c.outcome(first), out.Err
	})
	if err != nil {
		return text + fmt.Sprintf("The run was not stored: %v.\n\n", err) + c.reportOf(first)
	}

	if needsCause(&out) && !sim.ExplainInvariant(&out, c.configs(o)) {
		explain.Of(out.Meta.Dir, &out)
	}
	return text + nondeterminism.FromAnotherRun + "\n\n" + c.reportOf(&out)
}

// storedRun performs a run, whose files replace those of the test's last run with that seed.
func (c *Cluster) storedRun(t testing.TB, o testbench.Options) testbench.Outcome {
	name := unsafeInPath().ReplaceAllString(t.Name(), "-")
	dir := filepath.Join(os.TempDir(), "eddy-"+name+"-"+strconv.FormatUint(o.Seed, 10))
	if err := os.RemoveAll(dir); err != nil {
		return testbench.Outcome{Options: o, Err: err}
	}

	out, _ := c.run(o, dir)
	return out
}

// recordedReport reproduces a run, stores its files, and returns its report.
func (c *Cluster) recordedReport(t testing.TB, o testbench.Options, first *testbench.Outcome) string {
	out := c.storedRun(t, o)
	if out.Err != nil {
		return out.Err.Error()
	}

	if sim.Differs(first.Run.Digest, &out) {
		return c.nondeterministicReport(t, o, first, sim.Nondeterminism(o, c.configs(o)))
	}

	if needsCause(&out) && !sim.ExplainInvariant(&out, c.configs(o)) {
		explain.OfSimulated(model.Open(out.Meta.Dir), c.again, &out)
	}
	return c.reportOf(&out)
}

// needsCause reports whether a run is invalid for another reason than its failures, which name their lines.
func needsCause(out *testbench.Outcome) bool { return again.Failed(out) && again.NeedsCause(out) }

func (c *Cluster) reportOf(out *testbench.Outcome) string {
	out.Results.Doubt = c.doubt
	var text strings.Builder
	if err := report.Terminal(&text, out.Results, out.Meta); err != nil {
		return err.Error()
	}
	return text.String()
}

// unsafeInPath matches the characters that are replaced in the name of a directory.
var unsafeInPath = lazy.Regexp(`[^A-Za-z0-9_.]+`)

func (c *Cluster) replay(t testing.TB, o testbench.Options, smaller string) {
	t.Helper()
	seed := o.Seed
	if err := makeSmaller(&o, smaller); err != nil {
		t.Fatalf("-eddy.smaller: %v", err)
	}

	out, _ := c.run(o, "")
	if failed := c.outcome(&out); failed != "" {
		c.logSource(t)
		t.Errorf("seed %d: %s\n%s", seed, failed, c.recordedReport(t, o, &out))
		return
	}
	t.Logf("seed %d is valid\n%s", seed, c.recordedReport(t, o, &out))
}

// replayCommand returns the command that reproduces the smaller run.
func replayCommand(t testing.TB, o, smaller testbench.Options) string {
	// go test -run takes one pattern for each part of a subtest's name.
	parts := strings.Split(t.Name(), "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	command := fmt.Sprintf("go test -run '%s' -eddy.seed=%d", strings.Join(parts, "/"), o.Seed)

	var changed []string
	note := func(differs bool, name, value string) {
		if differs {
			changed = append(changed, name+"="+value)
		}
	}
	note(o.NodeCount != smaller.NodeCount, "nodes", strconv.Itoa(smaller.NodeCount))
	note(o.TimeLimit != smaller.TimeLimit, "time-limit", smaller.TimeLimit.String())
	note(o.Rate != smaller.Rate, "rate", strconv.FormatFloat(smaller.Rate, 'g', -1, 64))
	note(o.Loss != smaller.Loss, "loss", strconv.FormatFloat(smaller.Loss, 'g', -1, 64))
	note(len(o.Nemesis) != len(smaller.Nemesis), "faults", strings.Join(smaller.Nemesis, "+"))
	note(o.IndependentStreams != smaller.IndependentStreams, "apart", "true")
	note(o.OperationCount != smaller.OperationCount, "operations", strconv.Itoa(smaller.OperationCount))
	note(len(smaller.Order) > 0 && !slices.Equal(o.Order, smaller.Order), "order", smaller.Order.String())
	note(o.Stalls != smaller.Stalls, "stalls", smaller.Stalls) // It comes last, because it may contain commas.

	if text := strings.Join(changed, ","); strings.ContainsAny(text, " '\"$&;|<>()*?[]{}`\\!") {
		command += " -eddy.smaller='" + strings.ReplaceAll(text, "'", `'\''`) + "'"
	} else if text != "" {
		command += " -eddy.smaller=" + text
	}
	return "replay: " + command
}

// makeSmaller applies the options that replayCommand wrote.
func makeSmaller(o *testbench.Options, text string) error {
	if text == "" {
		return nil
	}

	text, list, hasStalls := strings.Cut(text, "stalls=")
	if hasStalls {
		o.Stalls = list
	}

	for _, pair := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' }) {
		name, value, _ := strings.Cut(pair, "=")
		var err error
		switch name {
		case "nodes":
			o.NodeCount, err = strconv.Atoi(value)
		case "time-limit":
			o.TimeLimit, err = time.ParseDuration(value)
		case "rate":
			o.Rate, err = strconv.ParseFloat(value, 64)
		case "loss":
			o.Loss, err = strconv.ParseFloat(value, 64)
		case "apart":
			o.IndependentStreams, err = strconv.ParseBool(value)
		case "operations":
			o.OperationCount, err = strconv.Atoi(value)
		case "order":
			o.Order, err = testbench.ParseOrder(value)
		case "faults":
			o.Nemesis = nil
			if value != "" {
				o.Nemesis = strings.Split(value, "+")
			}
		default:
			return fmt.Errorf("unknown option %q: "+
				"expected nodes, time-limit, rate, loss, faults, apart, operations, order or stalls", name)
		}
		if err != nil {
			return fmt.Errorf("%s=%s: %w", name, value, err)
		}
	}
	return o.Validate()
}
