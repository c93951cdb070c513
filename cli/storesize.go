package cli

import (
	"fmt"
	"io/fs"
	"path/filepath"

	"eddy/cli/program"
	"eddy/testbench/stored"
)

const (
	largeStoreBytes = 1 << 30
	storeFilesMax   = 20_000 // bounds the time that measuring a store takes
)

// largeStoreWarning returns a warning that says how to prune a store, or "" if its runs take little space. The run in
// the directory except does not count, because pruning would keep it.
func largeStoreWarning(store, except string) string {
	var bytes, files int64
	runs, _ := filepath.Glob(filepath.Join(store, "*", "[0-9]*T*")) // The store may be a directory with other files.
	for _, run := range runs {
		if link := filepath.Base(filepath.Dir(run)); run == filepath.Clean(except) || link == "latest" || link == "current" {
			continue
		}
		_ = filepath.WalkDir(run, func(_ string, d fs.DirEntry, err error) error { // What cannot be read does not count.
			if err != nil {
				return nil
			}
			if info, err := d.Info(); err == nil {
				bytes, files = bytes+info.Size(), files+1
			}
			return nil
		})
		if bytes > largeStoreBytes {
			prune := []string{"runs", "prune", "--keep", "5"}
			if store != stored.DefaultStore {
				prune = append(prune, "--store", store)
			}
			return fmt.Sprintf("Earlier runs in %s take more than %d GiB. To delete all but the last five runs: %s", store, largeStoreBytes>>30, program.Command(prune))
		}
		if files > storeFilesMax {
			break
		}
	}
	return ""
}
