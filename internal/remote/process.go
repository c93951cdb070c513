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
	p := &Process{
		nc:       c.nc,
		token:    rand.Text(),
		worker:   worker,
		in:       make(chan []byte),
		signs:    make(chan int64, 1),
		ends:     make(chan processState, 2),
		released: make(chan struct{}, 1),
		peaks:    make(chan int64),
		done:     make(chan struct{}),
	}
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
	stdout := chunkReader{to: p.out}
	stderr := chunkReader{to: p.err}
	handlers := map[string]nats.MsgHandler{
		p.subject("from.*"): func(m *nats.Msg) { p.receiveOutput(m, &stdout, &stderr) },
		p.subject("up"):     p.receiveHeartbeat,
	}

	for subject, handler := range handlers {
		s, err := p.nc.Subscribe(subject, handler)
		if err != nil {
			return err
		}
		_ = s.SetPendingLimits(-1, -1)
		p.subscriptions = append(p.subscriptions, s)
	}
	return nil
}

// receiveOutput handles a chunk of the process's output, or the report of its exit.
func (p *Process) receiveOutput(m *nats.Msg, stdout, stderr *chunkReader) {
	ok := true
	switch m.Subject[strings.LastIndexByte(m.Subject, '.')+1:] {
	case "out":
		ok = stdout.take(m.Data)
	case "err":
		ok = stderr.take(m.Data)
	case "end":
		var end processState
		if json.Unmarshal(m.Data, &end) == nil {
			p.finish(end)
		}
	}

	if !ok {
		p.finish(processState{Lost: "NATS lost part of its output"})
	}
}

// receiveHeartbeat passes a heartbeat to run, unless the previous one is still queued.
func (p *Process) receiveHeartbeat(m *nats.Msg) {
	var s processState
	if json.Unmarshal(m.Data, &s) == nil {
		offer(p.signs, s.Peak)
	}
}

// finish reports that the process has exited. Only the first report has an effect.
func (p *Process) finish(end processState) { offer(p.ends, end) }

// run forwards input to the process and sends keepalives to the worker, until the process exits.
func (p *Process) run(silence time.Duration) {
	in := chunkWriter{nc: p.nc, subject: p.subject("in")}
	keepalive := time.NewTicker(silence / signsPerSilence)
	defer keepalive.Stop()
	timeout := time.NewTimer(silence)
	defer timeout.Stop()

	peak := int64(0)
	for {
		select {
		case peak = <-p.signs:
			timeout.Reset(silence)
		case p.peaks <- peak:
		case chunk := <-p.in:
			in.send(chunk)
		case <-keepalive.C:
			p.command("stay")
			in.send(nil)
		case end := <-p.ends:
			p.close(end, peak)
			return
		case <-timeout.C:
			p.command("kill")
			p.close(processState{Lost: fmt.Sprintf("worker %s has been silent for %v", p.worker, silence)}, peak)
			return
		case <-p.released:
			p.command("kill")
			p.close(processState{Status: "released"}, peak)
			return
		}
	}
}

// close records how the process has exited, and releases its subscriptions and pipes. The argument peak is the peak
// memory in the last heartbeat.
func (p *Process) close(end processState, peak int64) {
	p.end = end
	p.end.Peak = max(end.Peak, peak)

	for _, s := range p.subscriptions {
		_ = s.Unsubscribe()
	}
	_ = p.out.Close()
	_ = p.err.Close()
	close(p.done)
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
	offer(p.released, struct{}{})
	_ = p.stdout.Close()
	_ = p.stderr.Close()
}
