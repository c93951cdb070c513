// Command refresh runs the commands in Markdown files and writes their real output below them:
//
//	go build ./cmd/eddy && go run ./docs/refresh README.md docs/*.md
//
// It changes only two kinds of places:
//
//   - In a fenced block with the language console, each line that begins with "$ " is a command. Its output replaces
//     everything up to the next command. A filter can shorten long output: the page then shows the lines that the
//     filter prints, and "…" in place of the others. Filters are written as HTML comments above the block, so that
//     readers do not see them, in the same order as the commands: <!-- show: grep VALID -->
//   - Between <!-- $ command --> and <!-- end -->, the command's standard output replaces all lines. This is for
//     tables.
//
// Commands run sequentially under bash, in the current directory and with eddy on the path. The commands of one block
// share a shell. The flags --only and --skip take regular expressions that select places by their commands. Blocks in
// other languages, such as sh, are never run.
//
// With --check, the command writes nothing, and reports the first line that differs from the real output as an error.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "refresh:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	flags := flag.NewFlagSet("refresh", flag.ContinueOnError)
	only := flags.String("only", "", "refresh the places whose commands match this regular expression")
	skip := flags.String("skip", "", "leave the places whose commands match this regular expression")
	check := flags.Bool("check", false, "write nothing: a page that does not show what its commands print is an error")
	if err := flags.Parse(args); err != nil {
		return err
	}

	chosen, err := choice(*only, *skip)
	if err != nil {
		return err
	}
	if flags.NArg() == 0 {
		return fmt.Errorf("which files? name at least one")
	}

	for _, name := range flags.Args() {
		if err := refreshFile(name, chosen, *check); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// choice returns a function that reports whether a place with the given commands is to be refreshed.
func choice(only, skip string) (func(commands string) bool, error) {
	wanted, err := regexp.Compile(only)
	if err != nil {
		return nil, fmt.Errorf("--only: %w", err)
	}
	skipped, err := regexp.Compile(skip)
	if err != nil {
		return nil, fmt.Errorf("--skip: %w", err)
	}

	return func(commands string) bool {
		return wanted.MatchString(commands) && (skip == "" || !skipped.MatchString(commands))
	}, nil
}

func refreshFile(name string, chosen func(string) bool, check bool) error {
	old, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	fresh, err := refresh(string(old), chosen, shell)
	if err != nil || bytes.Equal(old, []byte(fresh)) {
		return err
	}

	if check {
		return differing(string(old), fresh)
	}
	return os.WriteFile(name, []byte(fresh), 0o644)
}

// differing returns an error that quotes the first line in which two texts differ.
func differing(old, fresh string) error {
	oldLines := strings.Split(old, "\n")
	freshLines := strings.Split(fresh, "\n")
	i := 0
	for i < len(oldLines) && i < len(freshLines) && oldLines[i] == freshLines[i] {
		i++
	}

	quote := func(lines []string) string {
		if i < len(lines) {
			return strconv.Quote(lines[i])
		}
		return "the end of the page"
	}
	return fmt.Errorf("line %d is %s, and its command prints %s", i+1, quote(oldLines), quote(freshLines))
}
