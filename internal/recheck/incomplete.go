package recheck

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/cluster"
	"eddy/internal/logformat/loggap"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/jepsenstore"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// EndingWarnings returns a warning if the run in dir has not finished, or if Maelstrom's checker failed. It is for the
// views that print no report. They show the error of a run that could not start themselves.
func EndingWarnings(dir string) []string {
	run := model.Open(dir)
	end := run.Ending()
	subject := dir + " " + end.Clause()

	switch {
	case end.Kind == ending.CheckerThrew:
		return []string{subject + ". eddy check gives the reason, and the verdict of Eddy's checker."}
	case !end.IsUnfinished() || run.Manifest().Prefix: // A prefix has a warning of its own.
		return nil
	case end.Test != nil && end.Test.Stage() == jepsenstore.Unfinished:
		return []string{subject + ", so it has no verdict, and no messages: Maelstrom stores them only at the end."}
	}
	return []string{subject + ", so its files are incomplete."}
}

// MalformedWarnings returns the warnings about the malformed replies in the converted files of an unfinished test
// of Maelstrom. Such a test has no messages in which a view could show them.
func MalformedWarnings(run *model.Run) []string {
	made := run.Manifest() // A manifest that cannot be read has no warnings.
	if made.Engine != Engine || !made.Interrupted {
		return nil
	}

	isOther := func(warning string) bool { return !strings.Contains(warning, cluster.KindMalformedReply) }
	return slices.DeleteFunc(slices.Clone(made.Warnings), isOther)
}

// MissingFromTrace returns a warning for each kind of evidence that is missing from the files of a run.
func MissingFromTrace(run *model.Run) (warnings []string) {
	if logs, _ := run.Files().Incomplete(); len(logs) > 0 { // The analysis reports a log that cannot be read.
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
	if how := truncation(run.Files().Messages, "messages"); how != "" {
		warnings = append(warnings, how+", and some requests may seem to have no reply.")
	}
	if how := truncation(run.Files().History, "operations"); how != "" {
		warnings = append(warnings, how+".")
	}
	return warnings
}

// PrefixWarnings returns a warning if a run is a traced prefix, or if its only trace is in one.
func PrefixWarnings(run *model.Run) []string {
	if dir := run.TracedPrefix(); dir != "" {
		const advice = "Only the start of this run was traced. For the actors' records, specify the directory "
		return []string{advice + dir + "."}
	}
	if run.Manifest().Prefix {
		return []string{model.PrefixWarning}
	}
	return nil
}

// missingOperations returns a warning for each reason why operations of the run are missing from its history.
func (r *Checker) missingOperations() (warnings []string) {
	if how := shrinkage(r.HistoryFile); how != "" {
		warnings = append(warnings, how+", so operations are missing, and the verdict may differ from the run's.")
	}
	if r.manifest != nil && r.manifest.Prefix {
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
	made := model.Open(filepath.Dir(path)).Manifest()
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
func nodesWithoutLog(run *model.Run) []string {
	files := run.Files()
	known, _ := run.HasManifest()
	if !known || len(files.Logs) == 0 || files.Untraced() {
		return nil
	}

	nodes := run.Layout().Nodes()
	missing := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		isLogOfNode := func(log string) bool { return strings.HasPrefix(filepath.Base(log), node+".") }
		return slices.ContainsFunc(files.Logs, isLogOfNode)
	})
	if len(missing) == len(nodes) { // The manifest does not describe these logs.
		return nil
	}
	return missing
}
