package node

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/metrics"
	"eddy/actor/node/internal/tracing"
)

// liveInput is the goroutine that reads the input of a live node and drives its admitter.
type liveInput struct {
	admitter *admitter // nil while the goroutine blocks, and has left it in the slot
	slot     admitterSlot
	signals  *inputSignals

	src    io.Reader
	reads  chan readResult // the result of a read by another goroutine; see [liveInput.read]
	timer  *time.Timer
	tracer *tracing.Tracer      // may be nil
	busy   *metrics.ReaderMeter // may be nil
	meter  metrics.InputMeter   // may be nil
}

type readResult struct {
	n   int
	err error
}

// maxPause is the longest pause while messages are waiting. An actor that terminates does not wake the admitter.
const maxPause = 100 * time.Millisecond

// readInput is the body of the input's goroutine. It passes lines to the admitter until the input ends or the node
// exits.
//
// Only one goroutine at a time may use the admitter. readInput owns it at first. Whenever it blocks, and when it
// returns, it puts the admitter into slot, from which the node's exit and the check of the ledger take it.
func readInput(
	a *admitter, slot admitterSlot, signals *inputSignals, o Options, instruments *metrics.Instruments,
) error {
	l := &liveInput{
		admitter: a,
		slot:     slot,
		signals:  signals,
		src:      o.In,
		reads:    make(chan readResult, 1),
		timer:    time.NewTimer(admission.Never),
		tracer:   a.in.node.tracer,
		busy:     instruments.Reader,
		meter:    instruments.Input,
	}
	defer l.timer.Stop()

	// Even after a panic, the exit needs the admitter to drain the actors and to fail the open requests. Once Run has
	// returned, nobody would take it.
	err := callRecovering("stdin", func() error { return l.readAll(o.LineMax) })
	if !slot.hasExited() {
		l.pause()
	}
	return err
}

// readAll passes lines to the node until the input ends or the node exits.
func (l *liveInput) readAll(lineMax int) error {
	reader := newLineReader(l, lineMax)
	for {
		line, err := reader.Next()
		if l.slot.hasExited() {
			// A read cannot be interrupted, so it may return after Run. Its result is dropped.
			return nil
		}

		switch {
		case err == nil:
			l.receive(line)
			if err := l.admitter.in.fatalErr; err != nil { // The line was init, and the service has failed to start.
				return err
			}

		case errors.Is(err, io.EOF):
			l.finish()
			return nil

		default:
			tooLong, isTooLong := errors.AsType[*lineTooLongError](err)
			if !isTooLong {
				return fmt.Errorf("node: read standard input: %w", err)
			}
			// No input terminates the node. The ingress rejects the line, in a form that a recording can store.
			l.admitter.in.takeInput(encodeTooLong(tooLong))
		}
	}
}

// receive passes a line to the admitter, and waits while that is full.
func (l *liveInput) receive(line []byte) {
	m, err := l.admitter.in.reader.decoder.Decode(line)
	if err != nil {
		// A malformed line enters no mailbox, so it needs no admission. The ingress records and rejects it.
		l.admitter.in.takeInput(line)
		return
	}

	// The replies come first, so that the controller does not count finished requests against the new one.
	hasReplies := l.signals.passReplies(l.admitter)
	wasWoken := l.signals.takeWakeUp()
	mustServe := l.admitter.receive(&m, line)

	// A reply or a shorter queue may release an earlier message, even if the new one only queues up behind it. While
	// the admitter is full, the node reads no further, which slows down the input.
	hasChanged := hasReplies || wasWoken
	if mustServe || (hasChanged && l.admitter.controller.Len() > 0) {
		l.serveWhile(func() bool { return l.admitter.controller.IsFull() })
	}
}

// finish is called at the end of the input. It returns when no message waits in the admitter.
func (l *liveInput) finish() {
	if queued := len(l.admitter.preInit.messages); queued > 0 {
		// Init can no longer arrive, so these messages can never be served.
		const message = "the input ended before init: the first message must be init"
		l.admitter.in.node.log.Warn(message, zap.Int("unanswered", queued))
		l.admitter.rejectPreInit()
	}
	l.serveWhile(func() bool { return l.admitter.controller.Len() > 0 })
}

// Read implements [io.Reader].
func (l *liveInput) Read(p []byte) (n int, err error) {
	n, err = l.read(p)
	l.tracer.DidRead(err)
	return n, err
}

// read reads the input. While messages are waiting, another goroutine does that, so that this one can serve them.
func (l *liveInput) read(p []byte) (n int, err error) {
	if l.admitter.controller.Len() == 0 {
		// This is the usual case. There is nothing to serve, so this goroutine can block in the read itself.
		l.pause()
		defer l.resume()
		return l.src.Read(p)
	}

	go readOnce(l.src, p, l.reads, l.signals)
	l.serveWhile(func() bool { return len(l.reads) == 0 && l.admitter.controller.Len() > 0 })

	// The read may still be in progress if serveWhile has run out of waiting messages.
	l.pause()
	defer l.resume()
	select {
	case r := <-l.reads:
		return r.n, r.err
	case <-l.slot.exited:
		return 0, io.EOF
	}
}

// readOnce reads into p, and wakes the goroutine that waits for the result.
func readOnce(src io.Reader, p []byte, result chan<- readResult, signals *inputSignals) {
	// The recovery in readInput does not cover this goroutine.
	var r readResult
	panicked := callRecovering("stdin", func() error {
		r.n, r.err = src.Read(p)
		return nil
	})
	if panicked != nil {
		r.err = panicked
	}

	// The result must be there before the wake-up, or serveWhile could find none and block again.
	result <- r
	signals.wake()
}

// serveWhile serves the waiting messages once, and then for as long as the condition holds and the node runs.
func (l *liveInput) serveWhile(condition func() bool) {
	now := l.admitter.in.node.now
	for {
		retry := l.admitter.serve()
		if !condition() || l.slot.hasExited() {
			return
		}

		// A message can be released when a watched queue gets shorter, a request is finished, or the retry is due.
		l.pause()
		l.timer.Reset(min(retry-now(), maxPause))
		var reply admission.Reply
		select {
		case <-l.signals.woken:
		case reply = <-l.signals.replies:
		case <-l.timer.C:
		case <-l.slot.exited:
		}
		l.resume()

		// The reply can be passed on only now that this goroutine owns the admitter again.
		if reply != (admission.Reply{}) {
			l.admitter.controller.Replied(reply)
		}
		l.signals.passReplies(l.admitter)
	}
}

// pause puts the admitter into the slot, so that other goroutines can use it. It must be called before the goroutine
// blocks. That may last indefinitely, so it first publishes the trace records and the metrics.
func (l *liveInput) pause() {
	a := l.admitter
	l.tracer.FlushInput()
	l.meter.Publish(&a.report.Input, a.controller.Len(), a.controller.Bytes())
	l.busy.Pause()

	l.admitter = nil
	l.slot.lend(a)
}

// resume takes the admitter back. If an orderly stop has kept it, the goroutine exits together with the node, because
// none of its callers can continue without the admitter.
func (l *liveInput) resume() {
	l.admitter = l.slot.take()
	if l.admitter == nil {
		runtime.Goexit()
	}
	l.busy.Resume()
}
