//go:build unix && !linux

package child

import "syscall"

// attributes puts a child in its own process group, so that Ctrl-C in the terminal does not reach it.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
