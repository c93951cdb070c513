// Package progress shows the progress of a command and lets the user interrupt it with Ctrl-C.
package progress

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/mattn/go-isatty"

	"eddy/internal/cli/workers"
	"eddy/internal/engine/realtime"
	"eddy/internal/remote"
	"eddy/testbench"
	"eddy/workload/report"
)

// Line displays progress. On a terminal it updates a single line in place; otherwise it prints a new line every few
// seconds. A Line belongs to one goroutine, but any goroutine may call [Line.Interrupted].
type Line struct {
	Context context.Context   // cancelled by an interrupt if the Line was created by [Watched]
	line    report.StatusLine // has no writer if --quiet is set
	last    time.Time
	suffix  string // added to every line
}

// New returns a progress line, which shows nothing if quiet is set. On a terminal, the first update appears
// immediately.
func New(quiet bool) *Line {
	if quiet {
		return &Line{Context: context.Background()}
	}

	line := report.StatusLine{To: os.Stderr, Terminal: isatty.IsTerminal(os.Stderr.Fd())}
	p := &Line{Context: context.Background(), line: line}
	if !p.line.Terminal {
		p.last = time.Now()
	}
	return p
}

// Watched returns a progress line whose context is cancelled by Ctrl-C. Calling release restores the default handling
// of Ctrl-C.
func Watched(quiet bool) (p *Line, release func()) {
	p = New(quiet)
	p.Context, release = UntilInterrupt()
	return p, release
}

// Interrupted reports whether the user has pressed Ctrl-C.
func (p *Line) Interrupted() bool { return p.Context.Err() != nil }

// These are the minimum intervals between updates.
const (
	everyOnTerminal = 100 * time.Millisecond
	everyElsewhere  = 5 * time.Second
)

// Due reports whether it is time for another update.
func (p *Line) Due() bool {
	every := everyElsewhere
	if p.line.Terminal {
		every = everyOnTerminal
	}
	return p.line.To != nil && time.Since(p.last) >= every
}

// Show displays text if an update is due.
func (p *Line) Show(text string) {
	if p.Due() {
		p.last = time.Now()
		p.line.Show(text + p.suffix)
	}
}

// Clear removes the line from the terminal, to make room for other output.
func (p *Line) Clear() { p.line.Clear() }

// Above returns a writer that clears the progress line before each write to the given writer.
func (p *Line) Above(to io.Writer) io.Writer { return above{p, to} }

type above struct {
	line *Line
	to   io.Writer
}

func (a above) Write(text []byte) (int, error) {
	a.line.Clear()
	return a.to.Write(text)
}

// OfWorkers returns callbacks that display the progress of a sweep on workers. They stop the sweep when stopped returns
// true.
func (p *Line) OfWorkers(stopped func() bool) workers.Watch {
	say := func(text string) { // prints a message that later updates do not overwrite
		p.Clear()
		fmt.Fprintln(os.Stderr, text)
	}
	status := func(s remote.SweepStatus) bool {
		p.suffix = fmt.Sprintf(", on %s with %s",
			report.Plural(s.Workers, "worker", "workers"), report.Plural(s.Cores, "core", "cores"))
		if s.Done == 0 {
			p.Show(Bar(0, s.Jobs, "runs"))
		}
		return !stopped()
	}
	return workers.Watch{Log: say, Status: status}
}

const barWidth = 30

// Bar formats a progress bar, followed by a count such as "3 of 10 runs".
func Bar(done, of int, what string) string {
	full := barWidth * done / max(of, 1)
	bar := strings.Repeat("#", full)
	rest := strings.Repeat(".", barWidth-full)
	return fmt.Sprintf("[%s%s] %d of %d %s", bar, rest, done, of, what)
}

// UntilInterrupt returns a context that is cancelled by Ctrl-C. A second Ctrl-C exits the process.
func UntilInterrupt() (ctx context.Context, release func()) {
	ctx, cancel := context.WithCancel(context.Background())
	interrupts, restore := realtime.Interrupts()
	over := make(chan struct{})

	go func() {
		for ctx.Err() == nil {
			select {
			case <-interrupts:
				cancel()
			case <-over:
				return
			}
		}
		select {
		case <-interrupts:
			os.Exit(testbench.ExitCouldNot)
		case <-over:
		}
	}()

	return ctx, func() {
		cancel()
		close(over)
		restore()
	}
}
