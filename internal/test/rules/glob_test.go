package rules

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestNoPathIsTakenForAPattern(t *testing.T) {
	eachImport(t, func(path, name string) {
		if name != "path/filepath" {
			return
		}
		text, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "filepath.Glob(") {
			t.Errorf("%s calls filepath.Glob, which fails in a directory such as course [2027]: use internal/base/glob", path)
		}
	})
}
