package node

import "time"

// readerMeter measures for how long the goroutine that reads the input is busy, which is whenever it is not waiting for
// input or for the actors. That goroutine is not an actor, so the actors' metrics do not cover it.
type readerMeter struct {
	unit    time.Duration      // the least busy time that is worth a report
	reports chan time.Duration // to the goroutine that logs the metrics

	// The reading goroutine owns these fields.
	began   time.Time
	resumed time.Duration // when the goroutine last became busy, since began
	busy    time.Duration // not reported yet
}

// readerReportsMax is the number of reports that a fully busy reader sends in one metrics interval.
const readerReportsMax = 100

func newReaderMeter(interval time.Duration) *readerMeter {
	return &readerMeter{unit: interval / readerReportsMax, reports: make(chan time.Duration, 2*readerReportsMax), began: time.Now()}
}

// pause and resume enclose a call that may block. They do nothing on a nil meter.
func (m *readerMeter) pause() {
	if m == nil {
		return
	}
	if m.busy += time.Since(m.began) - m.resumed; m.busy >= m.unit {
		select {
		case m.reports <- m.busy:
			m.busy = 0
		default:
		}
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
