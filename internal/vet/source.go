// Package vet builds and runs the command eddyvet, which is a module of its own, on the source of a user's program.
//
// [Start] checks the running program, whose simulated nodes share one process and therefore get the right verdict only
// if they keep the rules for actors. It analyses only the program's own packages, so it does not see what a downloaded
// module does, and it skips test files.
//
// A run has no verdict if its nodes share a variable; see [SharedVariable]. Parallel runs that share a map would also
// end the process, so sweeps and package simtest wait for the check before their first run.
package vet

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/base/modpath"
)

// Source is the source of a program that imports package actor.
type Source struct {
	Dir   string
	Env   []string // for the go command
	Flags []string // the build flags

	command string // the go command; empty for the one on the PATH
	hurried bool   // downloads have a timeout

	// [Source.List] sets these fields.
	Packages []string // the program's own, without Eddy's and without downloaded ones
	Files    []string // the Go files of those packages
	Eddy     string   // the directory of Eddy's module, as the program's module or workspace resolves it
	inEddy   bool     // the program is part of that module
}

// List finds the packages of the program that the arguments of go list select.
func (src *Source) List(args ...string) error {
	list := []string{"list", "-deps", "-buildvcs=false", "-json=ImportPath,Dir,GoFiles,DepOnly,Module"}
	out, err := src.Go(slices.Concat(list, src.Flags, args)...)
	if err != nil {
		return err
	}
	root, err := filepath.Abs(src.Dir)
	if err != nil {
		return err
	}

	hasActors := false
	for objects := json.NewDecoder(bytes.NewReader(out)); objects.More(); {
		var p listedPackage
		if err := objects.Decode(&p); err != nil {
			return fmt.Errorf("read the output of go list: %w", err)
		}

		if p.ImportPath == modpath.Actor {
			hasActors = true
			src.Eddy = p.Module.Dir
		} else if p.isOwn(root) {
			src.inEddy = src.inEddy || p.Module.Path == modpath.Module
			src.Packages = append(src.Packages, p.ImportPath)
			for _, name := range p.GoFiles {
				src.Files = append(src.Files, filepath.Join(p.Dir, name))
			}
		}
	}

	if !hasActors {
		return ErrNoActors
	}
	return nil
}

// listedPackage is a package as go list describes it.
type listedPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	DepOnly         bool
	Module          listedModule // zero for the standard library
}

type listedModule struct {
	Path, Version, Dir string
	Replace            *listedModule
}

// isOwn reports whether a package belongs to the program in the directory root.
func (p *listedPackage) isOwn(root string) bool {
	isForTest := strings.HasSuffix(p.ImportPath, ".test") || strings.HasSuffix(p.ImportPath, ".test]")
	switch {
	case p.Module.Path == "" || isForTest || len(p.GoFiles) == 0:
		return false
	case !p.DepOnly:
		return true
	case p.Module.Path == modpath.Module: // An example may have packages of its own.
		isBelowRoot := strings.HasPrefix(p.Dir, root+string(filepath.Separator))
		return p.Module.Version == "" && len(root) > len(p.Module.Dir) && isBelowRoot
	}
	return cmp.Or(p.Module.Replace, &p.Module).Version == ""
}

// Go runs the go command in the program's directory. If that fails, the error has its standard error.
func (src *Source) Go(args ...string) ([]byte, error) {
	return src.run(exec.Command(cmp.Or(src.command, "go"), args...))
}

func (src *Source) run(command *exec.Cmd) ([]byte, error) {
	command.Dir = src.Dir
	command.Env = append(command.Environ(), src.Env...)
	out, err := command.Output()
	if exit, failed := errors.AsType[*exec.ExitError](err); failed {
		err = errors.New(cmp.Or(string(bytes.TrimSpace(exit.Stderr)), exit.Error()))
	}
	return out, err
}
