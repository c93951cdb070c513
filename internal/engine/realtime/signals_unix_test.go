//go:build unix

package realtime

import (
	"os/signal"
	"syscall"
	"testing"
)

func TestCtrlCTerminationAndAClosedTerminalEndARunAlike(t *testing.T) {
	signals, release := Interrupts()
	defer release()
	for _, s := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} {
		if signal.Ignored(s) {
			t.Skipf("%v is ignored here", s) // This happens under nohup.
		}
		if err := syscall.Kill(syscall.Getpid(), s); err != nil {
			t.Fatal(err)
		}
		if got := <-signals; got != s {
			t.Errorf("after %v, a run gets %v", s, got)
		}
	}
}
