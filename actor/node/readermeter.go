package node

import (
	"io"
	"time"
)

// readerMeter measures for how long the goroutine that reads the input is busy, which is the time between two
// reads, except for that in which it passes requests to mailboxes, which may be full. That goroutine is not an actor, so
// the actors' metrics do not cover it.
type readerMeter struct {
	unit    time.Duration      // the least busy time that is worth a report
	reports chan time.Duration // to the goroutine that logs the metrics

	// The reading goroutine owns these fields.
	src     io.Reader
	began   time.Time
	resumed time.Duration // when the goroutine last became busy, since began
	busy    time.Duration // not reported yet
}

// readerReportsMax is the number of reports that a fully busy reader sends in one metrics interval.
const readerReportsMax = 100

func newReaderMeter(interval time.Duration) *readerMeter {
	return &readerMeter{unit: interval / readerReportsMax, reports: make(chan time.Duration, 2*readerReportsMax)}
}

// wrap returns a reader that measures its caller. On a nil meter, it returns src.
func (m *readerMeter) wrap(src io.Reader) io.Reader {
	if m == nil {
		return src
	}
	m.src, m.began = src, time.Now()
	return m
}

func (m *readerMeter) Read(p []byte) (int, error) {
	if m.pause(); m.busy >= m.unit {
		select {
		case m.reports <- m.busy:
			m.busy = 0
		default:
		}
	}
	n, err := m.src.Read(p)
	m.resume()
	return n, err
}

// pause and resume enclose a call that may block. They do nothing on a nil meter.
func (m *readerMeter) pause() {
	if m != nil {
		m.busy += time.Since(m.began) - m.resumed
	}
}

func (m *readerMeter) resume() {
	if m != nil {
		m.resumed = time.Since(m.began)
	}
}

// take returns the busy time that was reported since the last call. Only one goroutine may call it.
func (m *readerMeter) take() (busy time.Duration) {
	for range len(m.reports) {
		busy += <-m.reports
	}
	return busy
}
