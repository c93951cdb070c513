package wasi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/gobuild"
	"eddy/internal/base/textfile"
	"eddy/internal/engine/points"
)

// target returns the build target for compiling Go packages to WASI.
func target(cache string) gobuild.Target {
	return gobuild.Target{
		Name:  "with GOOS=wasip1 GOARCH=wasm",
		Env:   []string{"GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0"},
		Cache: cache,
		Tags:  []string{hosted.WASIBuildTag},
		Hints: []gobuild.Hint{
			{
				Complaint: `sirupsen/logrus\S*/terminal_`,
				Remedy: "logrus older than 1.9.4 does not build for WASI: " +
					"run go get github.com/sirupsen/logrus@v1.9.4 in the module, " +
					"and go mod vendor if it has that directory",
			},
			{
				Complaint: `unsupported GOOS/GOARCH pair`,
				Remedy:    "this version of Go cannot build for WASI: install Go 1.27 or later",
			},
			{
				Complaint: `undefined: (syscall|unix)\.|undefined: os\.|` +
					`build constraints exclude all Go files|golang.org/x/sys`,
				Remedy: "WASI has no signals, processes or sockets: " +
					"move the code that needs them to files that are not built for wasip1 (//go:build !wasip1)",
			},
		},
	}
}

// Code returns the module at path. If path is a directory, it builds the Go package there, with pause points.
func (h *Host) Code(path string) ([]byte, error) { return h.CodeWith(path, "") }

// CodeWith is like [Host.Code], but also inserts pause points into the downloaded modules in a comma-separated list.
func (h *Host) CodeWith(path, pauseModules string) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s: there is no such file: "+
			"expected a program built for WASI, or the directory of a Go package", path)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", path, err)
	}

	if info.IsDir() {
		return h.build(path, pauseModules)
	}
	return readModule(path)
}

func readModule(path string) ([]byte, error) {
	code, err := textfile.ReadBinary(path, textfile.ProgramBytesMax)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return code, nil
}

// These custom sections are added to a module that is built from a Go package, so they travel with it to a worker.
const (
	// sourceSection holds a [points.Program] as JSON.
	sourceSection = "eddy.source"
	// plainSection holds the module that Go builds from the unchanged source, unless the program needs the simulator's
	// additions. Even idle pause points change what the compiler inlines, and thereby when garbage is collected.
	plainSection = "eddy.plain"
)

// build builds a Go package, and returns its module.
func (h *Host) build(dir, pauseModules string) ([]byte, error) {
	var source points.Program
	plain := target(filepath.Join(h.cache, "wasi"))
	t := plain
	t.Change = func(packages []byte) (_ []string, err error) {
		var files map[string][]byte
		options := points.Options{WASM: true, Modules: pauseModules, Links: filepath.Join(h.cache, "wasi-modules")}
		source, files, err = points.Insert(packages, options)
		if err != nil {
			return nil, err
		}
		list, err := gobuild.Overlay(filepath.Join(h.cache, "wasi-sources"), nil, files)
		return []string{"-overlay", list}, err
	}

	code, err := buildModule(t, dir)
	if err != nil {
		return nil, err
	}

	description, _ := json.Marshal(source) // It has only strings and booleans.
	code = appendSection(code, sourceSection, description)
	if source.NoActors == "" || source.NeedsSupport {
		return code, nil
	}

	unchanged, err := buildModule(plain, dir)
	return appendSection(code, plainSection, unchanged), err
}

func buildModule(t gobuild.Target, dir string) ([]byte, error) {
	path, err := t.Build(dir)
	if err != nil {
		return nil, err
	}
	return readModule(path)
}

func appendSection(code []byte, name string, content []byte) []byte {
	head := append(uleb(uint64(len(name))), name...)
	return slices.Concat(code, []byte{sectionCustom}, uleb(uint64(len(head)+len(content))), head, content)
}

// sourceOf describes a module, which must be well formed. It has no sites unless [Host.build] has built it.
func sourceOf(code []byte) (source points.Program) {
	if text, found := customSection(code, sourceSection); !found || json.Unmarshal(text, &source) != nil {
		return points.Program{NoActors: "it is a prebuilt WebAssembly module, which hides its actors; " +
			"for Go, specify the directory of the package"}
	}
	return source
}

// isGo reports whether the module, which must be well formed, was built by the Go toolchain. Go programs poll for
// input, whereas other programs block.
func isGo(code []byte) bool {
	_, found := customSection(code, "go:buildid")
	return found
}

// customSection returns the content of the module's custom section with the given name.
func customSection(code []byte, name string) (content []byte, found bool) {
	head := append(uleb(uint64(len(name))), name...)
	for _, s := range readSections(code) {
		content, found = bytes.CutPrefix(s.data, head)
		if found && s.id == sectionCustom {
			return content, true
		}
	}
	return nil, false
}
