package main

import (
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
)

const omission = "…"

// cut returns the lines of a command's output that a filter prints, with an omission mark wherever it leaves out text.
func cut(output, filter string) (string, error) {
	run := exec.Command("bash", "-c", filter)
	run.Stdin = strings.NewReader(output)
	kept, err := run.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return "", err
	}

	switch {
	case strings.TrimSpace(output) == "":
		return "", nil
	case len(strings.TrimSpace(string(kept))) == 0:
		return "", fmt.Errorf("the filter %q leaves nothing of %q", filter, output)
	}
	return markOmissions(output, string(kept), filter)
}

// markOmissions returns the lines that a filter has kept of an output, with an omission mark in place of the others.
func markOmissions(output, kept, filter string) (string, error) {
	var shown []string
	rest := strings.Split(strings.TrimRight(output, "\n"), "\n")
	for line := range strings.Lines(kept) {
		line = strings.TrimRight(line, "\n")
		skipped := slices.Index(rest, line)
		if skipped < 0 {
			return "", fmt.Errorf("the filter %q prints %q, which is no line of the output", filter, line)
		}

		shown = append(omit(shown, rest[:skipped]), line)
		rest = rest[skipped+1:]
	}
	return strings.Join(omit(shown, rest), "\n"), nil
}

// omit appends an omission mark to shown, unless the omitted lines are blank.
func omit(shown, omitted []string) []string {
	if strings.TrimSpace(strings.Join(omitted, "")) == "" {
		return shown
	}
	return append(shown, omission)
}
