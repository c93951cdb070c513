// Package vet checks the rules for actors in the source of simulated programs, whose memory and handlers the simulator
// cannot see. It builds the command eddyvet, which is a module of its own, and runs it with go vet.
package vet

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"eddy/cli/program"
	"eddy/cli/scaffold"
	"eddy/internal/actorkit/modpath"
	"eddy/internal/gobuild"
	"eddy/testbench/engine/programs"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

// Applies reports whether one of a simulation's programs is a Go package with actors.
func Applies(s sim.Simulation) bool {
	return slices.ContainsFunc(programs.Paths(s.Options.Bin), func(path string) bool {
		_, err := sourceOf(s, path)
		return err == nil
	})
}

// Check returns what eddyvet finds in the programs of a simulation with --strict-actors, and a warning for each program
// that it cannot check.
func Check(s sim.Simulation) (found []checker.Problem, warnings []string) {
	if !s.Options.StrictActors {
		return nil, nil
	}
	defer time.AfterFunc(3*time.Second, func() {
		fmt.Fprintln(os.Stderr, "Checking the source with eddyvet. The first check can take a minute.")
	}).Stop()
	for _, path := range slices.Compact(slices.Sorted(slices.Values(programs.Paths(s.Options.Bin)))) {
		src, err := sourceOf(s, path)
		if err == nil {
			found, err = src.vet(found)
		}
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("--strict-actors cannot check %s with eddyvet: %v.", path, err))
		}
	}
	return found, warnings
}

// source is the source of a program that imports package actor.
type source struct {
	dir      string
	env      []string // selects the files that the simulator has built
	packages []string // the program's own, without Eddy's and without downloaded ones
	eddy     string   // the directory of Eddy's module, as the program's module or workspace resolves it
}

func sourceOf(s sim.Simulation, path string) (src source, err error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return src, errors.New("it needs the source, so give --bin the directory of a Go package")
	}
	src.dir = path
	if loaded, _ := s.Programs.(programs.Programs); loaded.HaveWASM() {
		src.env = []string{"GOOS=wasip1", "GOARCH=wasm"}
	}
	// The directory is a main package, or else has exactly one below it.
	described, _ := src.run("list", "-e", "-f", "{{.Name}} {{.ImportPath}}", ".")
	root, isMain := strings.CutPrefix(strings.TrimSpace(string(described)), "main ")
	pattern := map[bool]string{true: ".", false: "./..."}[isMain]
	out, err := src.run("list", "-deps", "-f", `{{$p := .}}{{with .Module}}`+
		`{{$p.ImportPath}} {{$p.DepOnly}} {{.Path}} {{not (or .Replace .).Version}} {{.Dir}}{{end}}`, pattern)
	if err != nil {
		return src, err
	}
	hasActors := false
	for line := range strings.Lines(string(out)) {
		words := strings.SplitN(strings.TrimRight(line, "\r\n"), " ", 5)
		name, isDependency, isEddy, isLocal := words[0], words[1] == "true", words[2] == modpath.Module, words[3] == "true"
		if name == modpath.Actor {
			hasActors, src.eddy = true, words[4]
		} else if !isDependency || isLocal && (!isEddy || strings.HasPrefix(name, root+"/")) {
			src.packages = append(src.packages, name)
		}
	}
	if !hasActors {
		return src, errors.New("the program is not built on Eddy's package actor")
	}
	return src, nil
}

// run runs the go command in the program's directory. If that fails, the error is its standard error.
func (src source) run(args ...string) ([]byte, error) {
	command := exec.Command("go", args...)
	command.Dir, command.Env = src.dir, append(os.Environ(), src.env...)
	out, err := command.Output()
	if exit, failed := errors.AsType[*exec.ExitError](err); failed {
		err = fmt.Errorf("go %s failed: %s", args[0], bytes.TrimSpace(exit.Stderr))
	}
	return out, err
}

// buildTool returns the path of eddyvet. It prefers the version that belongs to the program's copy of Eddy: the one in
// that directory, or the one that the program's module pins. The last resort is the source of this command.
func (src source) buildTool() (string, error) {
	pinned, _ := src.run("list", "-f", "{{.Dir}}", modpath.Module+"/cmd/eddyvet")
	own, _ := scaffold.FindSource("")
	for _, dir := range []string{filepath.Join(src.eddy, "cmd", "eddyvet"), string(bytes.TrimSpace(pinned)), filepath.Join(own.Checkout, "cmd", "eddyvet")} {
		if _, err := os.Stat(filepath.Join(dir, "main.go")); err == nil && filepath.IsAbs(dir) {
			return gobuild.Target{
				Name: "for this machine", Cache: filepath.Join(program.CacheDir(), "eddyvet"), Paths: true,
				Env: []string{"GOWORK=off", "GOFLAGS=-buildvcs=false", "GOOS=" + runtime.GOOS, "GOARCH=" + runtime.GOARCH},
			}.Build(dir)
		}
	}
	return "", errors.New("its source, cmd/eddyvet in Eddy's repository, was not found; eddy new --help shows how to add it to go.mod")
}

// vet appends eddyvet's findings to a list.
func (src source) vet(found []checker.Problem) ([]checker.Problem, error) {
	tool, err := src.buildTool()
	if err != nil {
		return found, err
	}
	out, err := src.run(append([]string{"vet", "-vettool=" + tool, "-json"}, src.packages...)...)
	here, _ := os.Getwd()
	for objects := json.NewDecoder(bytes.NewReader(out)); objects.More(); {
		var packages map[string]map[string][]struct{ Posn, Message string }
		if wrong := objects.Decode(&packages); wrong != nil {
			return found, cmp.Or(err, fmt.Errorf("read its report: %w", wrong))
		}
		for _, rules := range packages {
			for _, all := range rules {
				for _, f := range all {
					text := strings.TrimPrefix(f.Posn, here+string(filepath.Separator)) + ": " + f.Message
					found = append(found, checker.Problem{Kind: "eddyvet", Text: text})
				}
			}
		}
	}
	slices.SortFunc(found, func(a, b checker.Problem) int { return strings.Compare(a.Text, b.Text) })
	return slices.CompactFunc(found, func(a, b checker.Problem) bool { return a.Text == b.Text }), err
}
