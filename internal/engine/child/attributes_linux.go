package child

import "syscall"

// attributes puts a child in its own process group, so that Ctrl-C in the terminal does not reach it, and makes the
// kernel kill the child when the thread that started it exits.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
