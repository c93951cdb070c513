package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
)

// separator is printed after the output of each command.
const separator = "\x01\n"

// notFound is bash's exit status for a command that does not exist.
const notFound = 127

// shell runs commands with bash. In each, $? holds the status of the previous command. A command may fail, since pages
// show failures too, but it must exist, so eddy must have been built in the current directory.
func shell(commands []string, both bool) ([]string, error) {
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}

	run := exec.Command("bash", "-c", shellScript(commands))
	run.Env = append(os.Environ(), "NO_COLOR=1", "PATH="+here+string(os.PathListSeparator)+os.Getenv("PATH"))
	var out strings.Builder
	run.Stdout = &out
	if both {
		run.Stderr = &out
	} else {
		run.Stderr = os.Stderr
	}

	fmt.Fprintln(os.Stderr, "refresh: running", strings.Join(commands, "; "))
	var exit *exec.ExitError
	switch err := run.Run(); {
	case errors.As(err, &exit) && exit.ExitCode() == notFound:
		return nil, fmt.Errorf("one of the commands is not there: %s", last(out.String()))
	case err != nil && exit == nil:
		return nil, err
	}
	return splitOutput(out.String(), commands)
}

// shellScript returns a script that runs the commands and prints a separator after each. It exits at a command that
// does not exist.
func shellScript(commands []string) string {
	var script strings.Builder
	script.WriteString("status=0\n")
	for _, command := range commands {
		fmt.Fprintf(&script, "(exit $status)\n%s\nstatus=$?\n[ $status -ne %d ] || exit %[2]d\nprintf '\\001\\n'\n",
			command, notFound)
	}
	return script.String()
}

// splitOutput splits the output of a script into the outputs of its commands, and removes their progress lines.
func splitOutput(output string, commands []string) ([]string, error) {
	printed := strings.Split(output, separator)
	if len(printed) != len(commands)+1 {
		return nil, fmt.Errorf("the shell ended early: %d of %d commands were run", len(printed)-1, len(commands))
	}

	printed = printed[:len(commands)]
	for i := range printed {
		printed[i] = progress.ReplaceAllString(printed[i], "")
	}
	return printed, nil
}

// progress matches the lines that a terminal shows only briefly: the progress of `eddy test`, of a sweep, and of a
// search through orders, and the notices that explain a wait.
var progress = regexp.MustCompile(`(?m)^( *[0-9]+\.[0-9]s  .* operations: |\[[#.]+\] |[0-9]+ runs with at most |` +
	`The verdict is .* Searching for the cause|This simulation is slower ).*\n`)

// last returns the last line of text that is not blank.
func last(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndexByte(text, '\n')+1:]
}
