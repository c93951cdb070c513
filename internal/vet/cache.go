package vet

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
)

// cacheDir returns a directory in Eddy's cache.
func cacheDir(name string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return filepath.Join(cache, "eddy", name)
}

// keyOf returns a file name that depends on all the parts.
func keyOf(parts ...any) string { return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, parts...))) }

// writeCache writes a file in the cache. It ignores errors, because the check works without the cache.
func writeCache(path string, data []byte) {
	_ = os.MkdirAll(filepath.Dir(path), 0o755)
	_ = os.WriteFile(path, data, 0o644)
}

// digest returns a hash of the contents of files.
func digest(files []string) []byte {
	h := sha256.New()
	for _, path := range files {
		text, err := os.ReadFile(path)
		fmt.Fprintln(h, len(text), err)
		h.Write(text)
	}
	return h.Sum(nil)
}
