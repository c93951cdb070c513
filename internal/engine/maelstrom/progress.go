package maelstrom

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"time"

	"eddy/internal/logformat/jepsenlog"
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
	p := &progress{
		to:       to,
		line:     report.StatusLine{To: to, Terminal: terminal},
		interval: 5 * time.Second,
		began:    time.Now(),
	}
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
		p.read(line)
		p.partial = rest
	}
}

const (
	phaseStarting = "starting Maelstrom"
	phaseRecovery = "waiting for recovery"
)

// afterInvoke maps a phase to the phase that begins when the next operation is invoked.
var afterInvoke = map[string]string{phaseStarting: "running", phaseRecovery: "final operations"}

// read handles one line of Maelstrom's output.
func (p *progress) read(line []byte) {
	entry := jepsenlog.ParseEntry(line)
	isWarning := entry.Level != "" && entry.Level != "INFO"
	switch {
	case entry.IsOptional():
		p.print(string(bytes.TrimSuffix(line, []byte("\r"))))
	case isWarning:
		p.noteWarning(entry)
	case entry.BeginsRecovery():
		p.enter(phaseRecovery)
	case entry.BeginsAnalysis():
		p.enter("checking")
	default:
		p.countOperation(entry)
	}
	p.refresh()
}

// noteWarning handles an entry with a level above INFO.
func (p *progress) noteWarning(entry jepsenlog.Entry) {
	if entry.IsCrashedOperation() {
		p.status.Unknown++
	}
	if !p.warned {
		p.warned = true
		p.print("Maelstrom's own warnings are in " + OutputFile + ", in the run's directory.")
	}
}

// countOperation counts the entry if it is a client's operation.
func (p *progress) countOperation(entry jepsenlog.Entry) {
	typ, ofClient := entry.Operation()
	if !ofClient {
		return
	}

	switch typ {
	case "invoke":
		p.enter(cmp.Or(afterInvoke[p.status.Phase], p.status.Phase))
		p.status.Invoked++
	case "ok":
		p.status.OK++
	case "fail":
		p.status.Failed++
	case "info":
		p.status.Unknown++
	}
}

// enter sets the phase. A new phase makes an update of the status line due.
func (p *progress) enter(phase string) {
	if phase != p.status.Phase {
		p.status.Phase = phase
		p.shown = time.Time{}
	}
}

// refresh updates the status line if an update is due.
func (p *progress) refresh() {
	if now := time.Now(); now.Sub(p.shown) >= p.interval {
		p.status.Elapsed = now.Sub(p.began)
		p.shown = now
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

	output := make(chunks)
	stopped := make(chan struct{})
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

	return output, func() {
		close(output)
		<-stopped
	}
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
