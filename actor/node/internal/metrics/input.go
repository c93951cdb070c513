package metrics

import (
	"cmp"
	"time"

	"eddy/internal/logformat/overload"
)

// ReaderMeter measures for how long the goroutine that reads the input is busy, which is whenever it is not waiting for
// input or for the actors. That goroutine is not an actor, so the actors' metrics do not cover it.
type ReaderMeter struct {
	unit    time.Duration      // the least busy time that is worth a report
	reports chan time.Duration // to the goroutine that logs the metrics

	// The reading goroutine owns these fields.
	began   time.Time
	resumed time.Duration // when the goroutine last became busy, since began
	busy    time.Duration // not reported yet
}

// readerReportsMax is the number of reports that a fully busy reader sends in one metrics interval.
const readerReportsMax = 100

func newReaderMeter(interval time.Duration) *ReaderMeter {
	return &ReaderMeter{
		unit:    interval / readerReportsMax,
		reports: make(chan time.Duration, 2*readerReportsMax),
		began:   time.Now(),
	}
}

// Pause is called before a call that may block, and Resume after it. They do nothing on a nil meter.
func (m *ReaderMeter) Pause() {
	if m == nil {
		return
	}

	m.busy += time.Since(m.began) - m.resumed
	if m.busy >= m.unit {
		select {
		case m.reports <- m.busy:
			m.busy = 0
		default:
		}
	}
}

func (m *ReaderMeter) Resume() {
	if m != nil {
		m.resumed = time.Since(m.began)
	}
}

// take returns the busy time that was reported since the last call. Only one goroutine may call it.
func (m *ReaderMeter) take() (busy time.Duration) {
	for range len(m.reports) {
		busy += <-m.reports
	}
	return busy
}

// Input is the part of a line of metrics that describes the admitter. docs/log-formats.md lists the fields.
type Input struct {
	Waiting      int            `json:"waiting,omitempty"`
	WaitingBytes int            `json:"waiting_bytes,omitempty"`
	Rejected     int            `json:"rejected,omitempty"`
	WaitMax      time.Duration  `json:"wait_max_ns,omitempty"`
	Reason       string         `json:"reason,omitempty"`
	Cause        overload.Cause `json:"-"`
}

// InputMeter passes the metrics of the admitter to the goroutine that logs them. The channel holds the values that have
// not been logged.
type InputMeter chan Input

// Publish adds latest, which is what has happened in the admitter since the previous call, and resets it. The other
// arguments describe the messages that are waiting. It does nothing on a nil meter.
func (m InputMeter) Publish(latest *Input, waiting, waitingBytes int) {
	if m == nil || (*latest == (Input{}) && waiting == 0) {
		return
	}

	sum := Input{}
	select {
	case sum = <-m:
	default:
	}
	sum.Waiting = waiting
	sum.WaitingBytes = waitingBytes
	sum.Rejected += latest.Rejected
	sum.WaitMax = max(sum.WaitMax, latest.WaitMax)
	sum.Cause = cmp.Or(latest.Cause, sum.Cause)
	m <- sum

	*latest = Input{Waiting: sum.Waiting}
}

// next returns the metrics of the interval that follows the given one.
func (m InputMeter) next(previous Input) (sum Input) {
	select {
	case sum = <-m:
	default:
		if previous.Waiting > 0 {
			sum = Input{Waiting: previous.Waiting, WaitingBytes: previous.WaitingBytes, Cause: previous.Cause}
		}
	}

	if sum.Cause != (overload.Cause{}) {
		sum.Reason = sum.Cause.String()
	}
	return sum
}
