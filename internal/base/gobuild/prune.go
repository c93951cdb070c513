package gobuild

import (
	"os"
	"path/filepath"
	"slices"
	"time"
)

// unusedMax is how long a directory of generated sources stays in the cache after its last use.
const unusedMax = 7 * 24 * time.Hour

// Use creates a directory in a cache, or marks it as used. It removes the directories beside it that have not been
// used for a week. Their age, and not their number, decides, because other processes may be building from them.
func Use(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	now := time.Now()
	_ = os.Chtimes(dir, now, now) // the cache may be read-only

	entries, _ := os.ReadDir(filepath.Dir(dir))
	for _, entry := range entries {
		info, err := entry.Info()
		isUnused := err == nil && now.Sub(info.ModTime()) > unusedMax
		if isUnused && entry.Name() != filepath.Base(dir) {
			_ = os.RemoveAll(filepath.Join(filepath.Dir(dir), entry.Name()))
		}
	}
	return nil
}

// KeepNewest removes all but the n most recently modified entries of a directory in a cache.
func KeepNewest(dir string, n int) {
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) <= n {
		return
	}
	used := func(e os.DirEntry) time.Time {
		info, err := e.Info()
		if err != nil {
			return time.Time{}
		}
		return info.ModTime()
	}
	slices.SortFunc(entries, func(a, b os.DirEntry) int { return used(b).Compare(used(a)) })
	for _, e := range entries[n:] {
		_ = os.RemoveAll(filepath.Join(dir, e.Name()))
	}
}
