package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/actor/node"
	"eddy/cli/testdata/ownnode/services"
	"eddy/internal/test/built"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// Two nodes work at the same instants in the simulator. Each has one client, so its requests do not overlap.
const loggingFlags = "echo --node-count 2 --rate 20 --time-limit 1 --seed 1 --quiet "

// loggingEvent matches a line of the logging nodes, or the type of one of their messages.
var loggingEvent = regexp.MustCompile(`step: (\w+)|std(?:in|out) +\S+ (echo|write|read)(_ok)? `)

// loggingOrder is what those nodes do for each request.
const loggingOrder = "echo put write write_ok get read read_ok reply echo_ok "

// expectLoggingOrder checks that the listing of each node has the lines between the right messages.
func expectLoggingOrder(t *testing.T, dir string) {
	t.Helper()
	for _, id := range []string{"n0", "n1"} {
		listing := eddytest.Output(t, "trace --list 0 --node "+id, dir)
		order := ""
		for _, found := range loggingEvent.FindAllStringSubmatch(listing, -1) {
			order += found[1] + found[2] + found[3] + " "
		}

		requests := strings.Count(order, "echo ")
		if requests == 0 || order != strings.Repeat(loggingOrder, requests) {
			t.Errorf("%s: got %q, want repetitions of %q\n%s", id, order, loggingOrder, listing)
		}

		warnings := eddytest.Output(t, "trace --list 0 --level warn --grep step --node "+id, dir)
		if got := strings.Count(warnings, "step: "); got != 2*requests || strings.Contains(warnings, "put") {
			t.Errorf("%s: %d warnings for %d requests\n%s", id, got, requests, warnings)
		}
	}
}

func TestLogLinesAreListedInTheSameOrderOnEveryEngine(t *testing.T) {
	t.Parallel()
	const own, library = "./testdata/ownnode", "./testdata/librarynode"
	for _, c := range []struct {
		name string
		run  func(t *testing.T) (dir string)
	}{
		{"simulator", inSimulator(node.TraceOff)},
		{"simulator, messages", inSimulator(node.TraceMessages)},
		{"simulator, traced", inSimulator(node.TraceFull)},

		{"bin", asProgram(own, "--pauses never -- logging")},
		{"bin, messages", asProgram(own, "--trace messages -- logging")},
		{"bin, traced", asProgram(own, "--trace full -- logging")},
		{"bin, own loggers", asProgram(own, "-- stderr")},
		{"bin, own loggers, traced", asProgram(own, "--trace full -- stderr")},
		{"bin, own loggers, traced without pauses", asProgram(own, "--trace full --pauses never -- stderr")},
		{"bin, library", asProgram(library, "--jitter 50us")},
		{"bin, quiet library", asProgram(library, "--pauses never -- quiet")},

		{"wasm", asProgram(own, "--wasm --pauses never -- logging")},
		{"wasm, traced", asProgram(own, "--wasm --trace full -- logging")},
		{"wasm, own loggers, traced", asProgram(own, "--wasm --trace full -- stderr")},
		{"wasm, library", asProgram(library, "--wasm")},

		{"processes, traced", onProcesses(own, "--trace full -- logging", true)},
		{"processes, traced, without times", onProcesses(own, "--trace full -- logging", false)},
		{"processes, library", onProcesses(library, "", true)},
		{"processes, library, without times", onProcesses(library, "", false)},
	} {
		t.Run(c.name, func(t *testing.T) {
			engine, variant, _ := strings.Cut(c.name, ", ")
			buildsProgram := engine == "bin" || engine == "wasm" || engine == "processes"
			testscale.WideUnless(t, !buildsProgram || variant == "traced")
			expectLoggingOrder(t, c.run(t))
		})
	}
}

func inSimulator(mode node.TraceMode) func(*testing.T) string {
	return func(t *testing.T) string {
		o := eddytest.ShortOptions("echo", 2)
		o.LatencyMs = 0
		o.Rate = 1e4 // The clients' requests then share an instant.
		o.TimeLimit /= 1000

		s := eddytest.Simulation(t, o, "")
		s.Actors.Trace = node.TraceOptions{Mode: mode}
		s.Actors.Service = services.Named["logging"]
		return s.Record(t.TempDir(), nil).Meta.Dir
	}
}

func asProgram(program, flags string) func(*testing.T) string {
	return func(t *testing.T) string {
		testscale.CheckOnly(t) // It builds a program for the simulator.
		store := t.TempDir()
		eddytest.Output(t, "sim "+loggingFlags, append([]string{"--bin", program, "--store", store}, strings.Fields(flags)...)...)
		return filepath.Join(store, "latest")
	}
}

// onProcesses can remove the times that the test bench has noted, which a run under Maelstrom does not have.
func onProcesses(program, flags string, keepsTimes bool) func(*testing.T) string {
	return func(t *testing.T) string {
		testscale.CheckOnly(t) // It links another program.
		store, bin := t.TempDir(), built.Program(t, program)
		args := append([]string{"--engine", "builtin", "--bin", bin, "--store", store}, strings.Fields(flags)...)
		eddytest.Output(t, "test "+loggingFlags, args...)

		dir := filepath.Join(store, "latest")
		if !keepsTimes {
			if err := os.RemoveAll(filepath.Join(dir, "log-times")); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
}
