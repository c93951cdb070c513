package bench

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/configurations"
	"eddy/internal/cli/program"
	"eddy/internal/engine"
	"eddy/internal/engine/maelstrom"
	"eddy/internal/engine/realtime"
	"eddy/workload/report"
)

// onProcesses reports whether the nodes are real processes.
func (c *Command) onProcesses() bool {
	return c.engine == engine.NameBuiltin || c.engine == engine.NameMaelstrom
}

// checkEngine returns an error if the engine does not exist, is not installed, or cannot run the test.
func (c *Command) checkEngine() error {
	switch c.engine {
	case "sim":
		return nil
	case engine.NameBuiltin:
		if runtime.GOOS != "linux" {
			c.meta.Warnings = append(c.meta.Warnings, "Peak memory and the machine's load are measured only on Linux. "+
				"The table has no memory column, and Eddy cannot tell whether other programs disturbed a run.")
		}
		return nil
	case engine.NameMaelstrom:
		return c.checkMaelstrom()
	}
	return fmt.Errorf("--engine %s: expected sim, builtin or maelstrom", c.engine)
}

// checkMaelstrom returns an error if Maelstrom is not installed, or cannot run the test or measure the goal.
func (c *Command) checkMaelstrom() error {
	w, err := c.program.Workloads.Named(c.options.Workload)
	if err != nil {
		return err
	}
	if w.EddyOnly {
		return fmt.Errorf("--engine maelstrom: Maelstrom has no workload %s; use --engine builtin", w.Name)
	}
	if strings.Contains(c.trial.Goal.String(), "bytes-per-op") {
		return fmt.Errorf("--goal: %s; use --engine builtin or the simulator", noBytesUnderMaelstrom)
	}

	_, err = maelstrom.Find()
	return errors.Join(err, maelstrom.CheckOptions(c.options))
}

// enginePhrase returns the phrase that follows "Running" and names the engine, such as "under Maelstrom".
func (c *Command) enginePhrase() string {
	switch c.engine {
	case engine.NameBuiltin:
		return "on the built-in engine"
	case engine.NameMaelstrom:
		return "under Maelstrom"
	}
	return "in the simulator" + c.remote.Where()
}

// announcement returns the line that is printed before a comparison starts, if there is no --goal.
func (c *Command) announcement() string {
	each := report.Plural(c.seeds, "run", "runs")
	details := fmt.Sprint("from seed ", c.options.Seed)
	if c.capacity != nil {
		each = report.Plural(c.seeds, "capacity search", "capacity searches")
	} else if c.onProcesses() {
		_, roundCost := c.roundCost(c.all.Expected)
		details = configurations.About(roundCost * time.Duration(c.seeds))
	}
	line := fmt.Sprintf("Running %s, %s of each configuration, %s.", c.enginePhrase(), each, details)
	return line + c.unmeasuredNote()
}

const noBytesUnderMaelstrom = "Maelstrom does not count the bytes between nodes"

// unmeasuredNote returns further lines for an announcement if the engine cannot measure a column of the table. They
// include the engine's warnings.
func (c *Command) unmeasuredNote() string {
	if c.engine != engine.NameMaelstrom {
		return ""
	}
	_, warnings, _ := strings.Cut(engine.Maelstrom(false).Announcement, "\n")
	return strings.TrimSuffix("\n"+noBytesUnderMaelstrom+", so bytes/op is unknown.\n"+warnings, "\n")
}

// roundCost returns the number of valid configurations and the total time needed to run each of them once.
func (c *Command) roundCost(timeOf func(values []string) time.Duration) (runs int, all time.Duration) {
	for _, r := range c.trial.Rows {
		if r.Skipped == "" {
			runs++
			all += timeOf(r.Values)
		}
	}
	return runs, all
}

// checkBudget returns an error if the nodes are real processes and the budget is too short to run every configuration
// once.
func (c *Command) checkBudget() error {
	runs, all := c.roundCost(func(values []string) time.Duration { return c.all.At(values).Options.TimeLimit })
	if !c.onProcesses() || c.budget == 0 || all <= c.budget {
		return nil
	}
	return fmt.Errorf("--goal with --engine %s: running each of the %d configurations once takes %v, "+
		"but the budget is %v: pass fewer values to --vary, shorten the runs with --time-limit, "+
		"or set --budget %.0f or more",
		c.engine, runs, all, c.budget, 4*all.Seconds())
}

// suggestHeavierLoad looks for a load that fills the mailboxes, if the comparison has not filled any, and prints the
// result. command holds the arguments of the comparison.
func (c *Command) suggestHeavierLoad(command []string) {
	light := c.trial.Result().LightLoad()
	if light == nil {
		return
	}

	interrupts, release := realtime.Interrupts()
	defer release()
	fmt.Fprintln(c.reports, "\nTrying a few short runs with heavier loads; Ctrl-C skips them.")
	heavier, neverFills := c.all.HeavierLoad(light, interrupts)

	switch {
	case neverFills && light.Size == 0: // The search has looked only for rejections.
		fmt.Fprintln(c.reports, "Even with a much heavier load, no message was rejected or dropped.")
	case neverFills:
		fmt.Fprintln(c.reports, "Even a much heavier load did not fill the mailboxes.")
	case heavier == nil:
		fmt.Fprintln(c.reports, "The search ended without a valid run that fills the mailboxes.")
	default:
		fmt.Fprintf(c.reports, "This command fills the mailboxes:\n  %s\n", withFlags(command, heavier))
	}
}

// withFlags returns the command line of a comparison in which flags replace the arguments that set the same options.
func withFlags(command, flags []string) string {
	dash := slices.Index(append(slices.Clone(command), "--"), "--")
	replaced := func(arg string) bool {
		name := arg[:strings.LastIndexByte(arg, '=')+1] // such as --rate= or --actor=gossip:mailbox=
		return name != "" && slices.ContainsFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, name) })
	}

	own := slices.DeleteFunc(slices.Clone(command[:dash]), replaced)
	kept := slices.Concat([]string{"bench"}, own, command[dash:])
	return program.Command(cmdline.With(kept, flags...))
}
