// Package glob finds the files in a directory whose names match a pattern.
//
// It replaces [filepath.Glob], which would take the characters *, ?, [ and \ in the directory's path for a pattern too.
package glob

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// In returns the sorted paths of the files in dir that match pattern. The pattern is relative to dir, has slashes as
// separators, and has the syntax of [path.Match]. A directory that is missing or cannot be read has no matches.
//
// In panics if the pattern is malformed, so the pattern must not come from a user.
func In(dir, pattern string) []string {
	paths, err := fs.Glob(os.DirFS(filepath.Clean(dir)), pattern)
	if err != nil {
		panic(fmt.Sprintf("glob: %q: %v", pattern, err))
	}

	for i, path := range paths {
		paths[i] = filepath.Join(dir, filepath.FromSlash(path))
	}
	return paths
}
