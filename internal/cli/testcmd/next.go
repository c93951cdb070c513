package testcmd

import (
	"path/filepath"
	"strings"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/program"
	"eddy/internal/cli/rundir"
	"eddy/internal/stored"
	"eddy/testbench"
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
	node := out.Options.Nodes()[0]

	var replayed []report.Step
	if rundir.Exists(filepath.Join(out.Meta.Dir, stored.RecordingDir)) {
		replayed = []report.Step{{Purpose: "actor states", Command: command("trace", "--state", node, "--at", "1s")}}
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

	steps := append([]report.Step{{Purpose: "actors", Command: command("trace")}}, replayed...)
	// Maelstrom does not leave a messages file if it is interrupted.
	if rundir.Exists(filepath.Join(out.Meta.Dir, stored.MessagesFile)) {
		steps = append(steps, report.Step{Purpose: "slow requests", Command: command("trace", "--slowest", "5")})
	}

	log := filepath.Join(latest, stored.LogDir, node+".log")
	countRecords := "jq -Rr 'fromjson? | .actor // empty' " + cmdline.Shell([]string{log}) + " | sort | uniq -c"
	return append(steps,
		report.Step{Purpose: "load over time", Command: command("top")},
		report.Step{Purpose: "raw records", Command: countRecords},
	)
}
