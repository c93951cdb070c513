//go:build !unix

package child

import (
	"os"
	"syscall"
)

// CanPause reports whether processes can be paused on this operating system.
const CanPause = false

// Kill and Interrupt signal only the process itself, because this system has no process groups.
func (p *Process) Kill()      { _ = p.command.Process.Kill() }
func (p *Process) Interrupt() { _ = p.command.Process.Signal(os.Interrupt) }
func (p *Process) Pause()     {}
func (p *Process) Resume()    {}

func attributes() *syscall.SysProcAttr { return nil }
