//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/built"
	"eddy/internal/test/inputs"
)

// This file has the commands and engines through which the test in evidence_test.go runs each kind of evidence.

type engineSet int

const (
	builtinEngine engineSet = 1 << iota
	natsEngine
	maelstromEngine
	native
	wasm
	inSimulator // the nodes share the simulator's process

	processes   = builtinEngine | natsEngine | maelstromEngine
	everyEngine = processes | native | wasm | inSimulator
)

// command is a way to get a verdict on one engine.
type command struct {
	name   string
	engine engineSet
	check  func(*session)
	only   func(evidence) bool // nil if the command sees all that its engine does
}

func (c command) sees(e evidence) bool { return e.seenBy&c.engine != 0 && (c.only == nil || c.only(e)) }

var commands = []command{
	{"test-builtin", builtinEngine, (*session).checkTest, nil},
	{"test-nats", natsEngine, (*session).checkTest, nil},
	{"test-maelstrom", maelstromEngine, (*session).checkTest, nil},
	{"maelstrom", builtinEngine, (*session).checkMaelstromCommand, inMaelstromsFlags},
	{"sim-native", native, (*session).checkSim, nil},
	{"sim-wasm", wasm, (*session).checkSim, nil},
	{"sim-actors", inSimulator, (*session).checkSim, nil},
	{"sweep-native", native, (*session).checkSweep, nil},
	{"sweep-actors", inSimulator, (*session).checkSweep, nil},
	{"bench-builtin", builtinEngine, (*session).checkBench, failsTheVerdict},
	{"bench-native", native, (*session).checkBench, failsTheVerdict},
	{"bench-actors", inSimulator, (*session).checkBench, failsTheVerdict},
	{"glomers-builtin", builtinEngine, (*session).checkGlomers, inMaelstromsFlags},
	{"glomers-native", native, (*session).checkGlomers, byDefault},
	{"glomers-actors", inSimulator, (*session).checkGlomers, byDefault},
}

// isInGate reports whether the gate runs this combination. It runs each command with a panic, and each kind of evidence
// with the first of the commands below that sees it.
func (c command) isInGate(e evidence) bool {
	for _, name := range []string{"sim-actors", "test-builtin"} {
		if slices.ContainsFunc(commands, func(other command) bool { return other.name == name && other.sees(e) }) {
			return c.name == name || e.mistake == "panic"
		}
	}
	return true
}

// byDefault is for eddy glomers, which has no flags for the checks.
func byDefault(e evidence) bool { return e.flags == "" && e.mistake != "race" }

// failsTheVerdict is for eddy bench, to which a target is only a criterion for the ranks.
func failsTheVerdict(e evidence) bool { return !e.isMissedTarget() }

// inMaelstromsFlags is for the commands that cannot take Eddy's flags for the checks. They also skip the missed target,
// because each run would start 25 processes.
func inMaelstromsFlags(e evidence) bool { return e.flags == "" && !e.isMissedTarget() }

// sharedVariable is the mistake of the program in testdata/shared.
const sharedVariable = "shared-variable"

// session is a directory in which commands run a node with one mistake on one engine.
type session struct {
	evidence
	t        *testing.T
	programs string // the directory of the built programs
	engine   engineSet
	dir      string
	env      []string
}

func newSession(t *testing.T, programs string, e evidence, engine engineSet) *session {
	return &session{evidence: e, t: t, programs: programs, engine: engine, dir: t.TempDir()}
}

// run runs a command of Eddy with the words of a line and further arguments, and returns all its output.
func (s *session) run(line string, more ...string) (output string, status int) {
	s.t.Helper()
	program := "eddy"
	switch {
	case s.mistake == sharedVariable:
		program = "shared"
	case s.engine == inSimulator:
		program = "own"
	}

	cmd := exec.CommandContext(s.t.Context(), filepath.Join(s.programs, program), append(strings.Fields(line), more...)...)
	cmd.Dir = s.dir
	cmd.Env = slices.Concat(os.Environ(), s.env, []string{"MISTAKE=" + s.mistake})
	text, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		s.t.Fatal(err)
	}
	return string(text), cmd.ProcessState.ExitCode()
}

// node returns the arguments that choose the engine and the node.
func (s *session) node() []string {
	source := inputs.Declare("testdata/node")
	executable := filepath.Join(s.programs, "node")
	simulated := []string{"--bin", source}
	if s.mistake == "race" {
		executable = filepath.Join(s.programs, "node-race")
		simulated = append(simulated, "--race")
	}

	var args []string
	switch s.engine {
	case inSimulator:
		return nil
	case native:
		args = simulated
	case wasm:
		args = append(simulated, "--wasm")
	case builtinEngine:
		args = []string{"--engine", "builtin", "--bin", executable}
	case natsEngine:
		args = []string{"--engine", "nats", "--bin", executable}
	case maelstromEngine:
		args = []string{"--engine", "maelstrom", "--bin", executable}
	}
	return append(args, "--", "--mistake", s.mistake)
}

// line returns the command line of a subcommand, without the node.
func (s *session) line(subcommand, flags string) string {
	return strings.Join([]string{subcommand, s.test.workload, s.test.flags, s.flags, flags}, " ")
}

func (s *session) checkTest() {
	switch {
	case s.engine != maelstromEngine:
		s.expectReport(s.run(s.line("test", "--seed 1"), s.node()...))
	case *record:
		s.expectReport(s.run(s.line("test", ""), s.node()...))
		latest := filepath.Join(s.dir, "store", "latest")
		if output, err := exec.Command(inputs.Declare("testdata/record"), latest, s.archive()).CombinedOutput(); err != nil {
			s.t.Errorf("%v: %s", err, output)
		}
	default:
		s.env = []string{"MAELSTROM=" + inputs.Declare("testdata/replay")}
		s.expectReport(s.run(s.line("test", "--engine maelstrom --bin true --"), s.archive()))
	}
}

// archive returns the path of the stored run of the real Maelstrom.
func (s *session) archive() string {
	return filepath.Join(inputs.Declare("testdata"), "evidence-"+s.mistake+".tar.gz")
}

// checkMaelstromCommand checks eddy maelstrom, whose exit status is Maelstrom's.
func (s *session) checkMaelstromCommand() {
	output, _ := s.run("maelstrom test -w "+s.test.workload+" "+s.test.flags, s.node()[2:]...)
	s.expectHeadline(output)
	s.expectStored()
}

func (s *session) checkSim() { s.expectReport(s.run(s.line("sim", "--seed 1"), s.node()...)) }

func (s *session) checkSweep() {
	s.expectFailure(s.run(s.line("sim", "--seed 1 --seeds 2 --no-shrink"), s.node()...))
}

func (s *session) checkBench() { s.expectFailure(s.run(s.line("bench", "--seeds 1"), s.node()...)) }

func (s *session) checkGlomers() {
	s.expectFailure(s.run("glomers --seeds 0 --only "+s.test.challenge, s.node()...))
}

// buildPrograms builds eddy and the programs in testdata, and returns their directory.
func buildPrograms(t *testing.T) (dir string) {
	inputs.Module()
	dir = t.TempDir()
	root := inputs.Declare("../../..")
	build := func(in string, args ...string) {
		cmd := exec.Command("go", append([]string{"build"}, args...)...)
		cmd.Dir = in
		if slices.Contains(args, "-race") {
			cmd.Env = append(os.Environ(), "CGO_ENABLED=1")
		}
		if output, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, output)
		}
	}
	for _, source := range []string{filepath.Join(root, "cmd", "eddy"), "testdata/node", "testdata/own"} {
		if err := os.Rename(built.Program(t, source), filepath.Join(dir, filepath.Base(source))); err != nil {
			t.Fatal(err)
		}
	}
	build(".", "-o", filepath.Join(dir, "node-race"), "-race", "./testdata/node")

	source, err := os.ReadFile(inputs.Declare("testdata/shared/main.go"))
	if err != nil {
		t.Fatal(err)
	}
	module := t.TempDir()
	for name, text := range map[string]string{
		"main.go": string(source),
		"go.mod":  "module example.org/shared\n\ngo 1.27\n",
		"go.work": fmt.Sprintf("go 1.27.0\n\nuse .\nuse %q\n", root),
	} {
		if err := os.WriteFile(filepath.Join(module, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	build(module, "-o", filepath.Join(dir, "shared"), ".")
	return dir
}
