// Package remotecmd implements the commands that connect to a NATS server: eddy worker, which runs simulations and
// nodes for other machines, and eddy call, which sends one request to a node.
package remotecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"

	"github.com/spf13/cobra"

	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/workers"
	"eddy/internal/remote"
	"eddy/workload/report"
)

// workerCommand holds the flags of eddy worker.
type workerCommand struct {
	program   *program.Program
	cores     int
	name      string
	nats      workers.Server
	allowBin  string
	allowWASM bool
}

// workerCoresMax limits --cores, because a worker starts goroutines for each core in advance.
const workerCoresMax = 10_000

// WorkerCommand returns the command eddy worker.
func WorkerCommand(p *program.Program) *cobra.Command {
	c := &workerCommand{program: p}
	cmd := &cobra.Command{Args: cobra.NoArgs, RunE: c.run}

	flags := cmd.Flags()
	flags.IntVar(&c.cores, "cores", runtime.GOMAXPROCS(0), "number of simulations to run in parallel")
	flags.StringVar(&c.name, "name", "", "name of this worker in reports (default: host and process id)")
	flags.StringVar(&c.allowBin, "allow-bin", "", "directory of programs that tests may run here")
	flags.BoolVar(&c.allowWASM, "allow-wasm", true, "run uploaded WASI modules, in a sandbox")
	c.nats.Declare(flags, "data")
	return cmd
}

// check rejects invalid values of the flags.
func (c *workerCommand) check() error {
	if c.allowBin != "" {
		if info, err := os.Stat(c.allowBin); err != nil || !info.IsDir() {
			return fmt.Errorf("--allow-bin %s: expected a directory of programs", c.allowBin)
		}
	}

	switch {
	case c.cores < 1:
		return fmt.Errorf("--cores %d: expected at least 1", c.cores)
	case c.cores > workerCoresMax:
		return fmt.Errorf("--cores %d: expected at most %d; this machine has %d",
			c.cores, workerCoresMax, runtime.NumCPU())
	}
	return nil
}

// defaultWorkerName returns a name that consists of the host and the process ID.
func defaultWorkerName() string {
	host, err := os.Hostname()
	if err != nil {
		host = "worker"
	}
	return fmt.Sprintf("%s-%d", host, os.Getpid())
}

// run connects to the NATS server, and works until the process is interrupted.
func (c *workerCommand) run(cmd *cobra.Command, _ []string) error {
	if err := c.check(); err != nil {
		return err
	}
	if c.name == "" {
		c.name = defaultWorkerName()
	}

	build, err := remote.Build()
	if err != nil {
		return err
	}
	conn, end, err := c.nats.Connect(cmd.Flags(), "eddy worker "+c.name, "To use it for sweeps and tests, pass --on")
	if err != nil {
		return err
	}
	defer end()

	ctx, release := progress.UntilInterrupt()
	defer release()
	fmt.Fprintf(os.Stdout, "Worker %s, build %s, with %s, on %s. Ctrl-C stops it.\n",
		c.name, build, report.Plural(c.cores, "core", "cores"), conn.URL())
	return c.work(ctx, conn, build)
}

// work runs the nodes of tests and the simulations of sweeps until ctx is cancelled, and then prints their numbers.
func (c *workerCommand) work(ctx context.Context, conn *remote.Conn, build string) error {
	commands := workers.Commands{
		Program:   c.program,
		AllowBin:  c.allowBin,
		AllowWASM: c.allowWASM,
		Fetch:     func(hash string) ([]byte, error) { return conn.Program(ctx, hash) },
	}
	runner := remote.Runner{
		Name:    c.name,
		Build:   build,
		Cores:   c.cores,
		Log:     command.LogToStderr,
		Command: commands.Command,
	}

	nodes, stopNodes := context.WithCancel(ctx)
	defer stopNodes()
	var tests remote.RunnerStats // owned by the goroutine below until it sends on ended
	ended := make(chan error)
	go func() {
		var err error
		tests, err = conn.RunProcesses(nodes, runner)
		ended <- err
	}()

	worker := workers.SweepWorker(c.program, conn, c.name, build, c.cores, c.allowWASM, command.LogToStderr)
	sweeps, err := conn.Work(ctx, worker)
	stopNodes() // Stop the nodes even if Work has failed.
	err = errors.Join(err, <-ended)
	if err != nil {
		return err
	}

	fmt.Fprintf(os.Stdout, "Worker %s stopped: %s in %s, %s started for tests, %s rejected.\n", c.name,
		report.Plural(sweeps.Jobs, "run", "runs"),
		report.Plural(sweeps.Ranges, "range", "ranges"),
		report.Plural(tests.Processes, "node", "nodes"),
		report.Plural(sweeps.Refused+tests.Refused, "message", "messages"))
	return nil
}
