package glomers

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"eddy/internal/base/prose"
	"eddy/internal/base/setting"
	"eddy/internal/base/shellwords"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cli/rundir"
	"eddy/internal/cli/vet"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/realtime"
	"eddy/internal/show/challenges"
	"eddy/testbench"
	"eddy/workload/checker"
)

// assignBins parses the values of --bin and assigns each program to its challenge or workload.
func (c *glomersCommand) assignBins() error {
	c.programs = make(map[string][]string)
	for _, given := range c.bins {
		name, words, err := c.parseBin(given)
		switch {
		case err != nil:
			return err
		case c.programs[name] != nil && name == "":
			return fmt.Errorf("--bin %s: there already is a program for all challenges; "+
				"name this one's challenge or workload, as in --bin 3d=./efficient", given)
		case c.programs[name] != nil:
			return fmt.Errorf("--bin %s: %s already has a program", given, name)
		case name == "":
			words = append(words, c.args...)
		}
		c.programs[name] = words
	}

	if len(c.args) > 0 && c.programs[""] == nil {
		return errors.New("arguments after -- apply only to a program that serves all workloads: " +
			"put a single workload's arguments into --bin, as in --bin kafka='python3 k.py'")
	}
	return nil
}

// parseBin splits a value of --bin into the name of a challenge or workload and a command line. The name is empty if
// the program serves all of them.
func (c *glomersCommand) parseBin(given string) (name string, words []string, err error) {
	workloads := c.program.Workloads.Names()
	numbers := c.program.ChallengeNumbers()
	name, line, hasName := strings.Cut(given, "=")
	isKnown := slices.Contains(workloads, name) || slices.Contains(numbers, name)
	isPartOfCommand := !isKnown && strings.ContainsAny(name, "/. ")
	if !hasName || isPartOfCommand {
		name = ""
		line = given
	}

	words, err = splitCommand(line)
	_, needsShell := errors.AsType[*shellwords.OperatorError](err)
	switch {
	case needsShell:
		return "", nil, fmt.Errorf("--bin %s: %w: put the command into a script, and pass that to --bin; "+
			"if the operator is part of an argument, put the argument in quotes", cmdline.Shell([]string{given}), err)
	case err != nil:
		return "", nil, fmt.Errorf("--bin %s: not a valid shell command: %w", given, err)
	case len(words) == 0:
		return "", nil, fmt.Errorf("--bin %q: expected the path of a program that runs a node", given)
	case name == "" || isKnown:
		return name, words, nil
	case unicode.IsDigit(rune(name[0])):
		return "", nil, fmt.Errorf("--bin %s: there is no challenge %q; choose one of %s, or name a workload",
			given, name, strings.Join(numbers, ", "))
	}
	return "", nil, fmt.Errorf("--bin %s: there is no workload %q%s", given, name, prose.Suggest(name, workloads))
}

// splitCommand splits a command line into words, as a shell does.
func splitCommand(line string) ([]string, error) {
	if path := expandHome(line); rundir.Exists(path) { // A path needs no quotes, whatever it contains.
		return []string{path}, nil
	}

	words, err := shellwords.Split(line)
	for i, word := range words {
		words[i] = expandHome(word)
	}
	return words, err
}

// expandHome replaces a leading ~/ with the home directory. A shell does not do that in a word such as 3d=~/node.
func expandHome(word string) string {
	home, err := os.UserHomeDir()
	if rest, found := strings.CutPrefix(word, "~/"); found && err == nil {
		return home + "/" + rest
	}
	return word
}

// programOf returns the command line that starts a node for the challenge, or nil if eddy's own nodes are used.
func (c *glomersCommand) programOf(of program.Challenge) []string {
	for _, name := range []string{of.Number, of.Workload, ""} {
		if words := c.programs[name]; words != nil {
			return words
		}
	}
	return nil
}

// sharesProcess reports whether an attempt simulates a user's own nodes in this process.
func (c *glomersCommand) sharesProcess(a attempt) bool {
	return c.simulated() && vet.SharesProcess(c.program, &a.options)
}

// failsInProcess reports whether a user's nodes in this process were invalid in a challenge, or with a further seed.
func (c *glomersCommand) failsInProcess(attempts []attempt, rows []challenges.Row) bool {
	for i, row := range rows {
		isInvalid := row.Verdict == checker.Invalid && row.Status != testbench.ExitCouldNot
		hasFailed := isInvalid || row.FindingCommand != ""
		if c.sharesProcess(attempts[i]) && hasFailed {
			return true
		}
	}
	return false
}

// withBins returns the arguments that repeat this command with the package in dir as the program of each challenge.
func withBins(attempts []attempt, dir string) []string {
	args := slices.Clone(os.Args[1:])
	for _, a := range attempts {
		name := a.Workload
		if len(a.nodeArgs) > 0 {
			name = a.Number
		}

		bin := name + "=" + cmdline.Shell(append([]string{dir}, vet.ServeArgs(a.Workload, a.nodeArgs)...))
		if !slices.Contains(args, bin) {
			args = append(args, "--bin", bin)
		}
	}
	return args
}

// chosen returns the challenges to run: all that have a program, restricted to the list in --only if that flag is set.
func (c *glomersCommand) chosen() (chosen []program.Challenge, err error) {
	numbers := c.program.ChallengeNumbers()
	if len(numbers) == 0 {
		return nil, fmt.Errorf("no challenges: none of the workloads %s defines any; "+
			"see Challenges in go doc eddy/workload.Workload", strings.Join(c.program.Workloads.Names(), ", "))
	}
	for i, number := range c.only {
		c.only[i] = strings.TrimSpace(number)
		if !slices.Contains(numbers, c.only[i]) {
			return nil, fmt.Errorf("--only %s: no such challenge; choose from %s", number, strings.Join(numbers, ", "))
		}
	}

	var skipped []string
	for _, of := range c.program.Challenges {
		wanted := len(c.only) == 0 || slices.Contains(c.only, of.Number)
		runs := len(c.programs) == 0 || c.programOf(of) != nil
		if wanted && runs {
			chosen = append(chosen, of)
		} else if wanted && len(c.only) > 0 {
			skipped = append(skipped, of.Number)
		}
	}

	switch {
	case len(chosen) > 0 && len(skipped) > 0:
		command.Warn([]string{"--only names " + strings.Join(skipped, ", ") +
			", which will not run: --bin specifies no program for that."})
		return chosen, nil
	case len(chosen) > 0:
		return chosen, nil
	case len(c.only) > 0:
		return nil, fmt.Errorf("--only %s: --bin specifies no program for this challenge", strings.Join(c.only, ","))
	}
	return nil, errors.New("no challenge uses the workload given in --bin")
}

// checkProgram returns an error if bin is missing, or is of a kind that the engine cannot run. It builds no Go package:
// one that does not compile fails only its own challenges.
func (c *glomersCommand) checkProgram(bin string) error {
	paths := []string{bin}
	if c.simulated() {
		paths = programs.Paths(bin)
	}

	for _, path := range paths {
		if canSimulate(path) {
			continue
		}

		_, err := realtime.FindProgram(path)
		switch {
		case !c.simulated() && err != nil:
			return setting.Flags(err)
		case !c.simulated():
		case err == nil || isScript(path):
			return fmt.Errorf("--bin %s: the simulator runs only the directories of Go packages and WASI modules; "+
				"to run this program as a process, add --engine builtin", path)
		default:
			if _, err := c.program.Loader.Load(path, programs.Build{}); err != nil {
				return fmt.Errorf("--bin %w", err)
			}
		}
	}
	return nil
}

// canSimulate reports whether path is a WASI module or the directory of a Go package.
func canSimulate(path string) bool {
	entries, _ := os.ReadDir(path)
	isGoFile := func(e os.DirEntry) bool { return filepath.Ext(e.Name()) == ".go" }
	return programs.IsWASM(path) || slices.ContainsFunc(entries, isGoFile)
}

// build builds each of the user's programs once, so that the notes of a build do not interrupt the table.
func (c *glomersCommand) build(attempts []attempt) {
	errs := map[string]error{"": nil}
	for i, a := range attempts {
		bin := a.options.Bin
		_, isBuilt := errs[bin]
		switch {
		case isBuilt:
		case c.simulated():
			_, errs[bin] = c.program.NewSimulation(a.options, a.nodeArgs, a.meta)
		case !programs.IsWASM(bin):
			_, errs[bin] = realtime.FindProgram(bin)
		}

		attempts[i].buildErr = errs[bin]
		if errs[bin] != nil && !rundir.Exists(os.TempDir()) { // Go's own message does not name the variable.
			attempts[i].buildErr = fmt.Errorf("%w\nA build needs a temporary directory, "+
				"so set TMPDIR to one that exists", errs[bin])
		}
	}
}

// isScript reports whether path is a file in a language that the simulator cannot build.
func isScript(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir() && !slices.Contains([]string{".go", ".wasm"}, filepath.Ext(path))
}
