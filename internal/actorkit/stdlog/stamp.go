package stdlog

import "eddy/internal/logformat/logline"

// A Stamper reports when and where the calling goroutine is logging, or returns false if the line should stay plain.
// Any goroutine may call it. It must neither block nor log.
type Stamper func() (logline.Stamp, bool)

// NodeStarted records that a live node is running, and stamps the lines of the process with s from now on. If s is nil,
// the lines stay plain. They also stay plain if another node is running, because a line could then be from either.
func NodeStarted(s Stamper) {
	withTable(func(t *table) {
		t.liveNodes++
		t.stamper = nil
		if t.liveNodes == 1 {
			t.stamper = s
		}
	})
	if s != nil {
		Capture()
	}
}

// NodeExited follows each call of [NodeStarted]. If the node was stamping lines, s takes over until the next node
// starts. It may be nil.
func NodeExited(s Stamper) {
	withTable(func(t *table) {
		t.liveNodes--
		if t.stamper != nil {
			t.stamper = s
		}
	})
}

// stampBytes is the usual length of a stamp.
const stampBytes = 160

// apply returns the bytes that take the place of a line of package log.
func (s Stamper) apply(plain []byte) []byte {
	stamp, ok := s()
	if !ok {
		return plain
	}

	line := lineOf(string(plain))
	stamp.Level = line.Level
	stamped := logline.AppendStamped(make([]byte, 0, len(plain)+stampBytes), stamp, line.Text)
	return append(stamped, '\n')
}
