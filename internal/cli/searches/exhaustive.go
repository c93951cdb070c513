package searches

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/cli/command"
	"eddy/internal/cli/progress"
	"eddy/internal/explain/again"
	"eddy/internal/sweeps"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// These are the default bounds of an exhaustive search.
const (
	ScopeNodes      = 3
	ScopeOperations = 2
	ScopeTime       = 500 * time.Millisecond
	ScopeFaults     = 1
	scopeRunsMax    = 100_000
)

// SetScope applies the default bounds of an exhaustive search to the flags that were not set.
func (c *Search) SetScope(flags *pflag.FlagSet, o *testbench.Options, to command.Outputs) error {
	if c.KeepGoing || c.Remote.Enabled() {
		return errors.New("--search exhaustive cannot be used with --keep-going or --on: " +
			"it runs locally and stops at the first failure")
	}
	if to.JSON != "" || to.HTML != "" {
		return errors.New("--search exhaustive cannot be used with --json or --html: " +
			"add these flags to the command that it prints for a failing run")
	}

	if !flags.Changed("node-count") && !flags.Changed("nodes") {
		o.NodeCount = ScopeNodes
	}
	if !flags.Changed("operations") {
		o.OperationCount = ScopeOperations
	}
	if !flags.Changed("time-limit") {
		o.TimeLimit = ScopeTime
	}
	if len(o.Nemesis) == 0 {
		c.FaultsMax = 0
	}
	c.Seeds = cmp.Or(c.Seeds, scopeRunsMax)
	o.Stalls = stalls.ForEveryOrder(o.Stalls)
	return nil
}

// Exhaust performs every possible run within the bounds, starting with the runs that have the fewest faults. It stops
// at the first failure.
func (c *Search) Exhaust(s sim.Simulation) error {
	if c.rejectSharedVariable(s) != "" {
		return command.ExitStatus(1)
	}

	o := s.Options
	orders := sweeps.Orders{Base: s, FaultsMax: c.FaultsMax, RunsMax: c.Seeds}
	hasEstimate := !orders.OfActors()
	outOf := func(estimate float64) string {
		if !hasEstimate {
			return ""
		}
		return fmt.Sprintf(" (out of about %.1g)", estimate)
	}
	c.announceOrders(&orders, &o)

	shown, release := progress.Watched(c.To.Quiet)
	defer release()
	tried := orders.Explore(shown.Context, func(t *sweeps.Tried) {
		faults := report.Plural(t.Faults, "fault", "faults")
		shown.Show(fmt.Sprintf("%d runs with at most %s%s", t.Runs, faults, outOf(t.Estimate)))
	})
	shown.Clear()

	out := c.To.Out()
	c.To.Source.PrintFindings(out)
	switch {
	case tried.Failure != "":
		return c.reportOrder(s, tried.Order, tried.Failure, shown)
	case tried.Diverged:
		return errors.New("the nodes are not deterministic: the same choices gave two different runs, " +
			"so the search cannot cover all orders. " +
			"To find the first step that differs, run a sweep with --seeds 10 --strict-actors")
	case tried.Whole:
		c.printAllValid(s, &orders, &tried)
		return nil
	case orders.TooMany(tried.Estimate):
		return fmt.Errorf("these bounds allow about %.1g runs, but --seeds limits the search to %d; "+
			"%d randomly chosen runs are valid. "+
			"To narrow the search, reduce --operations, --node-count, --max-faults or --time-limit",
			tried.Estimate, c.Seeds, sweeps.Probes)
	}

	fmt.Fprintln(out)
	c.To.Source.PrintOffer(out, false)
	total := outOf(max(tried.Estimate, float64(tried.Runs)))
	verdict := fmt.Sprintf("no failure in %d runs%s within these bounds", tried.Runs, total)
	fmt.Fprintf(out, "%s: %s\n", o.Workload, c.To.Qualified(verdict))
	if orders.OfActors() {
		fmt.Fprintln(out, "The search is not complete. Each timer multiplies the number of orders, "+
			"so reduce --time-limit first, and then --operations or --node-count.")
	}
	return command.ExitStatus(testbench.ExitCouldNot)
}

// announceOrders prints the bounds of an exhaustive search before it starts.
func (c *Search) announceOrders(orders *sweeps.Orders, o *testbench.Options) {
	ordered := "messages"
	limit := ""
	if orders.OfActors() {
		ordered = "messages and actor steps"
		limit = fmt.Sprintf(" There is no estimate of their number, and the search stops after %s (--seeds).",
			report.Plural(c.Seeds, "run", "runs"))
	}

	nodes := report.Plural(len(o.Nodes()), "node", "nodes")
	operations := report.Plural(o.OperationCount, "operation", "operations")
	fmt.Fprintf(c.To.Out(), "Running every order of %s: %s, %s after the first, %v%s.%s\n",
		ordered, nodes, operations, o.TimeLimit, faultsText(o.Nemesis, c.FaultsMax), limit)
}

// printAllValid prints the report of a search that has tried every order without a failure.
func (c *Search) printAllValid(s sim.Simulation, orders *sweeps.Orders, tried *sweeps.Tried) {
	out := c.To.Out()
	fmt.Fprintf(out, "  %-15s %s\n", "not tested", orders.NotVaried(s.Observed))
	if orders.OfActors() {
		fmt.Fprintf(out, "  %-15s No timer fired while an actor was busy. A sweep with --seeds tests that.\n",
			"not tested")
	} else if s.Programs == nil {
		fmt.Fprintf(out, "  %-15s Each node handled one message at a time. "+
			"To vary the order of its actors too, add --stalls on.\n", "not tested")
	}

	fmt.Fprintln(out)
	c.To.Source.PrintOffer(out, false)
	distinct := report.Plural(tried.Differ, "distinct order", "distinct orders")
	runs := c.To.Qualified(report.Plural(tried.Runs, "run", "runs"))
	fmt.Fprintf(out, "%s: valid, nothing fails within these bounds: %s, in %s\n", s.Options.Workload, distinct, runs)
}

func faultsText(faults []string, most int) string {
	if len(faults) == 0 {
		return ", no faults"
	}
	return fmt.Sprintf(", at most %s (%s)", report.Plural(most, "fault", "faults"), strings.Join(faults, ", "))
}

// reportOrder shrinks the event order of a failed run and reports the smallest run that still fails.
func (c *Search) reportOrder(s sim.Simulation, order testbench.Order, failure string, shown *progress.Line) error {
	o := s.Options
	o.Order = order
	smallest, tries := Shrink(s.With(o), failure, shown)

	outcome := c.runForFiles(smallest)
	command.ExplainRun(smallest, &outcome)
	err := (command.Outputs{Reports: c.To.Reports, Source: c.To.Source, Programs: c.To.Programs}).Finish(&outcome)
	fmt.Fprintf(c.To.Out(), "\nThe run fails (%s)%s. Smallest failing run found in %d attempts:\n  %s\n",
		failure, again.Decisions(smallest), tries, smallest.Command())
	return err
}
