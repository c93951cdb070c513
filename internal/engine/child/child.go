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

// Starter starts processes from a dedicated OS thread, because on Linux the kernel kills a child when the thread
// that started it exits.
type Starter struct {
	commands chan *exec.Cmd
	results  chan error
}

// Process is a child process together with the parent's ends of its pipes. It is safe for concurrent use.
type Process struct {
	command               *exec.Cmd
	stdin, stdout, stderr *os.File // nil if the process was started without pipes
}

// NewStarter returns a new Starter. The caller must call [Starter.End] when it is no longer needed.
func NewStarter() Starter {
	s := Starter{commands: make(chan *exec.Cmd), results: make(chan error)}
	go func() {
		runtime.LockOSThread() // The thread is never unlocked, so that it exits with the goroutine.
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
	childIn, stdin, inErr := os.Pipe()
	stdout, childOut, outErr := os.Pipe()
	stderr, childErr, errErr := os.Pipe()
	command.Stdin = childIn
	command.Stdout = childOut
	command.Stderr = childErr

	err := errors.Join(inErr, outErr, errErr)
	if err == nil {
		_, err = s.Start(command)
	}

	p := &Process{command, stdin, stdout, stderr}
	closeAll(childIn, childOut, childErr) // The child has inherited these ends of the pipes.
	if err != nil {
		p.Release()
	}
	return p, err
}

// closeAll closes the files, ignoring any that are nil or already closed.
func closeAll(files ...*os.File) {
	for _, f := range files {
		_ = f.Close()
	}
}

// Release closes the parent's ends of the pipes.
func (p *Process) Release() { closeAll(p.stdin, p.stdout, p.stderr) }

func (p *Process) Stdin() io.WriteCloser { return p.stdin }
func (p *Process) Stdout() io.ReadCloser { return p.stdout }
func (p *Process) Stderr() io.ReadCloser { return p.stderr }

// PID returns the ID of the process.
func (p *Process) PID() int { return p.command.Process.Pid }

// Wait waits for the process to exit, kills any processes that it left behind, and returns its exit status. The
// error is always nil; it exists because other implementations, for remote machines, can lose contact with a
// process.
func (p *Process) Wait() (status string, lost error) {
	err := p.command.Wait()
	p.Kill()
	if p.command.ProcessState == nil {
		return err.Error(), nil
	}
	return p.command.ProcessState.String(), nil
}

// End terminates the starter's thread. On Linux, this also kills any children that are still running.
func (s Starter) End() { close(s.commands) }

// CPU returns the user and system CPU time of the process. It returns 0 until the process has been waited for.
func (p *Process) CPU() time.Duration {
	if p.command.ProcessState == nil {
		return 0
	}
	return p.command.ProcessState.UserTime() + p.command.ProcessState.SystemTime()
}

// PeakBytes returns the peak resident memory of a running process on Linux, and 0 on other systems. It does not use
// rusage, whose value starts at the parent's memory usage.
func (p *Process) PeakBytes() int64 {
	text, err := os.ReadFile("/proc/" + strconv.Itoa(p.command.Process.Pid) + "/status")
	if err != nil {
		return 0
	}

	for line := range strings.Lines(string(text)) {
		if rest, found := strings.CutPrefix(line, "VmHWM:"); found {
			number := strings.TrimSuffix(strings.TrimSpace(rest), "kB")
			kib, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
			if err == nil {
				return kib << 10
			}
		}
	}
	return 0
}
