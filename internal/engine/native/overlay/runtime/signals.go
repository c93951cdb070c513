//go:build faketime

// This file delivers the signals that a program sends to itself. It avoids using a second thread, whose timing
// would depend on the machine.

package runtime

// hostSignalWaiter represents the goroutine of package os/signal while it is waiting, and is nil otherwise.
var hostSignalWaiter *hostWaiter

// hostAwaitSignal blocks until sigsend has queued a signal.
func hostAwaitSignal() {
	hostSignalWaiter = new(hostWaiter)
	if !hostSignalQueued() {
		hostSignalWaiter.park()
	}
	hostSignalWaiter = nil
}

// hostSignalQueued reports whether the waiting goroutine has a signal to receive.
func hostSignalQueued() bool { return hostSignalWaiter != nil && sig.state.Load() != sigReceiving }

// hostSignalSelf queues a signal for package os/signal. If the program did not register for it, the signal is raised on
// this thread, which handles it before the call returns.
func hostSignalSelf(signal uintptr) int {
	if signal >= _NSIG {
		return -hostEINVAL
	}
	if signal != 0 && (signal == _SIGKILL || signal == _SIGSTOP || !sigsend(uint32(signal))) {
		hostFlush() // The signal may terminate the process.
		raise(uint32(signal))
	}
	if hostSignalQueued() {
		hostSignalWaiter.wake()
	}
	return 0
}
