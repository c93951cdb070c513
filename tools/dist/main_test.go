package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// goArgument matches a go command other than go test, and captures the package or the module file that it needs.
var goArgument = regexp.MustCompile("go (?:(?:build|run|install) [^`|&\n]*?\\./|build -C |tool -modfile )([\\w./-]+)")

func TestSourceDirectoryHasWhatTheManualsCommandsNeed(t *testing.T) {
	root := os.DirFS("../..")
	inSource := func(name string) bool { return slices.Contains(pathsInArchive(name), "source/"+name) }
	pages := []string{"README.md"}
	for _, pattern := range []string{"docs/*.md", "docs/tutorial/*.md", "docs/tutorial/*/*.md", "examples/*.md"} {
		found, _ := fs.Glob(root, pattern)
		pages = append(pages, found...)
	}
	needed := []string{"Taskfile.yml", "go.sum", "tools/go.sum"}
	for _, page := range pages {
		text, err := fs.ReadFile(root, page)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range goArgument.FindAllStringSubmatch(string(text), -1) {
			files, _ := fs.Glob(root, path.Join(match[1], "*.go"))
			if strings.HasSuffix(match[1], "go.mod") {
				files = []string{match[1]}
			}
			needed = append(needed, slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") })...)
		}
	}
	if !slices.Contains(needed, "tools/go.mod") || !slices.Contains(needed, "docs/tutorial/1-state/main.go") {
		t.Fatalf("the manual's commands were not found: %v", needed)
	}
	for _, name := range needed {
		if !inSource(name) {
			t.Errorf("the directory source has no %s", name)
		}
	}
}
