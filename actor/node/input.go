package node

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/lines"
	"eddy/actor/node/internal/metrics"
)

// liveInput is the goroutine that reads the input of a live node and drives its edge.
type liveInput struct {
	edge   *edge
	src    io.Reader
	record func([]byte) // passes an input to the ingress, and records it if the node is recorded
	stop   <-chan struct{}
	busy   *metrics.ReaderMeter // may be nil
	meter  metrics.InputMeter   // may be nil

	idle        chan struct{} // holds a token while another goroutine may borrow the edge
	drained     chan struct{} // closed when the drain has kept the edge, and no longer uses it
	woken       chan struct{}
	replies     chan admission.Reply
	lostReplies chan struct{} // holds a token if replies was full
	reads       chan readResult
	timer       *time.Timer
	willCheck   bool // checkLedger is scheduled
}

type readResult struct {
	n   int
	err error
}

const (
	// replyCapacity is the number of replies that may be reported while the input's goroutine does not run.
	replyCapacity = 4096
	// maxPause is the longest pause while messages are waiting. An actor that terminates does not wake the edge.
	maxPause = 100 * time.Millisecond
)

func newLiveInput(in *ingress, o Options, record func([]byte), instruments *metrics.Instruments, stop <-chan struct{}) *liveInput {
	e := in.node.edge
	l := &liveInput{
		edge: e, src: o.In, record: record, stop: stop, busy: instruments.Reader, meter: instruments.Input,
		woken: make(chan struct{}, 1), replies: make(chan admission.Reply, replyCapacity), lostReplies: make(chan struct{}, 1),
		reads: make(chan readResult, 1), timer: time.NewTimer(admission.Never),
		idle: make(chan struct{}, 1), drained: make(chan struct{}),
	}
	e.wake = func() { raise(l.woken) }
	e.replied = func(r admission.Reply) {
		select {
		case l.replies <- r:
		default:
			raise(l.lostReplies)
		}
	}
	if in.node.recorded {
		e.pass = func(d *delivery) {
			in.decoded = d
			record(d.encode())
			in.decoded = nil
		}
	}
	return l
}

// raise puts a token into a channel with one slot, unless it holds one.
func raise(signal chan<- struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}

// run calls readAll, and lends the edge when that has returned.
func (l *liveInput) run(lineMax int) error {
	err := callRecovering("stdin", func() error { return l.readAll(lineMax) })
	if !isClosed(l.stop) {
		l.pause()
	}
	return err
}

// readAll passes lines to the node until the input ends or the node exits.
func (l *liveInput) readAll(lineMax int) error {
	defer l.timer.Stop()
	in, reader := l.edge.in, lines.NewReader(l, lineMax)
	for {
		line, err := reader.Next()
		if isClosed(l.stop) {
			return nil
		}
		switch {
		case err == nil:
			if l.receive(line); in.fatalErr != nil {
				return in.fatalErr
			}
		case errors.Is(err, io.EOF):
			if queued := len(l.edge.preInit.messages); queued > 0 {
				in.node.log.Warn("the input ended before init: the first message must be init", zap.Int("unanswered", queued))
				l.edge.rejectPreInit()
			}
			l.serveWhile(func() bool { return l.edge.Len() > 0 })
			return nil
		default:
			tooLong := new(lines.TooLongError)
			if !errors.As(err, &tooLong) {
				return fmt.Errorf("node: read standard input: %w", err)
			}
			l.record(encodeTooLong(tooLong))
		}
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// receive passes a line to the edge, and waits while that is full.
func (l *liveInput) receive(line []byte) {
	m, err := l.edge.in.reader.decoder.Decode(line)
	if err != nil {
		l.record(line) // The ingress rejects it.
		return
	}
	hasChanged := len(l.replies) > 0
	l.countReplies()
	if len(l.woken) > 0 {
		<-l.woken
		hasChanged = true
	}
	if l.edge.receive(&m, line) || hasChanged && l.edge.Len() > 0 {
		l.serveWhile(l.edge.IsFull)
	}
}

// countReplies tells the edge about the replies that the actors have sent.
func (l *liveInput) countReplies() {
	for range len(l.replies) {
		l.edge.Replied(<-l.replies)
	}
	if len(l.lostReplies) > 0 {
		<-l.lostReplies
		l.edge.ForgetRequests()
	}
}

// Read implements [io.Reader].
func (l *liveInput) Read(p []byte) (n int, err error) {
	n, err = l.read(p)
	l.edge.in.node.tracer.DidRead(err)
	return n, err
}

// read reads the input. While messages are waiting, another goroutine does that, so that this one can serve them.
func (l *liveInput) read(p []byte) (n int, err error) {
	if l.edge.Len() == 0 {
		l.pause()
		defer l.resume()
		return l.src.Read(p)
	}
	go func() {
		var r readResult
		if panicked := callRecovering("stdin", func() error { r.n, r.err = l.src.Read(p); return nil }); panicked != nil {
			r.err = panicked
		}
		l.reads <- r
		raise(l.woken)
	}()
	l.serveWhile(func() bool { return len(l.reads) == 0 && l.edge.Len() > 0 })
	l.pause()
	defer l.resume()
	select {
	case r := <-l.reads:
		return r.n, r.err
	case <-l.stop:
		return 0, io.EOF
	}
}

// serveWhile serves the waiting messages once, and then for as long as the condition holds and the node runs.
func (l *liveInput) serveWhile(condition func() bool) {
	for retry := l.edge.serve(); condition() && !isClosed(l.stop); retry = l.edge.serve() {
		l.pause()
		l.timer.Reset(min(retry-l.edge.in.node.now(), maxPause))
		var reply admission.Reply
		select {
		case <-l.woken:
		case reply = <-l.replies:
		case <-l.timer.C:
		case <-l.stop:
		}
		l.resume()
		if reply != (admission.Reply{}) {
			l.edge.Replied(reply)
		}
		l.countReplies()
	}
}

// pause must be called before the goroutine blocks. It must not use the edge again until it has called resume.
func (l *liveInput) pause() {
	l.edge.in.node.tracer.FlushInput()
	l.meter.Publish(&l.edge.report.Input, l.edge.Len(), l.edge.Bytes())
	l.busy.Pause()
	l.lendEdge()
}

// lendEdge lets another goroutine take the edge. It keeps the ledger checked even if no more input arrives.
func (l *liveInput) lendEdge() {
	if !l.willCheck && !l.edge.in.node.ledger.isEmpty() {
		l.willCheck = true
		time.AfterFunc(ledgerInterval, l.checkLedger)
	}
	raise(l.idle)
}

func (l *liveInput) checkLedger() {
	if n := l.edge.in.node; l.takeEdge() {
		n.ledger.check(n, n.now())
		l.willCheck = false
		l.lendEdge()
	}
}

// resume takes the edge back. If an orderly stop has kept it, the goroutine exits together with the node.
func (l *liveInput) resume() {
	if !l.takeEdge() {
		runtime.Goexit()
	}
	l.busy.Resume()
}

// takeEdge waits until no other goroutine uses the edge. It returns false if the node exits first.
func (l *liveInput) takeEdge() bool {
	select {
	case <-l.idle:
		return !isClosed(l.stop)
	case <-l.stop:
		return false
	}
}
