//go:build eddysim

package hosted

import (
	"runtime"
	"time"
)

// These functions are documented in standalone.go, and implemented in internal/engine/native/overlay/runtime.

const Active = true

func Unobserved(f func())  { runtime.HostUnobserved(f) }
func InspectWith(f func()) { runtime.HostInspectWith(f) }
func Reseed()              { runtime.HostReseed() }
func Query() string        { return runtime.HostQuery() }
func send(report []byte)   { runtime.HostReport(report) }

func Times() (now, slept time.Duration) {
	n, s := runtime.HostTimes()
	return time.Duration(n), time.Duration(s)
}

func pausedBefore(t time.Duration) time.Duration {
	return time.Duration(runtime.HostPausedBefore(int64(t)))
}
