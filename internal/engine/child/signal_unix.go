//go:build unix

package child

import "syscall"

// CanPause reports whether processes can be paused on this operating system.
const CanPause = true

// Kill, Pause, Resume and Interrupt signal the process and its group. Do not call them long after the process has
// been waited for, because its ID may have been reused by then.
func (p *Process) Kill() {
	p.signal(syscall.SIGKILL)
	_ = p.command.Process.Kill() // The process may have left its group.
}

func (p *Process) Pause()     { p.signal(syscall.SIGSTOP) }
func (p *Process) Resume()    { p.signal(syscall.SIGCONT) }
func (p *Process) Interrupt() { p.signal(syscall.SIGINT) } // as Ctrl-C does

// signal sends s to the process group. It ignores errors, which occur only if the processes have already exited.
func (p *Process) signal(s syscall.Signal) { _ = syscall.Kill(-p.command.Process.Pid, s) }
