//go:build js && wasm

// Command eddyplay is the simulator behind a page exported by `eddy play`. It is built with GOOS=js GOARCH=wasm, and
// handles the page's requests in the same way as the server.
package main

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"syscall/js"

	"eddy/cli/builtin"
	"eddy/internal/base/shellwords"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cluster/action"
	"eddy/internal/show/play"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// start is the run that the page opens: a play.Start as JSON in base64, set by the linker.
var start string

var services cmdline.Services = builtin.Services()

func simulation(arguments []string) (sim.Simulation, error) {
	o, nodeArgs, err := cmdline.ParseGiven(services.Workloads(), arguments)
	if err != nil {
		return sim.Simulation{}, err
	}
	if o.Bin != "" {
		err := errors.New("--bin: an exported page cannot run programs; use eddy play on your machine")
		return sim.Simulation{}, err
	}
	return services.Simulation("eddy", o, nodeArgs, report.Meta{})
}

// parseLine returns the run that the arguments of eddy sim in line describe.
func parseLine(line string) (play.Start, error) {
	words, err := shellwords.Split(line)
	if err != nil {
		return play.Start{}, err
	}
	if slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word, "--challenge") }) {
		return play.Start{}, errors.New("--challenge: an exported page has no challenges; use eddy play on your machine")
	}

	o, nodeArgs, err := cmdline.ParseGiven(services.Workloads(), words)
	if err != nil {
		return play.Start{}, err
	}
	return play.Start{Scene: cmdline.Scene(o, nodeArgs), Seed: o.Seed, Actions: action.Format(o.Actions)}, nil
}

func main() {
	bench := &play.Bench{
		Workloads: cmdline.PlayWorkloads(services),
		Make:      simulation,
		Parse:     parseLine,
		Lessons:   play.AllLessons(),
	}
	if text, err := base64.StdEncoding.DecodeString(start); err == nil && start != "" {
		_ = json.Unmarshal(text, &bench.Start) // It cannot fail, because eddy play --export has encoded the text.
	}

	js.Global().Set("eddyAnswer", js.FuncOf(func(_ js.Value, args []js.Value) any {
		return string(bench.Answer([]byte(args[0].String())))
	}))
	js.Global().Call("eddyReady")
	select {}
}
