package realtime

import (
	"fmt"
	"io"
	"time"

	"eddy/testbench"
	"eddy/workload/report"
)

// console prints the status and the log lines of a run. It writes from its own goroutine, so that a blocked
// terminal does not block the run. On a terminal, the status is a single line that is updated in place; otherwise a
// new line is printed every few seconds.
type console struct {
	terminal bool
	lines    chan string
	status   chan string
	quit     chan struct{}
	closed   chan struct{}
	dropped  int // number of lines that tryLine dropped; owned by the event loop
}

// These are the intervals between status updates.
const (
	statusIntervalTerminal = 250 * time.Millisecond
	statusIntervalPlain    = 5 * time.Second
)

// consoleLinesMax is the maximum number of lines that can be queued for printing.
const consoleLinesMax = 4096

// newConsole starts a console. If the writer is nil, the console prints nothing.
func newConsole(to io.Writer, terminal bool) *console {
	if to == nil {
		to = io.Discard
		terminal = false
	}

	c := &console{
		terminal: terminal,
		lines:    make(chan string, consoleLinesMax),
		status:   make(chan string, 1),
		quit:     make(chan struct{}),
		closed:   make(chan struct{}),
	}
	go c.show(to)
	return c
}

func (c *console) statusInterval() time.Duration {
	if c.terminal {
		return statusIntervalTerminal
	}
	return statusIntervalPlain
}

// update prints a new status. It skips the update if the previous one has not been printed yet.
func (c *console) update(s testbench.Status) {
	select {
	case c.status <- s.String():
	default:
	}
}

// line prints a line, blocking while the queue is full. It may be called from any goroutine except the event loop's.
func (c *console) line(text string) {
	select {
	case c.lines <- text:
	case <-c.closed:
	}
}

// tryLine prints a line, or drops and counts it if the queue is full. It never blocks.
func (c *console) tryLine(text string) {
	select {
	case c.lines <- text:
	default:
		c.dropped++
	}
}

// close prints the queued lines, removes the status line, and returns when both are done.
func (c *console) close() {
	close(c.quit)
	<-c.closed
}

func (c *console) show(to io.Writer) {
	defer close(c.closed)

	status := ""
	shown := report.StatusLine{To: to, Terminal: c.terminal}
	for {
		select {
		case text := <-c.lines:
			shown.Clear()
			fmt.Fprintln(to, text)
			if c.terminal && status != "" && len(c.lines) == 0 {
				shown.Show(status)
			}
		case status = <-c.status:
			shown.Show(status)
		case <-c.quit:
			shown.Clear()
			for len(c.lines) > 0 {
				fmt.Fprintln(to, <-c.lines)
			}
			return
		}
	}
}
