//go:build linux

package native

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/base/lazy"
)

const mayNotRepeat = ", so this run may not repeat with the same seed"

// warnings describes what a program can do that the simulator does not control. FILE stands for a file name.
var warnings = map[string]string{
	"polled": "called runtime.Gosched for 5 s without blocking, so the simulator assumed that it polls, " +
		"and slowed the loop to 256 turns per millisecond",
	"file": "wrote to a file outside of its directory (FILE), where it is visible to other nodes and later runs: " +
		"use a relative path, $HOME or $TMPDIR",
	"unopened": "could not open a file outside of its directory for writing (FILE): " +
		"use a relative path, $HOME or $TMPDIR",
	"exec": "started another program (FILE), which the simulator cannot control, " +
		"so this failed with \"permission denied\"",
	"kernel": "opened FILE, whose contents depend on the machine" + mayNotRepeat,
	"thread": "started a second thread, as the CPU profiler does" + mayNotRepeat,
	"preempted": "was preempted after seconds of real CPU time in a library" + mayNotRepeat +
		"; a higher --max-work postpones the preemption",
}

// steadyFiles matches the kernel's files that are the same in every run on one machine.
var steadyFiles = lazy.Regexp(`^/dev/(null|zero|full|std|fd)|` +
	`^/proc/(self/(fd|exe|cmdline|environ|limits|cgroup|mountinfo)|sys/(net|vm)/|version)|^/sys/kernel/mm/`)

// ambientVariables matches the variables that describe the terminal, the session or the machine. Go and common
// libraries read them in programs that have no settings.
var ambientVariables = lazy.Regexp(`^(TERM|TERM_PROGRAM.*|COLOR(TERM|FGBG)|(NO_|FORCE_)COLOR|CLICOLOR.*|CI|` +
	`LANG|LANGUAGE|LC_.*|PWD|USER|LOGNAME|SHELL|XDG_.*|SSL_CERT_.*|` +
	`(?i:(https?|no|all)_proxy)|GO(GC|MEMLIMIT|TRACEBACK|ROOT|PATH)|` + goroutine.WatchdogVariable + `)$`)

// warn adds a warning to the report. The record consists of a key in warnings and any file name, or of the word
// "variable" and the name of a missing environment variable, or of the word "unsupported", an error number and the
// feature that failed. Each key, variable and feature is reported only once.
func (p *process) warn(record string) {
	key, name, _ := strings.Cut(record, " ")
	p.preempted = p.preempted || key == "preempted"
	if key == "exec" {
		p.node.Rejected("another program", syscall.EACCES)
	}

	switch {
	case key == "variable":
		if os.Getenv(name) != "" && !ambientVariables().MatchString(name) {
			p.node.Withheld(name)
		}
	case key == "unsupported":
		number, feature, _ := strings.Cut(name, " ")
		errno, _ := strconv.Atoi(number)
		p.node.Rejected(feature, syscall.Errno(errno))
		const format = "used %s, which the simulator does not support, so the call failed with %q"
		p.node.WarnOnce("native", feature, fmt.Sprintf(format, feature, syscall.Errno(errno)))
	case key != "kernel" || !steadyFiles().MatchString(name):
		p.node.WarnOnce("native", key, strings.Replace(warnings[key], "FILE", name, 1))
	}
}
