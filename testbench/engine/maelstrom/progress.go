package maelstrom

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"eddy/internal/lazy"
	"eddy/testbench"
	"eddy/workload/report"
)

// progress is a writer that condenses Maelstrom's output, which has a line for each operation, into a status line.
// It passes through only the lines requested by --log-stderr, --log-net-send and --log-net-recv. Exceptions stay in the
// log, because the report describes the mistakes that cause them.
type progress struct {
	to       io.Writer
	status   testbench.Status
	line     report.StatusLine
	interval time.Duration
	began    time.Time
	shown    time.Time
	partial  []byte
	warned   bool // Maelstrom has logged a warning
}

// Progress returns a writer for [Config.Output] that prints the progress of a run.
func Progress(to io.Writer, terminal bool) io.Writer {
	p := &progress{to: to, line: report.StatusLine{To: to, Terminal: terminal}, interval: 5 * time.Second, began: time.Now()}
	if terminal {
		p.interval = time.Second / 4
	}
	p.status.Phase = phaseStarting
	return p
}

func (p *progress) Write(text []byte) (int, error) {
	p.partial = append(p.partial, text...)
	for {
		line, rest, whole := bytes.Cut(p.partial, []byte("\n"))
		if !whole {
			return len(text), nil
		}
		p.read(string(line))
		p.partial = rest
	}
}

// These patterns match entries in Jepsen's log, such as "INFO [jepsen worker 0] jepsen.util: 0 :invoke :read nil",
// in which the fields of the operation are separated by tabs.
var (
	operation = lazy.Regexp(`jepsen\.util:? +-?\d+\t:(invoke|ok|fail|info)\t`)
	entry     = lazy.Regexp(`^(?:[-0-9]+ [0-9:,]+\{GMT\}\t)?(INFO|WARN|ERROR)\b`)
	crashed   = lazy.Regexp(` Process \d+ crashed$`) // An operation that throws an exception has no other completion.
	asked     = lazy.Regexp(` stderr\W.*maelstrom\.process|maelstrom\.net:? :(send|recv)\b`)
)

const (
	phaseStarting = "starting Maelstrom"
	phaseRecovery = "waiting for recovery"
)

// afterInvoke maps a phase to the phase that begins when the next operation is invoked.
var afterInvoke = map[string]string{phaseStarting: "running", phaseRecovery: "final operations"}

func (p *progress) read(line string) {
	line = strings.TrimSuffix(line, "\r")
	phase := p.status.Phase
	if op := operation().FindStringSubmatch(line); op != nil {
		switch op[1] {
		case "invoke":
			phase = cmp.Or(afterInvoke[phase], phase)
			p.status.Invoked++
		case "ok":
			p.status.OK++
		case "fail":
			p.status.Failed++
		case "info":
			p.status.Unknown++
		}
	}
	level := entry().FindStringSubmatch(line)
	switch {
	case level == nil:
	case asked().MatchString(line):
		p.print(line)
	case level[1] != "INFO":
		if crashed().MatchString(line) {
			p.status.Unknown++
		}
		if !p.warned {
			p.warned = true
			p.print("Maelstrom's own warnings are in " + OutputFile + ", in the run's directory.")
		}
	}
	switch {
	case level == nil: // Skip other lines: Jepsen also prints the test's generator, which contains the strings below.
	case strings.HasSuffix(line, " Waiting for recovery..."):
		phase = phaseRecovery
	case strings.HasSuffix(line, " Analyzing..."):
		phase = "checking"
	}
	if phase != p.status.Phase {
		p.status.Phase, p.shown = phase, time.Time{}
	}
	p.refresh()
}

// refresh updates the status line if an update is due.
func (p *progress) refresh() {
	if now := time.Now(); now.Sub(p.shown) >= p.interval {
		p.status.Elapsed, p.shown = now.Sub(p.began), now
		p.line.Show(p.status.String())
	}
}

// animate returns a writer that passes Maelstrom's output to out. If out was created by [Progress], a goroutine
// owns it until stop is called, and keeps its clock ticking while Maelstrom is silent. Calling stop erases the
// status line.
func animate(out io.Writer) (_ io.Writer, stop func()) {
	p, ok := out.(*progress)
	if !ok {
		return out, func() {}
	}
	output, stopped := make(chunks), make(chan struct{})
	go func() {
		defer close(stopped)
		defer p.line.Clear()
		for {
			p.refresh()
			select {
			case text, open := <-output:
				if !open {
					return
				}
				_, _ = p.Write(text) // Write never fails.
			case <-time.After(p.interval - time.Since(p.shown)):
			}
		}
	}()
	return output, func() { close(output); <-stopped }
}

// chunks is a writer that sends a copy of each write to a goroutine.
type chunks chan []byte

func (c chunks) Write(text []byte) (int, error) {
	c <- bytes.Clone(text)
	return len(text), nil
}

func (p *progress) print(line string) {
	p.line.Clear()
	fmt.Fprintln(p.to, line)
}
