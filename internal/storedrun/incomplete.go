package storedrun

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/storedrun/ending"
	"eddy/internal/storedrun/jepsenstore"
	"eddy/internal/storedrun/model"
	"eddy/internal/text/loggap"
	"eddy/testbench/cluster"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/report"
)

// EndingWarnings returns a warning if the run in dir has not finished, or if Maelstrom's checker failed. It is for the
// views that print no report. They show the error of a run that could not start themselves.
func EndingWarnings(dir string) []string {
	end := ending.Of(dir)
	subject := dir + " " + end.Clause()

	switch {
	case end.Kind == ending.CheckerThrew:
		return []string{subject + ". eddy check gives the reason, and the verdict of Eddy's checker."}
	case !end.IsUnfinished() || model.IsPrefix(dir): // A prefix has a warning of its own.
		return nil
	case end.Test != nil && end.Test.Stage() == jepsenstore.Unfinished:
		return []string{subject + ", so it has no verdict, and no messages: Maelstrom stores them only at the end."}
	}
	return []string{subject + ", so its files are incomplete."}
}

// MalformedWarnings returns the warnings about the malformed replies in an unfinished test of Maelstrom, whose
// converted files are in dir. Such a test has no messages in which a view could show them.
func MalformedWarnings(dir string) []string {
	made, _, _ := stored.ReadManifest(dir) // A manifest that cannot be read has no warnings.
	if made.Engine != Engine || !made.Interrupted {
		return nil
	}

	isOther := func(warning string) bool { return !strings.Contains(warning, cluster.KindMalformedReply) }
	return slices.DeleteFunc(made.Warnings, isOther)
}

// MissingFromTrace returns a warning for each kind of evidence that is missing from the files of a run.
func MissingFromTrace(run *trace.Run) (warnings []string) {
	if logs, _ := run.Incomplete(); len(logs) > 0 { // The analysis reports a log that cannot be read.
		for i, path := range logs {
			logs[i] = filepath.Base(path)
		}
		names := report.Clip(strings.Join(logs, ", "))
		warnings = append(warnings, "Records are missing from "+names+", so counts are too low and causes may be "+
			`wrong. Unless another tool has removed them, the line "`+loggap.Event+`" in the log gives the reason.`)
	}
	if nodes := nodesWithoutLog(run); len(nodes) > 0 {
		names := report.Clip(strings.Join(nodes, ", "))
		warnings = append(warnings, "The run has no log of "+names+", so counts are too low and causes may be wrong.")
	}

	warnings = append(warnings, PrefixWarnings(run)...)
	if how := truncation(run.Messages, "messages"); how != "" {
		warnings = append(warnings, how+", and some requests may seem to have no reply.")
	}
	if how := truncation(run.History, "operations"); how != "" {
		warnings = append(warnings, how+".")
	}
	return warnings
}

// PrefixWarnings returns a warning if a run is a traced prefix, or if its only trace is in one.
func PrefixWarnings(run *trace.Run) []string {
	if dir := model.TracedPrefix(run); dir != "" {
		const advice = "Only the start of this run was traced. For the actors' records, specify the directory "
		return []string{advice + dir + "."}
	}
	if model.IsPrefix(run.Dir) {
		return []string{model.PrefixWarning}
	}
	return nil
}

// missingOperations returns a warning for each reason why operations of the run are missing from its history.
func (r *Run) missingOperations() (warnings []string) {
	if how := shrinkage(r.HistoryFile); how != "" {
		warnings = append(warnings, how+", so operations are missing, and the verdict may differ from the run's.")
	}
	if model.IsPrefix(r.Dir) {
		warnings = append(warnings, model.PrefixWarning)
	}
	return warnings
}

// truncation returns a clause that explains why entries are missing from a file of a run, or "" if none is known to be.
func truncation(path, entries string) string {
	if endsInMidLine(path) {
		return fmt.Sprintf("%s ends in the middle of a line, so later %s are missing", filepath.Base(path), entries)
	}
	if how := shrinkage(path); how != "" {
		return fmt.Sprintf("%s, so %s are missing", how, entries)
	}
	return ""
}

// shrinkage describes how much smaller a file is than at the end of its run, or returns "" if it is not known to be
// smaller. A file that has only lost its final line feed is still complete.
func shrinkage(path string) string {
	made, _, _ := stored.ReadManifest(filepath.Dir(path))
	name := filepath.Base(path)
	info, err := os.Stat(path)
	if err != nil || info.Size() >= made.Sizes[name]-1 {
		return ""
	}

	return fmt.Sprintf("%s has only %s of the %s bytes that the run wrote",
		name, report.Grouped(int(info.Size())), report.Grouped(int(made.Sizes[name])))
}

// endsInMidLine reports whether a file is missing its final line feed. It is false for an empty or unreadable file.
func endsInMidLine(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	var last [1]byte
	if _, err = file.Seek(-1, io.SeekEnd); err == nil {
		_, err = file.Read(last[:])
	}
	return err == nil && last[0] != '\n'
}

// nodesWithoutLog returns the nodes of a traced run whose log file is missing.
func nodesWithoutLog(run *trace.Run) []string {
	if run.Dir == "" || len(run.Logs) == 0 || run.Untraced() {
		return nil
	}
	made, known, _ := stored.ReadManifest(run.Dir)
	if !known {
		return nil
	}

	nodes := made.Layout().Nodes()
	missing := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		isLogOfNode := func(log string) bool { return strings.HasPrefix(filepath.Base(log), node+".") }
		return slices.ContainsFunc(run.Logs, isLogOfNode)
	})
	if len(missing) == len(nodes) { // The manifest does not describe these logs.
		return nil
	}
	return missing
}
