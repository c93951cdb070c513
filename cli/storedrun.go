package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"eddy/cli/cmdline"
	"eddy/cli/internal/command"
	"eddy/cli/internal/scratch"
	"eddy/cli/program"
	"eddy/internal/model"
	"eddy/internal/text/crash"
	"eddy/internal/text/jepsenlog"
	"eddy/testbench"
	"eddy/testbench/engine/maelstrom"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/report"
)

// chosenRuns returns the paths that a command should read: its arguments, or else the newest run of the store. It warns
// if an argument is a link named latest although a newer run has begun.
func chosenRuns(store string, args []string) []string {
	if len(args) == 0 {
		return []string{stored.Newest(store)}
	}
	for i := range args {
		args[i] = orNewest(args[i])
		path := filepath.Clean(args[i])
		if newest := stored.Newest(filepath.Dir(path)); filepath.Base(path) == "latest" && newest != path {
			command.Warn([]string{fmt.Sprintf("%s is not the newest run: Maelstrom has since started %s.", path, newest)})
		}
	}
	return args
}

// orNewest returns path, unless that names the link latest of a store that has none. Then it returns the newest run.
func orNewest(path string) string {
	if _, err := os.Stat(path); err != nil && filepath.Base(path) == "latest" {
		return stored.Newest(filepath.Dir(filepath.Clean(path)))
	}
	return path
}

// isMaelstromRun reports whether dir holds a run that was started directly with Maelstrom, and so has none of Eddy's
// files.
func isMaelstromRun(dir string) bool {
	_, known, err := stored.ReadManifest(dir)
	return !known && err == nil && jepsenlog.Exists(dir)
}

// loggedOptions returns the options of a run in Maelstrom's store, given the command line in its log. If that cannot be
// parsed, it returns the defaults for the workload.
func loggedOptions(p *program.Program, workload string, flags []string) (options testbench.Options, known bool) {
	if len(flags) > 0 && flags[0] == "test" {
		if t, err := cmdline.ParseMaelstromTest(p.Workloads, flags[1:]); err == nil && !t.Help {
			return t.Options, true
		}
	}
	options = testbench.Defaults(p.Workloads)
	options.Workload = workload
	return options, false
}

// importRun converts a run in Maelstrom's store to Eddy's files, and writes them to the new directory named by to.
func importRun(p *program.Program, run stored.Entry, to string) testbench.Outcome {
	options, _ := loggedOptions(p, run.Workload, run.Flags)
	out := maelstrom.Import(run.Dir, to, options, report.Meta{Flags: run.Flags})
	command.ExplainTest(&out, false)
	command.StoreError(&out)
	return out
}

// withEddyFiles returns a directory that holds Eddy's files for the run in dir. This is usually dir itself. A run that
// was started directly with Maelstrom is converted into a temporary directory, which remove deletes.
func withEddyFiles(p *program.Program, dir string) (files string, remove func(), err error) {
	if !isMaelstromRun(dir) {
		return dir, func() {}, nil
	}
	resolved, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return "", nil, err
	}
	temporary, remove, err := scratch.New("import")
	if err != nil {
		return "", nil, err
	}
	run := stored.New("", p.Workloads).At(resolved)
	files = filepath.Join(temporary, filepath.FromSlash(run.Name))
	if out := importRun(p, run, files); out.Err != nil {
		if _, err := os.Stat(filepath.Join(files, stored.RunFile)); err != nil {
			remove()
			return "", nil, fmt.Errorf("%s is a run of Maelstrom that Eddy cannot read: %w", dir, out.Err)
		}
		lines := strings.SplitN(out.Err.Error(), "\n", 3) // The rest may be a node's stack trace.
		reason := lines[0]
		if exit := jepsenlog.LoggedExit(resolved); exit != nil && len(lines) > 1 {
			reason += " " + crash.Reason(crash.Condense(exit.Stderr))
		} else if len(lines) > 1 {
			reason += " " + strings.TrimSpace(lines[1])
		}
		command.Warn([]string{fmt.Sprintf("%s has no verdict: %s.", dir, report.OneLine(reason))})
	}
	return files, remove, nil
}

// openRun is like [trace.Open], but also reads the history and the messages of a run in Maelstrom's own store. The
// caller must call release when it has finished reading.
func openRun(p *program.Program, paths ...string) (run *trace.Run, release func(), err error) {
	release = func() {}
	if len(paths) == 1 {
		if files, remove, err := withEddyFiles(p, paths[0]); err != nil {
			fmt.Fprintf(os.Stderr, "warning: Only the node logs are shown. %s.\n", report.OneLine(err.Error()))
		} else {
			paths, release = []string{files}, remove
		}
	}
	if run, err = trace.Open(paths...); err != nil {
		release()
	}
	return run, release, err
}

// modelOf returns the model of the run in dir. It is empty if the run cannot be opened.
func modelOf(dir string) *model.Run {
	run, err := trace.Open(dir)
	if err != nil {
		run = new(trace.Run)
	}
	return model.Open(run)
}
