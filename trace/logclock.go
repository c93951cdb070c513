package trace

import (
	"time"

	"eddy/internal/text/loggap"
	"eddy/internal/text/logtimes"
)

// logClock finds the times of plain lines, and refines those that a logger has truncated to seconds or milliseconds.
type logClock struct {
	dir, node string           // dir is empty if the times at which the lines were written are unknown
	number    int              // the number of the current line
	times     *logtimes.Reader // nil until it is needed
}

// count must be called for every line of the log.
func (c *logClock) count(line []byte) {
	c.number++
	if loggap.MarksLimit(line) { // The later lines cannot be counted.
		c.dir = ""
	}
}

// written returns the time at which the current line was written.
func (c *logClock) written() (at time.Duration, known bool) {
	if c.dir == "" {
		return 0, false
	}
	if c.times == nil {
		c.times = logtimes.Open(c.dir, c.node)
	}
	return c.times.Time(c.number, nil)
}

// refine moves the current line to the time at which it was written. It stays within the second or the millisecond that
// it states, because a logger may buffer its lines.
func (c *logClock) refine(e *Record) {
	unit := time.Millisecond
	if e.Time%int64(time.Second) == 0 {
		unit = time.Second
	}
	if e.Time%int64(unit) != 0 {
		return
	}
	if written, known := c.written(); known && written > e.At {
		shift := min(written-e.At, unit)
		e.At, e.Time = e.At+shift, e.Time+int64(shift)
	}
}
