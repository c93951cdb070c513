package remote

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// Process is the test bench's handle for a process that runs on a worker.
type Process struct {
	nc             *nats.Conn
	token, worker  string
	in             chan []byte // chunks for its standard input
	stdout, stderr *io.PipeReader
	out, err       *io.PipeWriter
	subscriptions  []*nats.Subscription
	signs          chan int64 // heartbeats from the running process, each with its peak memory so far
	ends           chan processState
	released       chan struct{} // receives a value when the bench no longer needs the process
	peaks          chan int64
	done           chan struct{} // closed when the process has exited, after which end can be read
	end            processState
}

// newProcess subscribes to the subjects on which the process will send. The caller must start run.
func (c *Conn) newProcess(worker string) (*Process, error) {
	p := &Process{nc: c.nc, token: rand.Text(), worker: worker, in: make(chan []byte), signs: make(chan int64, 1), ends: make(chan processState, 2),
		released: make(chan struct{}, 1), peaks: make(chan int64), done: make(chan struct{})}
	p.stdout, p.out = io.Pipe()
	p.stderr, p.err = io.Pipe()
	if err := p.subscribe(); err != nil {
		return nil, c.explain(err)
	}
	return p, nil
}

func (p *Process) subject(what string) string { return benchRun + p.token + "." + what }

// subscribe uses two subscriptions, so that heartbeats are not queued behind output.
func (p *Process) subscribe() error {
	out, err := chunkReader{to: p.out}, chunkReader{to: p.err}
	for subject, handler := range map[string]nats.MsgHandler{
		p.subject("from.*"): func(m *nats.Msg) {
			ok := true
			switch m.Subject[strings.LastIndexByte(m.Subject, '.')+1:] {
			case "out":
				ok = out.take(m.Data)
			case "err":
				ok = err.take(m.Data)
			case "end":
				var end processState
				if json.Unmarshal(m.Data, &end) == nil {
					p.finish(end)
				}
			}
			if !ok {
				p.finish(processState{Lost: "NATS lost part of its output"})
			}
		},
		p.subject("up"): func(m *nats.Msg) {
			var s processState
			if json.Unmarshal(m.Data, &s) == nil {
				select {
				case p.signs <- s.Peak:
				default:
				}
			}
		},
	} {
		s, err := p.nc.Subscribe(subject, handler)
		if err != nil {
			return err
		}
		_ = s.SetPendingLimits(-1, -1)
		p.subscriptions = append(p.subscriptions, s)
	}
	return nil
}

// finish reports that the process has exited. Only the first report has an effect.
func (p *Process) finish(end processState) {
	select {
	case p.ends <- end:
	default:
	}
}

// run forwards input to the process and sends keepalives to the worker, until the process exits.
func (p *Process) run(silence time.Duration) {
	in := chunkWriter{nc: p.nc, subject: p.subject("in")}
	sign, timeout := time.NewTicker(silence/signsPerSilence), time.NewTimer(silence)
	defer sign.Stop()
	defer timeout.Stop()
	for peak := int64(0); ; {
		select {
		case peak = <-p.signs:
			timeout.Reset(silence)
			continue
		case p.peaks <- peak:
			continue
		case chunk := <-p.in:
			in.send(chunk)
			continue
		case <-sign.C:
			p.command("stay")
			in.send(nil)
			continue
		case p.end = <-p.ends:
		case <-timeout.C:
			p.end = processState{Lost: fmt.Sprintf("worker %s has been silent for %v", p.worker, silence)}
			p.command("kill")
		case <-p.released:
			p.end = processState{Status: "released"}
			p.command("kill")
		}
		p.end.Peak = max(p.end.Peak, peak)
		for _, s := range p.subscriptions {
			_ = s.Unsubscribe()
		}
		_, _ = p.out.Close(), p.err.Close()
		close(p.done)
		return
	}
}

func (p *Process) command(word string) { _ = p.nc.Publish(p.subject("do"), []byte(word)) }

// Stdin returns the standard input of the process. Writes do not wait for the process.
func (p *Process) Stdin() io.WriteCloser { return stdin{p} }

type stdin struct{ process *Process }

func (p stdin) Write(text []byte) (int, error) {
	for chunk := range slices.Chunk(text, chunkMax) {
		select {
		case p.process.in <- slices.Clone(chunk):
		case <-p.process.done:
			return 0, io.ErrClosedPipe
		}
	}
	return len(text), nil
}

// Close does nothing, because the bench stops a process with a signal rather than by closing its input.
func (p stdin) Close() error { return nil }

// Stdout returns the standard output of the process.
func (p *Process) Stdout() io.ReadCloser { return p.stdout }

// Stderr returns the standard error of the process.
func (p *Process) Stderr() io.ReadCloser { return p.stderr }

// Kill, Pause and Resume ask the worker to signal the process. They return immediately.
func (p *Process) Kill()   { p.command("kill") }
func (p *Process) Pause()  { p.command("pause") }
func (p *Process) Resume() { p.command("resume") }

// Wait waits for the process to exit and returns its status. The error is non-nil if the process was lost for an
// external reason, such as a silent worker.
func (p *Process) Wait() (status string, lost error) {
	<-p.done
	if p.end.Lost != "" {
		lost = errors.New(p.end.Lost)
	}
	return p.end.Status, lost
}

// CPU returns the CPU time that the process used, or 0 if it has not exited yet.
func (p *Process) CPU() time.Duration {
	select {
	case <-p.done:
		return p.end.CPU
	default:
		return 0
	}
}

// PeakBytes returns the peak memory of the process so far.
func (p *Process) PeakBytes() int64 {
	select {
	case peak := <-p.peaks:
		return peak
	case <-p.done:
		return p.end.Peak
	}
}

// Release kills the process if it is still running, and closes its output streams.
func (p *Process) Release() {
	select {
	case p.released <- struct{}{}:
	default:
	}
	_, _ = p.stdout.Close(), p.stderr.Close()
}
