package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// engines maps the name of a column to the command that runs it.
var engines = map[string]string{
	"exact":     "sim --recovery 2s --jitter 0",
	"simulated": "sim --recovery 2s",
	"wasm":      "sim --recovery 2s --wasm",
	"processes": "test --recovery 2s --engine builtin",
	"maelstrom": "test --engine maelstrom",
}

var (
	eddy    = flag.String("eddy", "./eddy", "the `path` of the command")
	columns = flag.String("engines", "exact,simulated,wasm,processes",
		"the `names` of the columns; maelstrom is one too")
	only = flag.String("only", "", "run the nodes whose names match this `regexp`")
	runs = flag.Int("runs", 3, "runs for each cell; Maelstrom always gets one")
)

func main() {
	flag.Parse()
	if err := compare(); err != nil {
		fmt.Fprintln(os.Stderr, "fidelity:", err)
		os.Exit(1)
	}
}

func compare() error {
	names := strings.Split(*columns, ",")
	if i := slices.IndexFunc(names, func(name string) bool { return engines[name] == "" }); i >= 0 {
		return fmt.Errorf("-engines %s: expected exact, simulated, wasm, processes or maelstrom", names[i])
	}

	wanted, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	chosen := slices.DeleteFunc(slices.Clone(nodes), func(n node) bool { return !wanted.MatchString(n.name) })
	if len(chosen) == 0 || *runs < 1 {
		return fmt.Errorf("nothing to run: -only matches %d nodes, and -runs is %d", len(chosen), *runs)
	}

	dir, err := os.MkdirTemp("", "fidelity")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()

	fmt.Printf("| node | %s |\n|%s\n", strings.Join(names, " | "), strings.Repeat(" --- |", 1+len(names)))
	for _, n := range chosen {
		if n.bin == starter {
			if err := buildStarter(ctx, filepath.Join(dir, starter)); err != nil {
				return err
			}
		}

		row := []string{n.name}
		for _, engine := range names {
			all, err := measure(ctx, dir, n, engine)
			if err != nil {
				return err
			}
			row = append(row, cell(all))
		}
		fmt.Printf("| %s |\n", strings.Join(row, " | "))
	}
	return nil
}

// buildStarter creates a project in dir, and builds its program there.
func buildStarter(ctx context.Context, dir string) error {
	for _, args := range [][]string{
		{*eddy, "new", dir, "--workload", "broadcast", "--eddy", "."},
		{"go", "build", "-C", dir, "-o", "node"},
	} {
		if out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w\n%s", strings.Join(args, " "), err, out)
		}
	}
	return nil
}

// measure runs a node on an engine, with its files in dir. Eddy's own services never run as WebAssembly.
func measure(ctx context.Context, dir string, n node, engine string) (all []result, err error) {
	if n.bin == "" && engine == "wasm" {
		return nil, nil
	}
	count := *runs
	if engine == "maelstrom" {
		count = 1
	}

	program, args := commandLine(dir, n, engine)
	for i := range count {
		seeded := slices.Concat(args, []string{"--seed", strconv.Itoa(i + 1), "--"}, strings.Fields(n.args))
		cmd := exec.CommandContext(ctx, program, seeded...)
		cmd.Cancel = nil // The command gets the interrupt too, and must stop its nodes.
		var report strings.Builder
		cmd.Stderr = &report

		out, exit := cmd.Output() // An invalid run exits with status 1, but has results.
		r, err := parse(out)
		if err != nil {
			return nil, fmt.Errorf("%s gave no results (%v): %w\n%s", cmd, exit, err, &report)
		}
		all = append(all, r)
	}
	return all, ctx.Err()
}

// commandLine returns the program that runs a node on an engine, and its arguments up to the seed.
func commandLine(dir string, n node, engine string) (program string, args []string) {
	program = *eddy
	bin := n.bin
	switch {
	case bin == starter && engine == "wasm":
		bin = filepath.Join(dir, starter)
	case bin == starter:
		program = filepath.Join(dir, starter, "node")
		bin = ""
	}

	args = strings.Fields(engines[engine] + " --time-limit 8 " + n.flags)
	args = append(args, "--store", filepath.Join(dir, "store"), "--json", "-", "--quiet")
	if bin != "" {
		args = append(args, "--bin", bin)
	}

	switch { // Like eddy glomers, the comparison has neither stalls nor pauses.
	case args[0] == "sim" && bin == "":
		args = append(args, "--stalls", "off")
	case args[0] == "sim":
		args = append(args, "--pauses", "never")
	}
	return program, args
}
