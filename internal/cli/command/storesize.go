package command

import (
	"fmt"
	"io/fs"
	"path/filepath"

	"eddy/internal/base/glob"
	"eddy/internal/cli/program"
	"eddy/internal/stored"
	"eddy/testbench"
)

const (
	LargeStoreBytes = 1 << 30 // the size above which a report suggests pruning the store
	storeFilesMax   = 20_000  // limits the time spent measuring a store
)

// largeStoreWarning returns a warning that explains how to prune the store, or "" if its runs take up little space. The
// run whose directory is passed as except is not counted, because pruning would keep it.
func largeStoreWarning(store, except string) string {
	var bytes, files int64
	// The pattern matches only runs, because the store's directory may also hold other files.
	for _, run := range glob.In(store, "*/[0-9]*T*") {
		parent := filepath.Base(filepath.Dir(run))
		if run == filepath.Clean(except) || parent == "latest" || parent == "current" {
			continue
		}

		size, count := sizeOf(run)
		bytes += size
		files += count
		if bytes > LargeStoreBytes {
			prune := []string{"runs", "prune", "--keep", "5"}
			if store != stored.DefaultStore {
				prune = append(prune, "--store", store)
			}
			return fmt.Sprintf("Earlier runs in %s take more than %d GiB. To delete all but the last five runs: %s",
				store, LargeStoreBytes>>30, program.Command(prune))
		}
		if files > storeFilesMax {
			break
		}
	}
	return ""
}

// stormBytesWarned is the size from which the report of a storm mentions the run's files. A storm fills them within
// seconds, however short the test is.
const stormBytesWarned = 100 << 20

// warnOfStormFiles adds a warning to a run that was stopped, and has left large files.
func warnOfStormFiles(out *testbench.Outcome) {
	if out.Run.Storm.Text == "" || out.Meta.Dir == "" {
		return
	}
	if size, _ := sizeOf(out.Meta.Dir); size >= stormBytesWarned {
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf("The files of this run take %d MiB. "+
			"To keep less, lower --store-max or use --no-store.", size>>20))
	}
}

// sizeOf returns the total size and the number of the files under dir that can be read.
func sizeOf(dir string) (bytes, files int64) {
	_ = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error { // The callback returns no error.
		if err != nil {
			return nil
		}
		if info, err := d.Info(); err == nil {
			bytes += info.Size()
			files++
		}
		return nil
	})
	return bytes, files
}
