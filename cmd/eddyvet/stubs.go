package main

import (
	"encoding/json"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"

	"golang.org/x/tools/go/packages"
)

// To get the types of a package's imports, go/packages has the go command compile the package too, although it then
// parses the source. That is free for a library, which the user's build has left in the cache. But a main package is
// compiled with the build's version control information and flags, so it would be compiled again after each edit. This
// file makes the go command compile stubs instead.

// loadWithStubs is like [load], but does not compile main packages.
func loadWithStubs(buildFlags, patterns []string) ([]*packages.Package, error) {
	dir, err := os.MkdirTemp("", "eddyvet-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	flag, err := writeStubs(dir, buildFlags, patterns)
	if err != nil {
		return nil, err
	}
	return load(append([]string{flag}, buildFlags...), patterns)
}

// writeStubs writes a stub for each file of the main packages that match the patterns, and returns the build flag that
// makes the go command use them.
func writeStubs(dir string, buildFlags, patterns []string) (flag string, err error) {
	config := &packages.Config{Mode: packages.NeedName | packages.NeedFiles, BuildFlags: buildFlags}
	listed, err := packages.Load(config, patterns...)
	if err != nil {
		return "", err
	}

	replace := make(map[string]string)
	for _, p := range listed {
		if p.Name != "main" {
			continue
		}
		for path, text := range stubsOf(p.GoFiles) {
			stub := filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
			if err := os.WriteFile(stub, []byte(text), 0o600); err != nil {
				return "", err
			}
			replace[path] = stub
		}
	}

	overlay := filepath.Join(dir, "overlay.json")
	text, _ := json.Marshal(map[string]any{"Replace": replace}) // Strings can be encoded.
	return "-overlay=" + overlay, os.WriteFile(overlay, text, 0o600)
}

// stubsOf returns, for each file of a main package, a text with only its imports. It returns nil if a file cannot be
// parsed, or uses cgo, whose output is analyzed in place of the source.
func stubsOf(files []string) map[string]string {
	stubs := make(map[string]string)
	for _, path := range files {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
		if err != nil {
			return nil
		}

		stubs[path] = "package main\n"
		for _, spec := range file.Imports {
			if spec.Path.Value == `"C"` {
				return nil
			}
			stubs[path] += "import _ " + spec.Path.Value + "\n"
		}
	}
	return stubs
}
