// Package child starts operating system processes that do not outlive the program.
//
// Each child has its own process group. Ctrl-C in a terminal does not reach it, and [Process.Kill] also kills the
// processes that it has started. On Linux the kernel kills the child when the program dies for any reason.
package child

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// Starter starts processes, from a thread of its own: on Linux the kernel kills a process when the thread that started it
// ends.
type Starter struct {
	commands chan *exec.Cmd
	results  chan error
}

// Process is a process and our ends of its pipes. Several goroutines may call its methods at the same time.
type Process struct {
	command               *exec.Cmd
	stdin, stdout, stderr *os.File // nil without pipes
}

// NewStarter returns a starter, which the caller must end.
func NewStarter() Starter {
	s := Starter{commands: make(chan *exec.Cmd), results: make(chan error)}
	go func() {
		runtime.LockOSThread() // never unlocked, so that the thread ends with the goroutine
		for command := range s.commands {
			command.SysProcAttr = attributes()
			s.results <- command.Start()
		}
	}()
	return s
}

// Start starts a command.
func (s Starter) Start(command *exec.Cmd) (*Process, error) {
	s.commands <- command
	return &Process{command: command}, <-s.results
}

// StartPiped starts a command with pipes as its standard streams.
func (s Starter) StartPiped(command *exec.Cmd) (*Process, error) {
	in, stdin, err := os.Pipe()
	stdout, out, failed := os.Pipe()
	stderr, complaints, last := os.Pipe()
	command.Stdin, command.Stdout, command.Stderr = in, out, complaints
	if err = errors.Join(err, failed, last); err == nil {
		_, err = s.Start(command)
	}
	p := &Process{command, stdin, stdout, stderr}
	closeAll(in, out, complaints) // the process has inherited them
	if err != nil {
		p.Release()
	}
	return p, err
}

// closeAll closes files, and ignores those that are nil or closed already.
func closeAll(files ...*os.File) {
	for _, f := range files {
		_ = f.Close()
	}
}

// Release closes our ends of the pipes.
func (p *Process) Release() { closeAll(p.stdin, p.stdout, p.stderr) }

func (p *Process) Stdin() io.WriteCloser { return p.stdin }
func (p *Process) Stdout() io.ReadCloser { return p.stdout }
func (p *Process) Stderr() io.ReadCloser { return p.stderr }

// PID returns the ID of the process.
func (p *Process) PID() int { return p.command.Process.Pid }

// Wait waits until the process has ended, kills the processes that it left behind, and returns its status. The other
// result is nil: it is for processes that can get lost.
func (p *Process) Wait() (status string, lost error) {
	err := p.command.Wait()
	p.Kill()
	if p.command.ProcessState == nil {
		return err.Error(), nil
	}
	return p.command.ProcessState.String(), nil
}

// End ends the thread, and on Linux the processes that still run.
func (s Starter) End() { close(s.commands) }

// CPU returns the processor time, user and system, of a process that has been waited for.
func (p *Process) CPU() time.Duration {
	if p.command.ProcessState == nil {
		return 0
	}
	return p.command.ProcessState.UserTime() + p.command.ProcessState.SystemTime()
}

// PeakBytes returns the peak resident memory of a running process on Linux, and 0 on other systems. It does not use
// rusage, because the value there starts from the memory of the parent.
func (p *Process) PeakBytes() int64 {
	text, err := os.ReadFile("/proc/" + strconv.Itoa(p.command.Process.Pid) + "/status")
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(text)) {
		if rest, found := strings.CutPrefix(line, "VmHWM:"); found {
			kib, err := strconv.ParseInt(strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "kB")), 10, 64)
			if err == nil {
				return kib << 10
			}
		}
	}
	return 0
}
