package ending

import (
	"os"
	"path/filepath"
	"time"

	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored/jepsenstore"
	"eddy/trace"
)

// lockFile is the name of the file that an engine keeps locked while its run is in progress.
const lockFile = "running.lock"

// runningWithin is how recently a run without a lock must have written to a file to count as still running. A test
// writes once a second, except while idle nodes are recovering from the last fault.
const runningWithin = 30 * time.Second

// MarkRunning makes the run in dir count as running until release is called or the process exits. If the system has no
// locks, only the times of the run's files show that it is running.
func MarkRunning(dir string) (release func()) {
	path := filepath.Join(dir, lockFile)
	file, err := os.Create(path)
	if err != nil {
		return func() {}
	}

	if !lock(file) {
		file.Close()
		os.Remove(path)
		return func() {}
	}
	return func() {
		os.Remove(path)
		file.Close()
	}
}

// isAlive reports whether a process is still working on the run in dir.
func isAlive(dir string) bool {
	path := filepath.Join(dir, lockFile)
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
		return isLocked(path)
	}

	innerLog := filepath.Join(jepsenstore.CurrentLink, jepsenlog.File)
	for _, name := range []string{trace.HistoryFile, trace.MessagesFile, jepsenlog.File, innerLog, "."} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err == nil && time.Since(info.ModTime()) < runningWithin {
			return true
		}
	}
	return false
}

// logGoesOn reports whether Maelstrom may still add to the log in dir. The time of the file is not enough, because a
// copy has a new one.
func logGoesOn(dir string) bool {
	_, last := jepsenlog.Span(dir)
	isRecent := last.IsZero() || time.Since(last) < runningWithin
	return isRecent && !jepsenlog.WasShutDown(dir)
}
