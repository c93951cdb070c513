package node

import (
	"io"
	"time"
)

// watchedOutput is the output of a live node whose options state no client timeout. It shows other goroutines when a
// write is in progress.
type watchedOutput struct {
	to      io.Writer
	writing chan struct{}   // holds a token during a write
	began   chan struct{}   // holds a token if a write has begun since watch last waited for one
	exited  <-chan struct{} // closed when Run returns
}

const (
	// blockedTime is how long the output must be blocked before a node stops assuming that its clients have timeouts.
	blockedTime = 2 * time.Second
	// blockedInterval is how often the node looks at its output during that time.
	blockedInterval = 200 * time.Millisecond
)

func newWatchedOutput(to io.Writer, exited <-chan struct{}) *watchedOutput {
	return &watchedOutput{to: to, writing: make(chan struct{}, 1), began: make(chan struct{}, 1), exited: exited}
}

// Write implements [io.Writer]. Only the stdout actor may call it.
func (w *watchedOutput) Write(p []byte) (int, error) {
	w.writing <- struct{}{}
	defer func() { <-w.writing }()

	raise(w.began)
	return w.to.Write(p)
}

func (w *watchedOutput) isWriting() bool { return len(w.writing) > 0 }

// watch closes blocked once the output has been blocked for blockedTime. It returns then, or when the node exits.
//
// A node that knows of no timeout drops late replies only in case its reader is Maelstrom. But Maelstrom reads all the
// time. If it ever fell that far behind, replies would become late in the pipe, where the node cannot drop them.
func (w *watchedOutput) watch(blocked chan<- struct{}) {
	for {
		select {
		case <-w.began:
		case <-w.exited:
			return
		}

		if w.staysBlocked() {
			close(blocked)
			return
		}
	}
}

// staysBlocked reports whether each look at the output during blockedTime finds a write in progress.
func (w *watchedOutput) staysBlocked() bool {
	for range blockedTime / blockedInterval {
		select {
		case <-time.After(blockedInterval):
		case <-w.exited:
			return false
		}

		if !w.isWriting() {
			return false
		}
	}
	return true
}
