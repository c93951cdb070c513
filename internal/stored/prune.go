package stored

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"eddy/workload/report"
)

// Prune deletes all but the last keep runs of a store, and prints a summary. If dry is set, it only lists the runs that
// it would delete.
func Prune(to io.Writer, store string, all []Entry, keep int, dry bool) error {
	old := all[:max(0, len(all)-keep)]
	for _, r := range old {
		if dry {
			fmt.Fprintln(to, r.Dir)
			continue
		}
		if err := os.RemoveAll(r.Dir); err != nil {
			return fmt.Errorf("delete a run: %w", err)
		}
	}

	latest := filepath.Join(store, "latest")
	if _, err := os.Stat(latest); errors.Is(err, fs.ErrNotExist) {
		_ = os.Remove(latest) // The link points to a run that was deleted.
	}

	done := "deleted"
	if dry {
		done = "would be deleted"
	}
	_, err := fmt.Fprintf(to, "%s %s, %d kept\n", report.Plural(len(old), "run", "runs"), done, len(all)-len(old))
	return err
}
