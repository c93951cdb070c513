package node

import (
	"io"
	"time"
)

// readerMeter measures for how long the goroutine that reads the input is busy, which is all the time between two
// reads: it decodes and routes messages then, or waits for space in a mailbox. That goroutine is not an actor, so the
// actors' metrics do not cover it.
type readerMeter struct {
	unit    time.Duration      // the least busy time that is worth a report
	reports chan time.Duration // to the goroutine that logs the metrics

	// The reading goroutine owns these fields.
	src      io.Reader
	returned time.Time     // when the last read returned
	busy     time.Duration // not reported yet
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
	m.src, m.returned = src, time.Now()
	return m
}

func (m *readerMeter) Read(p []byte) (int, error) {
	if m.busy += time.Since(m.returned); m.busy >= m.unit {
		select {
		case m.reports <- m.busy:
			m.busy = 0
		default:
		}
	}
	n, err := m.src.Read(p)
	m.returned = time.Now()
	return n, err
}

// take returns the busy time that was reported since the last call. Only one goroutine may call it.
func (m *readerMeter) take() (busy time.Duration) {
	for range len(m.reports) {
		busy += <-m.reports
	}
	return busy
}
