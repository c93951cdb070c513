package cmdline

import (
	"os"
	"runtime"
	"runtime/debug"
	"time"
)

// version is the release number. [Version] appends the commit for a build from a checkout.
const version = "0.1.0"

// Version returns the release number, followed by the commit if the program was built from a checkout.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return version
	}
	commit, changed := "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value[:min(12, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			changed = ", changed"
		}
	}
	if commit == "" {
		return version
	}
	return version + " (" + commit + changed + ")"
}

// MessagesOnStdin reports whether stdin is a pipe that contains a message. It waits only briefly for the first byte,
// because programs other than test benches may also leave an open pipe on stdin.
func MessagesOnStdin() bool {
	if runtime.GOOS == "wasip1" {
		return true
	}
	if info, err := os.Stdin.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return false
	}
	first := make(chan byte, 1)
	go func() {
		var b [1]byte
		_, _ = os.Stdin.Read(b[:])
		first <- b[0]
	}()
	select {
	case b := <-first:
		return b == '{'
	case <-time.After(time.Second):
		return false
	}
}
