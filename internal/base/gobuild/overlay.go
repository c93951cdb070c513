package gobuild

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// Overlay stores the contents of files below the directory cache, and returns the path of a list for go build -overlay.
// The list replaces those files, and also has the replacements in fixed, which must be the same for one cache.
func Overlay(cache string, fixed map[string]string, files map[string][]byte) (list string, err error) {
	hash := sha256.New()
	for _, path := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintln(hash, path, len(files[path]))
		_, _ = hash.Write(files[path])
	}

	dir := filepath.Join(cache, hex.EncodeToString(hash.Sum(nil)[:8]))
	if err := Use(dir); err != nil {
		return "", fmt.Errorf("cache the instrumented program: %w", err)
	}
	list = filepath.Join(dir, "overlay.json")
	if _, err := os.Stat(list); err == nil {
		return list, nil
	}

	replace := make(map[string]string)
	maps.Copy(replace, fixed)
	for i, path := range slices.Sorted(maps.Keys(files)) {
		replace[path] = filepath.Join(dir, fmt.Sprintf("%d_%s", i, filepath.Base(path)))
		if err := WriteAtomically(replace[path], files[path]); err != nil {
			return "", err
		}
	}

	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	return list, WriteAtomically(list, text) // The list is written last, so its presence means that all files exist.
}

// WriteAtomically writes a file so that it appears complete or not at all.
// Other processes may be writing the same file concurrently.
func WriteAtomically(path string, text []byte) error {
	file, err := os.CreateTemp(filepath.Dir(path), "new-")
	if err != nil {
		return fmt.Errorf("cache a patched source file: %w", err)
	}

	_, err = file.Write(text)
	err = errors.Join(err, file.Close())
	if err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name())
		return fmt.Errorf("cache a patched source file: %w", err)
	}
	return nil
}
