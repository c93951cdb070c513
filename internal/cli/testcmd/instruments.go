package testcmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/workers"
	"eddy/testbench"
	"eddy/workload/report"
)

// instruments holds the flags of eddy test that make nodes log metrics, write CPU profiles and record their execution.
// The settings reach the nodes through environment variables, which programs that are not built on Eddy ignore.
type instruments struct {
	metrics  time.Duration
	profile  bool
	noRecord bool
}

// profileDir is the subdirectory of a run that holds the CPU profiles.
const profileDir = "profiles"

func (in *instruments) declare(flags *pflag.FlagSet) {
	serve.DeclareMetrics(flags, &in.metrics, time.Second)
	flags.BoolVar(&in.noRecord, "no-record", false, "do not record the nodes for eddy replay and eddy trace --state")
	flags.BoolVar(&in.profile, "profile", false, "store CPU profiles of the nodes, with a pprof label for each actor")
}

// apply validates the flags and adds the environment variable that enables metrics to the options.
func (in *instruments) apply(flags *pflag.FlagSet, engine string, noStore bool, o *testbench.Options) error {
	remote := engine == workers.EngineNATS // The files that a node writes on a worker never reach the store.
	switch {
	case in.profile && remote:
		return errors.New("--profile needs nodes on this machine: remove --engine nats")
	case in.profile && noStore:
		return errors.New("--profile stores files with the run: remove --no-store")
	case o.LogStderr && !flags.Changed("metrics"): // Metrics would flood the terminal.
		in.metrics = 0
	}

	o.Record = !in.noRecord && !noStore && !remote
	o.Env = append(o.Env, node.MetricsVariable+"="+in.metrics.String())
	return serve.CheckMetrics(in.metrics)
}

// profiled calls run. If --profile is set, it makes the nodes write CPU profiles to a temporary directory and then
// moves them into the run's directory, which does not exist until the engine has started.
func (in *instruments) profiled(
	store string, o testbench.Options, run func(testbench.Options) testbench.Outcome,
) testbench.Outcome {
	if !in.profile {
		return run(o)
	}

	dir, err := os.MkdirTemp(store, ".profiles-")
	if err == nil {
		defer os.RemoveAll(dir)
		dir, err = filepath.Abs(dir) // Maelstrom runs the nodes in another directory.
	}
	if err != nil {
		return testbench.Outcome{Options: o, Err: fmt.Errorf("--profile: %w", err)}
	}

	o.Env = append(slices.Clone(o.Env), node.ProfileVariable+"="+dir)
	out := run(o)

	kept := filepath.Join(out.Meta.Dir, profileDir)
	files, _ := os.ReadDir(dir)
	if len(files) == 0 || out.Meta.Dir == "" {
		err = errors.New("the nodes did not write any; they must be built on Eddy and run for more than a second")
	} else {
		err = errors.Join(os.Chmod(dir, 0o755), os.Rename(dir, kept))
	}
	if err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings, "There are no CPU profiles: "+err.Error()+".")
		return out
	}

	command := "go tool pprof -tags " + cmdline.Shell([]string{kept}) + "/*.pprof"
	out.Meta.Next = append(out.Meta.Next, report.Step{Purpose: "CPU by actor", Command: command})
	return out
}
