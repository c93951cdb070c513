package vet

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/base/modpath"
	"eddy/internal/test/testscale"
	"eddy/internal/vet"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

const (
	mainFile = `package main

import "example.org/node/internal/handlers"

func main() { _ = handlers.Sleeper{} }
`
	handlersFile = `package handlers

import (
	"time"

	"eddy/actor"
)

type Sleeper struct{}

func (Sleeper) Receive(_ *actor.Context[int], _ int) { time.Sleep(time.Second) }
`
)

// replacingModule is the go.mod of a [project] that gets Eddy from this clone.
var replacingModule = "module example.org/node\ngo 1.27.0\n" +
	"require " + modpath.Module + " v0.0.0\nreplace " + modpath.Module + " => EDDY\n"

// project writes a module with the given files, in which EDDY stands for the directory of this clone.
func project(t *testing.T, files map[string]string) string {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "my node")
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "EDDY", `"`+filepath.ToSlash(root)+`"`)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func strictly(bin string) sim.Simulation {
	return sim.Simulation{Options: testbench.Options{Bin: bin, StrictActors: true}}
}

func TestMistakesInAllPackagesOfAProgramAreFound(t *testing.T) {
	testscale.CheckOnly(t) // It builds eddyvet.
	workspace := project(t, map[string]string{
		"go.mod": replacingModule, "go.work": "go 1.27.0\nuse (\n.\nEDDY\n)\n", "cmd/node/main.go": mainFile, "internal/handlers/handlers.go": handlersFile,
	})
	replaced := project(t, map[string]string{"go.mod": replacingModule, "main.go": mainFile, "internal/handlers/handlers.go": handlersFile})
	if _, err := (&vet.Source{Dir: replaced}).Go("mod", "tidy"); err != nil {
		t.Fatal(err)
	}
	for _, bin := range []string{workspace, filepath.Join(workspace, "cmd", "node"), replaced, replaced + "," + replaced} {
		found, warnings := Check(strictly(bin))
		if len(found) != 1 || warnings != nil {
			t.Fatalf("%s: found %v, with the warnings %q", bin, found, warnings)
		}
		if p := found[0]; !p.BreaksActorRule() || !strings.Contains(p.Text, "handlers.go:11:") || !strings.Contains(p.Text, "time.Sleep blocks") {
			t.Errorf("%s: found %v", bin, p)
		}
	}
}

const sharingFile = `package main

import (
	"fmt"
	"time"

	"eddy/actor/node"
	"github.com/rs/xid"
)

var id string

func serve(*node.Node) error {
	id = xid.New()
	fmt.Println()
	go func() { time.Sleep(time.Second) }()
	return nil
}

func main() { _ = node.Run(serve, node.Options{}) }
`

func TestFindingsAboutASharedProcessDoNotFailAProgram(t *testing.T) {
	testscale.CheckOnly(t) // It builds eddyvet.
	dir := project(t, map[string]string{
		"go.mod": "module example.org/node\ngo 1.27.0\n", "go.work": "go 1.27.0\nuse (\n.\n./xid\nEDDY\n)\n", "main.go": sharingFile,
		"xid/go.mod": "module github.com/rs/xid\ngo 1.27.0\n", "xid/xid.go": "package xid\nfunc New() (id string) { return }\n",
	})
	if found, warnings := Check(strictly(dir)); found != nil || warnings != nil {
		t.Errorf("found %v, with the warnings %q", found, warnings)
	}
}

func TestAProgramThatCannotBeCheckedGetsAWarning(t *testing.T) {
	plain := project(t, map[string]string{"go.mod": "module node\ngo 1.27.0\n", "main.go": "package main\nfunc main() {}\n"})
	for bin, want := range map[string]string{plain: "not built on Eddy's package actor", filepath.Join(plain, "main.go"): "it needs the source"} {
		if found, warnings := Check(strictly(bin)); found != nil || len(warnings) != 1 || !strings.Contains(warnings[0], want) {
			t.Errorf("%s: found %v, with the warnings %q", bin, found, warnings)
		}
	}
}

func TestWithoutANetworkTheReportSaysThatTheSourceWasNotChecked(t *testing.T) {
	testscale.CheckOnly(t) // It runs the go command.
	eddy := project(t, map[string]string{
		"go.mod":             "module " + modpath.Module + "\ngo 1.27.0\n",
		"actor/actor.go":     "package actor\n",
		"node/main.go":       "package main\nimport _ \"" + modpath.Actor + "\"\nfunc main() {}\n",
		"cmd/eddyvet/go.mod": "module eddyvet\ngo 1.27.0\nrequire example.org/missing v1.0.0\n",
		"cmd/eddyvet/own.go": "package main\nimport _ \"example.org/missing\"\nfunc main() {}\n",
		"plain/main.go":      "package main\nfunc main() {}\n",
	})
	t.Setenv("GOPROXY", "off")

	for name, want := range map[string]int{"node": 1, "plain": 0} {
		var out testbench.Outcome
		NewPrograms(&testbench.Options{Bin: filepath.Join(eddy, name)}, true).Note(&out)
		if got := strings.Count(strings.Join(out.Meta.Warnings, "\n"), "The source was not checked"); got != want {
			t.Errorf("%s: got the warnings %q, want %d about the source", name, out.Meta.Warnings, want)
		}
	}
}
