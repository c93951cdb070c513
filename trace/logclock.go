package trace

import (
	"time"

	"eddy/internal/text/loggap"
	"eddy/internal/text/logtimes"
)

// logClock refines the times of log lines that their logger has truncated to whole seconds or milliseconds.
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

// refine moves the current line to the time at which it was written. It stays within the second or the millisecond that
// it states, because a logger may buffer its lines.
func (c *logClock) refine(e *Record) {
	unit := time.Millisecond
	if e.Time%int64(time.Second) == 0 {
		unit = time.Second
	}
	if c.dir == "" || e.Time%int64(unit) != 0 {
		return
	}
	if c.times == nil {
		c.times = logtimes.Open(c.dir, c.node)
	}
	if written, known := c.times.Time(c.number, e.Raw); known && written > e.At {
		shift := min(written-e.At, unit)
		e.At, e.Time = e.At+shift, e.Time+int64(shift)
	}
}
