//go:build linux

package native

import (
	"bytes"
	"fmt"
	"os"
	"time"
)

// Hold implements [guest.Holds]. It blocks the program, and with it the whole cluster, until a debugger has
// attached to the program and then either resumed it or detached.
func (p *process) Hold(notify func(command string)) {
	notify(fmt.Sprintf("dlv attach %d", p.pid))

	const every = 20 * time.Millisecond
	wait := func(until func(traced, stopped bool) bool) {
		for until(tracing(p.pid)) {
			time.Sleep(every)
		}
	}

	wait(func(traced, _ bool) bool { return !traced && p.pid != 0 && cpuTime(p.pid) > 0 })
	wait(func(traced, stopped bool) bool { return traced && stopped })
}

// tracing reports whether a debugger is attached to a process, and whether the process is stopped.
func tracing(pid int) (traced, stopped bool) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	traced = err == nil && !bytes.Contains(status, []byte("TracerPid:\t0\n"))
	stopped = bytes.Contains(status, []byte("\nState:\tt")) || bytes.Contains(status, []byte("\nState:\tT"))
	return traced, stopped
}
