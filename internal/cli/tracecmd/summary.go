package tracecmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"eddy/internal/base/prose"
	"eddy/internal/base/redact"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/rundir"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/caveat"
	"eddy/workload/report"
)

// runSummary prints the summary of a run that was opened from args. It calls warn when it has read the logs.
func (c *traceCommand) runSummary(to io.Writer, run *model.Run, args []string, warn func()) error {
	s, err := overview.Summarise(run)
	warn()
	if err != nil {
		return err
	}

	s.Error = ending.Brief(run.Ending().Error)
	if run.Files().Dir != "" && !c.json {
		s.Results = rundir.Results(c.program, args[0], run)
	}

	named := namedSummary{Run: nameRun(args, run), Summary: s}
	named.Busy, _ = caveat.CutBusy(run.Manifest().Warnings)
	if s.Results != nil {
		named.targets, err = describeMissedTargets(run, s)
		if err != nil {
			return err
		}
	}
	return command.Print(to, c.json, named)
}

// runName identifies the run that eddy trace has read, which may be older than the last one that the user has seen.
type runName struct {
	Paths     []string `json:"paths"`               // the run's directory, or the log files
	Arguments []string `json:"arguments,omitempty"` // the arguments that made the run, if known
}

// nameRun returns the name of a run that was opened from the given paths. The directory of run itself may be a
// temporary copy.
func nameRun(paths []string, run *model.Run) runName {
	name := runName{Paths: paths}
	if run.Files().Dir == "" {
		return name
	}

	link, err := os.Lstat(filepath.Clean(paths[0]))
	if err == nil && link.Mode()&fs.ModeSymlink != 0 { // The next run changes the target of store/latest.
		if dir, err := filepath.EvalSymlinks(paths[0]); err == nil {
			name.Paths = []string{dir}
		}
	}

	made := run.Manifest() // Logs without a readable manifest still have a summary.
	switch {
	case len(made.Flags) > 0:
		name.Arguments = redact.Args(made.Flags)
	case len(made.Again) > 0: // The run is one seed of a sweep.
		name.Arguments = append([]string{"sim"}, made.Again...)
	}
	return name
}

// pathsNamed is the number of log files that the heading of a summary lists.
const pathsNamed = 3

// namedSummary is a summary that begins with whatever made its run fail, and with the name of the run.
type namedSummary struct {
	Run  runName `json:"run"`
	Busy string  `json:"machine_too_busy,omitempty"` // see [report.Meta]
	*overview.Summary

	targets []string // the lines about missed targets
}

// writeConclusion writes the conclusion of the run's report, and the targets that the run has missed. Those come first
// if nothing else is wrong.
func (s namedSummary) writeConclusion(w io.Writer) error {
	if report.ExitStatus(*s.Results) == 0 {
		return errors.Join(writeLines(w, s.targets), report.Conclusion(w, *s.Results))
	}

	var caveats []string
	if caveat.IsOverlooked(*s.Results) {
		caveats = []string{"  " + caveat.Overlooked + "."}
	}
	return errors.Join(report.Conclusion(w, *s.Results), writeLines(w, caveats), writeLines(w, s.targets))
}

func writeLines(w io.Writer, lines []string) error {
	p := timeline.NewPrinter(w)
	for _, line := range lines {
		p.Line("%s", line)
	}
	return p.Err()
}

func (s namedSummary) WriteText(w io.Writer) error {
	if s.Busy != "" { // This comes first, as in the report, because it puts all that follows in doubt.
		if err := writeLines(w, prose.Paragraph(caveat.BusyTitle+": ", s.Busy, "")); err != nil {
			return err
		}
	}
	if s.Results != nil {
		if err := s.writeConclusion(w); err != nil {
			return err
		}
	}

	paths := s.Run.Paths
	heading := "Run: " + cmdline.Shell(paths[:min(len(paths), pathsNamed)])
	if len(paths) > pathsNamed {
		heading += fmt.Sprintf(" and %d more", len(paths)-pathsNamed)
	}
	if len(s.Run.Arguments) > 0 {
		heading += "\nMade by: " + cmdline.Shell(s.Run.Arguments)
	}

	if _, err := fmt.Fprintln(w, heading); err != nil {
		return err
	}
	return s.Summary.WriteText(w)
}

// explainMissingLatest adds a remedy to the error from opening a run, if the store has no latest run.
func explainMissingLatest(err error, paths []string) error {
	_, missing := os.Stat(paths[0])
	if filepath.Base(paths[0]) != "latest" || !errors.Is(missing, fs.ErrNotExist) {
		return err
	}
	return fmt.Errorf("%w. After a simulation by glomers, first run the command that reproduces its row", err)
}
