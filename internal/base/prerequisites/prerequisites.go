// Package prerequisites lists the programs that Maelstrom runs, and explains how to install one that is missing. It
// also explains what a node's program needs to start. It owns no state, and imports no other part of the test bench.
package prerequisites

import (
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"runtime"
	"strings"
	"syscall"

	"eddy/internal/base/lazy"
	"eddy/internal/base/setting"
	"eddy/internal/base/textfile"
)

// A tool is a program that Maelstrom runs.
type tool struct {
	command string
	name    string // name under which users know it
	debian  string // name of the package in Debian and Ubuntu
	brew    string // arguments of brew install on macOS
	purpose string // what Maelstrom cannot do without the tool; empty if it cannot run at all
}

var tools = []tool{
	{"java", "Java 11 or later", "default-jre", "--cask temurin", ""},
	{"git", "Git", "git", "git", ""},
	{"gnuplot", "gnuplot", "gnuplot", "gnuplot", "draw its plots or check kafka"},
	{"dot", "Graphviz", "graphviz", "graphviz", "report the anomalies of transactions"},
}

func (t tool) remedy() string { return t.remedyOn(runtime.GOOS) }

func (t tool) remedyOn(system string) string {
	switch system {
	case "linux":
		return fmt.Sprintf("Install %s, for example with apt install %s.", t.name, t.debian)
	case "darwin":
		return fmt.Sprintf("Install %s, for example with brew install %s.", t.name, t.brew)
	}
	return fmt.Sprintf("Install %s, and add it to the PATH.", t.name)
}

// startsJava matches the line with which the script in Maelstrom's release starts the java on the PATH.
var startsJava = lazy.Regexp(`(?m)^\s*(exec\s+)?java\s`)

// Check looks on the PATH for the programs that the given Maelstrom executable needs. It returns an error if Maelstrom
// cannot run, and a warning for each missing program that it can run without. It checks only a script like the one in
// Maelstrom's release, because other wrappers, such as the Nix package, bring their own programs.
func Check(program string) (warnings []string, err error) {
	script, _ := textfile.ReadFile(program, textfile.ReportBytesMax) // If it is unreadable, starting it reports that.
	if !startsJava().Match(script) || strings.Contains(string(script), "PATH=") {
		return nil, nil
	}

	var commands, remedies []string
	for _, t := range tools {
		if _, err := exec.LookPath(t.command); err == nil {
			continue
		}
		if t.purpose != "" {
			warnings = append(warnings, fmt.Sprintf("Maelstrom cannot %s, because %s is not on the PATH. %s",
				t.purpose, t.command, t.remedy()))
			continue
		}
		commands = append(commands, t.command)
		remedies = append(remedies, t.remedy())
	}

	if commands != nil {
		err = setting.Errorf("%s cannot run, because the PATH has no %s. %s "+
			"To test without Maelstrom, use {engine} builtin.",
			program, strings.Join(commands, " and no "), strings.Join(remedies, " "))
	}
	return warnings, err
}

// failedCommand matches the messages with which a shell, the JVM, Jepsen and Elle report that a program is missing or
// too old. One of its groups captures the command, except in the messages about the version or the absence of a JVM.
var failedCommand = lazy.Regexp(`\b(java): (?:command )?not found|Cannot run program \\?"(\w+)|` +
	`(gnuplot) is (?:installed|missing)|UnsupportedClassVersionError|Unable to locate a Java Runtime`)

// Remedy returns a sentence that explains how to install the program that Maelstrom's output reports as missing. It
// returns "" if the output reports none.
func Remedy(output string) string {
	if strings.Contains(output, "Unable to access jarfile") {
		return "Download maelstrom.tar.bz2 from Maelstrom's releases; the source code has no jar."
	}

	found := failedCommand().FindStringSubmatch(output)
	if found == nil {
		return ""
	}

	command := strings.Join(found[1:], "")
	if command == "" {
		command = "java"
	}
	for _, t := range tools {
		if t.command == command {
			return t.remedy()
		}
	}
	return ""
}

// StartError returns an error that explains why a program did not start and how to fix the problem.
func StartError(bin string, err error) error {
	switch {
	case errors.Is(err, syscall.ENOEXEC):
		return fmt.Errorf("%s cannot run on this machine: expected an executable for %s/%s, "+
			"or a script whose first line names its interpreter, such as #!/usr/bin/env python3",
			bin, runtime.GOOS, runtime.GOARCH)
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s exists, but the interpreter named in its first line (#!) or a library it needs does not",
			bin)
	}
	return err
}
