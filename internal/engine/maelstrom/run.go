package maelstrom

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"eddy/internal/base/prerequisites"
	"eddy/internal/engine/child"
	"eddy/internal/engine/realtime"
	"eddy/internal/logformat/loggap"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/workload/report"
)

// Config holds the engine's settings, as opposed to the options of the test.
type Config struct {
	Program    string           // path of the Maelstrom executable, as returned by [Find]
	Meta       report.Meta      // report metadata supplied by the caller: flags and targets
	Store      string           // directory in which runs are stored; empty means stored.DefaultStore
	Output     io.Writer        // receives Maelstrom's output; may be nil
	Interrupts <-chan os.Signal // the first signal interrupts Maelstrom and the second kills it; may be nil
}

// OutputFile is the name of the file in the run's directory that holds Maelstrom's output.
const OutputFile = "maelstrom.log"

// Run runs a test under Maelstrom and reads its results. If that fails, the outcome's Err field holds the reason.
func Run(options testbench.Options, config Config) testbench.Outcome {
	out := testbench.Outcome{Options: options, Meta: config.Meta}
	out.Meta.Workload = options.Workload
	out.Meta.Engine = recheck.Engine
	out.Err = run(&out, config)
	return out
}

func run(out *testbench.Outcome, config Config) error {
	if err := out.Options.Validate(); err != nil {
		return err
	}
	if err := CheckOptions(out.Options); err != nil { // Check before FindProgram, which may have to build the program.
		return err
	}

	bin, err := realtime.FindProgram(out.Options.Bin)
	if err != nil {
		return err
	}
	if err := checkFaults(config.Program, out.Options); err != nil {
		return err
	}

	if config.Store == "" {
		config.Store = stored.DefaultStore
	}
	out.Meta.Dir, err = stored.NewRunDir(config.Store, out.Options.Workload, time.Now())
	if err != nil {
		return err
	}
	defer recheck.MarkRunning(out.Meta.Dir)()

	launcher, err := writeLauncher(out.Meta.Dir, bin)
	if err != nil {
		return fmt.Errorf("write the script that starts the nodes: %w", err)
	}
	args, err := arguments(out.Options, launcher)
	if err != nil {
		return err
	}

	// Jepsen points store/current at the running test. Link to it, so that the logs can be followed during the run
	// and read after a crash.
	err = errors.Join(
		recheck.LinkLogs(out.Meta.Dir, recheck.CurrentLink),
		testbench.BeginAt(out.Options, out.Meta, time.Time{}))
	if err != nil {
		return err
	}
	if err := stored.PointLatest(config.Store, out.Meta.Dir); err != nil {
		return err
	}

	var stopAnimation func()
	config.Output, stopAnimation = animate(config.Output)
	defer stopAnimation()

	stopPublishing := publishStart(out.Options, out.Meta)
	env := append(out.Options.NodeEnv(out.Meta.Dir), fmt.Sprint(loggap.LimitVariable, "=", out.Options.StoreBytesMax))
	ended, err := execute(args, env, out.Meta.Dir, config)
	stopPublishing()
	if err != nil {
		return err
	}
	return readTest(out, bin, ended)
}

// readTest replaces out with the outcome of the test that Maelstrom has left in the run's directory, and adds the files
// that every engine writes.
func readTest(out *testbench.Outcome, bin string, ended ending) error {
	link := recheck.CurrentLink
	if !ended.interrupted && hasResults(out.Meta.Dir) {
		link = recheck.LatestLink
	}
	test := recheck.Within(out.Meta.Dir, link, out.Options, out.Meta)
	test.Interrupted = ended.interrupted

	if !ended.interrupted && test.IsIncomplete() {
		if err := tryStart(bin, out.Options.Args); err != nil {
			return err
		}
		out.Meta.Actors = stored.ActorProblems(out.Meta.Dir)
		return noResults(out, test, ended)
	}

	*out = test.Check(recheck.WorseVerdict)
	test.Keep(out)
	return out.Err
}

// tryStart returns an error if the operating system cannot start a node's program, and otherwise kills it immediately.
// The launcher's shell obscures that error: it calls a script with a wrong #! line "not found", and runs one without
// such a line itself.
func tryStart(bin string, args []string) error {
	starter := child.NewStarter()
	defer starter.End()

	p, err := starter.StartPiped(exec.Command(bin, args...))
	if err != nil {
		return prerequisites.StartError(bin, err)
	}
	defer p.Release()
	p.Kill()
	_, err = p.Wait()
	return err
}

// launcherFile is the name of the script in the run's directory with which Maelstrom starts a node.
const launcherFile = "start-node"

// writeLauncher writes a script to dir that runs bin in the current directory, and returns the script's absolute path.
// Maelstrom itself would run bin in the temporary directory, where relative arguments mean something else. It would
// also resolve symlinks, which takes Python out of its virtual environment. Windows cannot run such a script, so there
// writeLauncher returns bin.
func writeLauncher(dir, bin string) (string, error) {
	if runtime.GOOS == "windows" {
		return bin, nil
	}

	current, err := os.Getwd()
	if err != nil {
		return "", err
	}

	script := fmt.Sprintf("#!/bin/sh\ncd %s && exec %s \"$@\"\n", shellWord(current), shellWord(bin))
	path := filepath.Join(dir, launcherFile)
	if err := os.WriteFile(path, []byte(script), 0o755); err != nil {
		return "", err
	}
	return filepath.Abs(path)
}

// outputLines is the number of lines of Maelstrom's output to include in the error for a run without results.
const outputLines = 20

type ending struct {
	status      string
	interrupted bool
	lastLines   string
}

// execute runs Maelstrom in dir and forwards its output.
func execute(args, env []string, dir string, config Config) (ending, error) {
	log, err := os.Create(filepath.Join(dir, OutputFile))
	if err != nil {
		return ending{}, err
	}
	defer log.Close()

	last := &report.Tail{}
	command := exec.Command(config.Program, args...)
	command.Dir = dir
	if len(env) > 0 {
		command.Env = append(os.Environ(), env...)
	}

	writers := []io.Writer{log, last}
	if config.Output != nil {
		writers = append(writers, config.Output)
	}
	output := io.MultiWriter(writers...)
	command.Stdout = output
	command.Stderr = output
	command.WaitDelay = time.Second // Maelstrom's nodes may keep the output pipe open.

	starter := child.NewStarter()
	defer starter.End()
	process, err := starter.Start(command)
	if err != nil {
		return ending{}, fmt.Errorf("cannot start maelstrom: %w", err)
	}

	var e ending
	e.interrupted, err = await(command, process, config.Interrupts)
	process.Kill() // Kill any nodes that Maelstrom left running.
	if command.ProcessState == nil {
		return e, fmt.Errorf("wait for maelstrom: %w", err)
	}

	e.status = command.ProcessState.String()
	e.lastLines = strings.Join(last.Lines(outputLines), "\n")
	return e, nil
}

// await waits for Maelstrom to exit. It forwards the first interrupt, and kills Maelstrom on the second.
func await(command *exec.Cmd, process *child.Process, interrupts <-chan os.Signal) (interrupted bool, err error) {
	done := make(chan error, 1)
	go func() { done <- command.Wait() }()

	for {
		select {
		case err := <-done:
			return interrupted, err
		case <-interrupts:
			if interrupted {
				process.Kill()
			} else {
				process.Interrupt()
			}
			interrupted = true
		}
	}
}

// hasResults reports whether Maelstrom has stored results in the run directory dir.
func hasResults(dir string) bool {
	_, err := os.Stat(filepath.Join(resultsDir(dir), "results.edn"))
	return err == nil
}

// currentDir returns the directory of Maelstrom's current or most recent test, within the run directory dir.
func currentDir(dir string) string { return filepath.Join(dir, recheck.CurrentLink) }

// resultsDir returns the directory that holds Maelstrom's results, within the run directory dir.
func resultsDir(dir string) string { return filepath.Join(dir, recheck.LatestLink) }
