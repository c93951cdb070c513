//go:build linux || darwin || freebsd || netbsd || openbsd

package top

import (
	"os"

	"golang.org/x/sys/unix"
)

func size(f *os.File) (width, height int, err error) {
	window, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	if err != nil {
		return 0, 0, err
	}
	return int(window.Col), int(window.Row), nil
}

// makeRaw turns off echo, line buffering and the keys that send signals.
func makeRaw(f *os.File) (restore func(), err error) {
	fd := int(f.Fd())
	old, err := unix.IoctlGetTermios(fd, getTermios)
	if err != nil {
		return nil, err
	}

	raw := *old
	raw.Lflag &^= unix.ECHO | unix.ICANON | unix.ISIG
	raw.Cc[unix.VMIN] = 1
	raw.Cc[unix.VTIME] = 0

	restore = func() { _ = unix.IoctlSetTermios(fd, setTermios, old) }
	return restore, unix.IoctlSetTermios(fd, setTermios, &raw)
}
