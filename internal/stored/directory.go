package stored

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"eddy/internal/base/setting"
	"eddy/trace"
)

// DefaultStore is the default directory in which runs are stored.
const DefaultStore = "store"

// NewRunDir creates the directory of a run, store/<workload>/<time>, with a subdirectory for node logs, and returns its
// path. Runs that start in the same millisecond get different directories.
func NewRunDir(store, workload string, start time.Time) (string, error) {
	name := start.Format("20060102T150405.000Z0700")
	parent := filepath.Join(store, workload)
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return "", setting.Errorf("{store} %s: %w; choose another {store}, or {no-store}", store, err)
	}

	for attempt := 2; ; attempt++ {
		dir := filepath.Join(parent, name)
		err := os.Mkdir(dir, 0o755)
		if err == nil {
			err = os.Mkdir(filepath.Join(dir, LogDir), 0o755)
		}
		switch {
		case err == nil:
			return dir, nil
		case !errors.Is(err, fs.ErrExist) || attempt > 1000:
			return "", fmt.Errorf("create the run directory: %w", err)
		}
		name = fmt.Sprintf("%s-%d", start.Format("20060102T150405.000Z0700"), attempt)
	}
}

// PointLatest atomically points the symbolic link store/latest at the directory of a run. On Windows, the update is not
// atomic, and the store has no link if the user may not create one.
func PointLatest(store, dir string) error {
	target, err := filepath.Rel(store, dir)
	if err != nil {
		return fmt.Errorf("update the link store/latest: %w", err)
	}

	link := filepath.Join(store, "latest")
	if info, err := os.Lstat(link); err == nil && info.Mode()&fs.ModeSymlink == 0 {
		return setting.Errorf("%s should be a link to the latest run, but is a file or directory, "+
			"perhaps because the store was copied: rename it, or choose another {store}", link)
	}

	if runtime.GOOS == "windows" { // A rename cannot replace a link to a directory there.
		if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("update the link store/latest: %w", err)
		}
		_ = os.Symlink(target, link) // This requires developer mode.
		return nil
	}

	fresh := fmt.Sprintf("%s.%d", link, os.Getpid())
	if err := os.Remove(fresh); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("update the link store/latest: %w", err)
	}
	if err := os.Symlink(target, fresh); err != nil {
		return fmt.Errorf("update the link store/latest: %w", err)
	}
	if err := os.Rename(fresh, link); err != nil {
		return fmt.Errorf("update the link store/latest: %w", err)
	}
	return nil
}

// Newest returns the path of the link to the newest run in a store. This is store/latest, unless Maelstrom has started
// a test more recently. Maelstrom points store/current at a test when the test starts, and may not update store/latest
// until it finishes. If the store has no links, as on Windows, Newest returns the directory of the newest run itself.
func Newest(store string) string {
	latest := filepath.Join(store, "latest")
	current := filepath.Join(store, "current")

	running, err := filepath.EvalSymlinks(current)
	if err != nil {
		if _, err := os.Stat(latest); errors.Is(err, fs.ErrNotExist) {
			if names, _ := New(store, nil).Names(); len(names) > 0 {
				return filepath.Join(store, filepath.FromSlash(names[len(names)-1]))
			}
		}
		return latest
	}

	finished, err := filepath.EvalSymlinks(latest)
	if err != nil || startOf(filepath.Base(running)).After(startOf(filepath.Base(finished))) {
		return current
	}
	return latest
}

// RunFile is the name of the file that holds a run's manifest.
const RunFile = trace.RunFile

// RecordingDir is the subdirectory of a live run in which the nodes store their recordings for eddy replay.
const RecordingDir = "recordings"
