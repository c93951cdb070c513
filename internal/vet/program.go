package vet

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/gobuild"
	"eddy/internal/base/modpath"
)

// These errors mean that eddyvet does not apply to a program.
var (
	ErrNoSource = errors.New("it needs the source, so give --bin the directory of a Go package")
	ErrNoActors = errors.New("the program is not built on Eddy's package actor")
)

// Program is a program whose nodes are processes of their own, as for --bin.
type Program struct {
	Dir      string        // a main package, or a directory with exactly one below it
	WASM     bool          // it is built for WASI
	Checkout func() string // returns the argument of [Source.BuildTool]; may be nil
}

// Check returns what eddyvet finds in the program. It waits for any download.
func (p Program) Check() ([]Finding, error) { return p.check(&Source{Dir: p.Dir}) }

// Result is like [Program.Check], for a check that nobody has asked for: downloads have a timeout, and the result is
// empty if eddyvet does not apply.
func (p Program) Result() Result {
	findings, err := p.check(&Source{Dir: p.Dir, hurried: true})
	if err == nil || errors.Is(err, ErrNoSource) || errors.Is(err, ErrNoActors) {
		return Result{Findings: findings}
	}

	reason, _, _ := strings.Cut(err.Error(), "\n")
	return Result{Skipped: reason}
}

func (p Program) check(src *Source) ([]Finding, error) {
	if err := p.list(src); err != nil {
		return nil, err
	}

	checkout := ""
	if p.Checkout != nil {
		checkout = p.Checkout()
	}
	tool, err := src.BuildTool(checkout)
	if err != nil {
		return nil, err
	}

	findings, err := src.cachedFindings(tool)
	return slices.DeleteFunc(findings, Finding.OnlyInProcess), err
}

// list lists the program's packages in src.
func (p Program) list(src *Source) error {
	if info, err := os.Stat(p.Dir); err != nil || !info.IsDir() {
		return ErrNoSource
	}
	if !mayImportEddy(p.Dir) {
		return ErrNoActors
	}
	if p.WASM {
		// With the settings of the simulator's build, no library is compiled a second time.
		src.Env = []string{"GOOS=wasip1", "GOARCH=wasm"}
		flags, err := gobuild.Target{Env: src.Env, Tags: []string{hosted.WASIBuildTag}}.BuildFlags(p.Dir)
		if err != nil {
			return err
		}
		src.Flags = flags
	}

	if name, _ := src.Go("list", "-e", "-f", "{{.Name}}", "."); string(bytes.TrimSpace(name)) == "main" {
		return src.List(".")
	}
	return src.List("./...")
}

// mayImportEddy reports whether a directory is in a workspace, or in a module that mentions Eddy. It saves other
// programs the time of the go command.
func mayImportEddy(dir string) bool {
	if workspace := os.Getenv("GOWORK"); workspace != "" && workspace != "off" {
		return true
	}

	dir, err := filepath.Abs(dir)
	for err == nil {
		module, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
		if bytes.Contains(module, []byte(modpath.Module)) || isFile(filepath.Join(dir, "go.work")) {
			return true
		}
		if dir == filepath.Dir(dir) {
			return false
		}
		dir = filepath.Dir(dir)
	}
	return true
}

// cachedFindings is like [Source.Findings], but runs the tool only once for the same source.
func (src *Source) cachedFindings(tool string) (findings []Finding, err error) {
	built, err := os.Stat(tool)
	if err != nil {
		return nil, err
	}
	before := digest(src.Files)
	key := keyOf(tool, built.Size(), src.Eddy, src.Env, src.Files, before)
	path := filepath.Join(cacheDir("vetted"), key+".json")
	if text, err := os.ReadFile(path); err == nil && json.Unmarshal(text, &findings) == nil {
		return findings, nil
	}

	findings, err = src.Findings(tool)
	if err == nil && bytes.Equal(before, digest(src.Files)) {
		text, _ := json.Marshal(findings) // All of its types can be encoded.
		writeCache(path, text)
		gobuild.KeepNewest(filepath.Dir(path), cachedMax)
	}
	return findings, err
}
