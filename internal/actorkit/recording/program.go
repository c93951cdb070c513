package recording

import (
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/modpath"
	"eddy/internal/base/redact"
)

// Program identifies the program that made a recording.
type Program struct {
	Path    string    `json:"path"`               // the path of the executable
	Args    []string  `json:"args,omitempty"`     // without credentials
	Package string    `json:"package,omitempty"`  // the import path of its main package
	Build   string    `json:"build"`              // a hash that differs between any two different executables
	Built   time.Time `json:"built"`              // when the executable was written
	Modules string    `json:"modules"`            // a hash of the Go version, the build tags and the dependencies
	Commit  string    `json:"commit,omitempty"`   // if it was built from a commit without local changes
	Source  string    `json:"source,omitempty"`   // the directory of the main module, if the executable names it
	Local   []string  `json:"replaced,omitempty"` // the directories of replaced modules, relative to Source
}

// buildIDBytes is the length of the beginning of an executable that holds its Go build ID.
const buildIDBytes = 32 << 10

// Self returns the identity of the running program. mainFile is a source file of its main module, or empty.
func Self(mainFile string) (p Program) {
	p.Path, _ = os.Executable()
	p.Args = redact.Args(os.Args[1:])
	if f, err := os.Open(p.Path); err == nil {
		defer f.Close()
		h := fnv.New64a()
		if info, err := f.Stat(); err == nil {
			p.Built = info.ModTime()
			fmt.Fprint(h, info.Size())
		}
		_, _ = io.CopyN(h, f, buildIDBytes)
		p.Build = fmt.Sprintf("%016x", h.Sum64())
	}

	if filepath.IsAbs(mainFile) {
		p.Source = moduleOf(filepath.Dir(mainFile))
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		p.addModules(info)
	}
	return p
}

func (p *Program) addModules(info *debug.BuildInfo) {
	h := fnv.New64a()
	fmt.Fprintln(h, info.GoVersion)
	for _, m := range info.Deps {
		fmt.Fprintln(h, m.Path, m.Version, m.Sum)
		if m.Replace != nil && m.Replace.Sum == "" {
			p.Local = append(p.Local, m.Replace.Path)
		} else if m.Path == modpath.Module && m.Version == "(devel)" { // In a workspace.
			_, file, _, _ := runtime.Caller(0)
			p.Local = append(p.Local, moduleOf(filepath.Dir(file)))
		}
	}

	modified := false
	for _, s := range info.Settings {
		switch s.Key {
		case "-tags":
			fmt.Fprintln(h, s.Value)
		case "vcs.revision":
			p.Commit = s.Value
		case "vcs.modified":
			modified = s.Value == "true"
		}
	}

	if modified || len(p.Local) > 0 {
		p.Commit = ""
	}
	p.Package = info.Path
	p.Modules = fmt.Sprintf("%016x", h.Sum64())
}

// MainFile returns the source file of main.main if the calling goroutine is the main one, and otherwise "".
func MainFile() string {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers)])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if f.Function == "main.main" {
			return f.File
		}
	}
	return ""
}

// moduleOf returns the directory with the go.mod for a directory, or "".
func moduleOf(dir string) string {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// SameSources returns nil if p is known to be built from the same sources as the recorded program, and otherwise the
// reason for doubt. That is known if the executables are equal, if both were built from the same commit, or if both
// were built from one directory in which no Go file has changed since the earlier build. So a build without
// optimisations counts as the same.
func (p Program) SameSources(recorded Program) error {
	switch {
	case p.Build == recorded.Build:
		return nil
	case p.Package != recorded.Package:
		return fmt.Errorf("it was made by a build of %s, but this is %s", recorded.Package, p.Package)
	case p.Modules != recorded.Modules:
		return fmt.Errorf("it was made by a build with another Go version, other build tags or other dependencies")
	case p.Commit != "" && p.Commit == recorded.Commit:
		return nil
	case p.Source == "" || p.Source != recorded.Source:
		return fmt.Errorf("it was made by another build of %s, whose sources cannot be compared with this build's",
			p.Package)
	}

	since := slices.MinFunc([]time.Time{p.Built, recorded.Built}, time.Time.Compare)
	for _, dir := range append([]string{"."}, p.Local...) {
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(p.Source, dir)
		}
		if err := unchangedSince(dir, since); err != nil {
			return fmt.Errorf("it was made by another build of %s, and %w", p.Package, err)
		}
	}
	return nil
}

// isSkippedDir reports whether a directory with the given name is assumed to hold no sources of the program.
func isSkippedDir(name string) bool {
	return strings.HasPrefix(name, ".") || slices.Contains([]string{"testdata", "store", "node_modules"}, name)
}

// unchangedSince returns an error if a Go file below dir, other than a test, has changed since the given time.
func unchangedSince(dir string, since time.Time) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("its sources cannot be read: %w", err)
		case d.IsDir() && path != dir && isSkippedDir(d.Name()):
			return filepath.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		if info, err := d.Info(); err != nil || info.ModTime().After(since) {
			return fmt.Errorf("%s has changed since then", path)
		}
		return nil
	})
}
