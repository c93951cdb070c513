package testcmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/cli/cmdline"
	"eddy/cli/internal/rundir"
	"eddy/cli/program"
	"eddy/testbench"
	"eddy/testbench/stored"
	"eddy/workload/report"
)

// nextSteps returns suggested commands for inspecting a stored run of eddy test. If the run used Eddy's own nodes
// without tracing, they include the command that produces a trace.
func nextSteps(out *testbench.Outcome, store string, traced, ownNodes bool) []report.Step {
	if out.Meta.Dir == "" || out.Err != nil {
		return nil
	}
	latest := rundir.OrNewest(filepath.Join(store, "latest"))
	command := func(name string, flags ...string) string {
		args := []string{name}
		if store != stored.DefaultStore {
			args = append(args, latest)
		}
		return program.Command(append(args, flags...))
	}
	var replayed []report.Step
	if _, err := os.Stat(filepath.Join(out.Meta.Dir, stored.RecordingDir)); err == nil {
		replayed = []report.Step{{Purpose: "actor states", Command: command("trace", "--state", out.Options.Nodes()[0], "--at", "1s")}}
	}
	if !traced {
		steps := append([]report.Step{{Purpose: "messages", Command: command("trace")}}, replayed...)
		hinted := len(out.Meta.Commands) > 0 && strings.Contains(out.Meta.Commands[0], "--trace")
		if ownNodes && !hinted {
			again := program.Command(cmdline.With(out.Meta.Flags, "--trace", "full"))
			steps = append(steps, report.Step{Purpose: "record actors", Command: again})
		}
		return steps
	}
	log := filepath.Join(latest, stored.LogDir, out.Options.Nodes()[0]+".log")
	var slow []report.Step
	// Maelstrom does not leave a messages file if it is interrupted.
	if _, err := os.Stat(filepath.Join(out.Meta.Dir, stored.MessagesFile)); err == nil {
		slow = []report.Step{{Purpose: "slow requests", Command: command("trace", "--slowest", "5")}}
	}
	return slices.Concat([]report.Step{{Purpose: "actors", Command: command("trace")}}, replayed, slow, []report.Step{
		{Purpose: "load over time", Command: command("top")},
		{Purpose: "raw records", Command: "jq -Rr 'fromjson? | .actor // empty' " + cmdline.Shell([]string{log}) + " | sort | uniq -c"},
	})
}
