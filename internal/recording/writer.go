package recording

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"eddy/internal/goroutine"
)

// Actor stands for an actor in the events that a [Writer] receives.
type Actor struct {
	Path   string
	number uint64 // belongs to the encoder
}

// Ticket stands for a message, or for the start of an actor. An event that carries bytes has them in a Ticket too.
type Ticket struct {
	To     *Actor
	Data   []byte
	Stops  bool   // the message is a request to stop
	number uint64 // belongs to the encoder
}

type event struct {
	from   goroutine.Key
	ticket *Ticket
	value  int64
	op     Op
	flag   bool
}

// Writer writes a recording. Any goroutine may log events, and none of them ever waits: an encoder goroutine collects
// the events, and a second one writes the file. If either cannot keep up, the recording ends there with that reason.
type Writer struct {
	events  chan event
	urgent  chan struct{} // asks the encoder not to wait for its next flush
	closing chan struct{}
	encoder *encoder
	stopped chan struct{} // closed when the encoder takes no more events

	fileGoroutine goroutine.Key // the goroutine that calls the io.Writer and the callback; read after stopped is closed
	written       chan struct{} // closed when the file is complete
	err           error         // why the recording ended early; read after written is closed
	notified      chan struct{} // closed when the callback has returned, or is not needed
}

const (
	urgentAt = 1024 // the number of queued events that wakes the encoder early
	// flushEvery is how long an event may wait in memory, and so about how much a killed process loses.
	flushEvery = 50 * time.Millisecond
	// callbackTimeout is how long Close waits for the callback, which may itself be waiting for the caller of Close.
	callbackTimeout = time.Second
	closeBytes      = 512 // kept free for the reason of the end
	DefaultSize     = 256 << 20
)

// NewWriter starts a recording of at most bytesMax bytes. If it ends early, the Writer calls ended with the reason,
// from a goroutine of its own, after its last write. The queues have the default [Limits], unless to is from
// [WithLimits].
func NewWriter(to io.Writer, header func() Header, bytesMax int64, ended func(error)) *Writer {
	limited, ok := to.(*Limited)
	if !ok {
		limited = WithLimits(to, Limits{})
	}
	w := newWriter(limited, bytesMax)
	w.start(to, header, ended)
	return w
}

func newWriter(to *Limited, bytesMax int64) *Writer {
	limits := to.limits
	return &Writer{
		events: make(chan event, limits.Events), urgent: make(chan struct{}, 1),
		closing: make(chan struct{}, 1), stopped: to.stopped, written: make(chan struct{}), notified: make(chan struct{}),
		encoder: &encoder{
			threads: make(map[goroutine.Key]*thread), limits: limits, left: bytesMax - closeBytes,
			flushes: make(chan []byte, limits.Flushes+1),
		},
	}
}

// start starts the encoder and the goroutine that writes the file.
func (w *Writer) start(to io.Writer, header func() Header, ended func(error)) {
	key := make(chan goroutine.Key, 1)
	go func() {
		w.fileGoroutine = <-key
		w.encoder.run(w)
		close(w.stopped)
		close(w.encoder.flushes)
	}()
	go func() {
		key <- goroutine.Current()
		err := errors.New("the writer has called runtime.Goexit") // This is replaced if writeFile returns.
		defer func() { w.finish(err, ended) }()
		err = writeFile(to, header(), w.encoder.flushes)
	}()
}

// writeFile writes the header, and then the blocks until flushes is closed or a write fails.
func writeFile(to io.Writer, header Header, flushes <-chan []byte) error {
	text, err := json.Marshal(header)
	if err != nil {
		return err
	}
	if _, err := to.Write(appendBlocks([]byte(magic+version+"\n"), text)); err != nil {
		return err
	}
	for blocks := range flushes {
		if _, err := to.Write(blocks); err != nil {
			return err
		}
	}
	return nil
}

// finish publishes the result of the recording, and only then calls ended, so that ended may call Close.
func (w *Writer) finish(writeErr error, ended func(error)) {
	defer close(w.notified)
	if w.err = w.stopEncoder(); writeErr != nil {
		w.err = fmt.Errorf("the recording cannot be written: %w", writeErr)
	}
	close(w.written)
	if w.err != nil && ended != nil {
		ended(w.err)
	}
}

// stopEncoder waits until the encoder has flushed the queued events and stopped. It returns the reason if the encoder
// has stopped early. The encoder never waits for the file, so any goroutine may call stopEncoder.
func (w *Writer) stopEncoder() error {
	select {
	case w.closing <- struct{}{}:
	default:
	}
	<-w.stopped
	return w.encoder.err
}

// Close writes what has been logged so far, and ends the recording. Later events are ignored. If the recording has
// ended earlier, Close returns the reason, after waiting up to a second for the callback to return.
//
// The callback and the io.Writer may call Close too. It does not wait for them then.
func (w *Writer) Close() error {
	select {
	case <-w.notified: // The file's goroutine may have exited, and the caller may have its key now.
		return w.err
	default:
	}
	err := w.stopEncoder()
	if goroutine.Current() == w.fileGoroutine {
		select {
		case <-w.written:
			return w.err
		default: // The caller is the io.Writer.
			return err
		}
	}
	<-w.written
	select {
	case <-w.notified:
	case <-time.After(callbackTimeout):
	}
	return w.err
}

func (w *Writer) log(e event) {
	e.from = goroutine.Current()
	select {
	case w.events <- e:
	default: // The encoder notices that the channel has been full.
		return
	}
	if len(w.events) >= urgentAt && len(w.urgent) == 0 {
		select {
		case w.urgent <- struct{}{}:
		default:
		}
	}
}

// Begin begins a step of the calling goroutine at the given time since the start. A step of an actor ends the
// goroutine's previous step. A step of the kind [Reject] or [Input] interrupts it until [Writer.End].
func (w *Writer) Begin(op Op, t *Ticket, at time.Duration, evicted bool) {
	w.log(event{op: op, ticket: t, value: int64(at), flag: evicted})
}

// End ends the calling goroutine's innermost step.
func (w *Writer) End() { w.log(event{op: opEnd}) }

// Log adds a number to the calling goroutine's step.
func (w *Writer) Log(op Op, value int64) { w.log(event{op: op, value: value}) }

// LogTicket adds a [Send], a [Spawn] or [Data] to the calling goroutine's step. The ticket must not change afterwards.
func (w *Writer) LogTicket(op Op, t *Ticket) { w.log(event{op: op, ticket: t}) }

// Outside calls f, whose effects are not part of the calling goroutine's step.
func (w *Writer) Outside(f func()) {
	w.log(event{op: opSuspend})
	defer w.log(event{op: opResume})
	f()
}

// Abort ends the recording at this point, because a replay could not go further.
func (w *Writer) Abort(reason string) {
	w.log(event{op: opClose, ticket: &Ticket{Data: []byte(reason)}})
}

// encoder turns events into operations. It belongs to one goroutine.
type encoder struct {
	threads map[goroutine.Key]*thread // the goroutines that are in a step
	key     goroutine.Key             // the goroutine of the last event, whose thread is cached
	thread  *thread
	spare   []*thread

	steps, tickets, actors uint64 // how many of each there have been
	current                uint64 // the step to which operations go, plus one
	micros                 int64  // the time of the latest step

	payload []byte
	left    int64 // bytes that may still be written
	limits  Limits
	flushes chan []byte
	closed  bool
	err     error
}

// thread is the state of a goroutine that is in a step.
type thread struct {
	open      []uint64 // its steps, innermost last
	suspended int      // the length of open when it was suspended; 0 if it is not
	depth     int      // the number of nested suspensions
}

func (e *encoder) run(w *Writer) {
	timer := time.NewTimer(flushEvery)
	for closing := false; !e.closed; {
		select {
		case first := <-w.events:
			e.take(first, w)
			timer.Reset(flushEvery)
			for due := false; !due && !closing && !e.closed; {
				select {
				case <-w.urgent:
				case <-timer.C:
					due = true
				case <-w.closing:
					closing = true
				}
				e.drain(w)
			}
		case <-w.closing:
			closing = true
			e.drain(w)
		}
		if e.flush(); closing {
			e.close("")
		}
	}
}

func (e *encoder) drain(w *Writer) {
	for n := len(w.events); n > 0 && !e.closed; n-- {
		e.take(<-w.events, w)
	}
}

// take encodes an event that has just been received. If an event has been dropped, the channel was full at that time,
// and so it is nearly full after the next receive.
func (e *encoder) take(ev event, w *Writer) {
	if len(w.events) >= e.limits.Events-1 {
		e.close("the recorder could not keep up with the actors")
		return
	}
	if e.encode(ev); len(e.payload) >= e.limits.FlushBytes {
		e.flush()
	}
}

func (e *encoder) flush() {
	switch {
	case len(e.payload) == 0 || e.closed:
	case int64(len(e.payload)+blockHeadBytes) > e.left:
		e.payload = nil
		e.close("the recording has reached its size limit")
	case len(e.flushes) >= e.limits.Flushes:
		e.payload = nil
		e.close("the disk could not keep up with the recording")
	default:
		blocks := appendBlocks(nil, e.payload)
		e.left -= int64(len(blocks))
		e.flushes <- blocks
		e.payload = e.payload[:0]
	}
}

// close ends the recording. The reason is empty for an orderly end.
func (e *encoder) close(reason string) {
	if e.flush(); e.closed {
		return
	}
	if e.closed = true; reason != "" {
		e.err = errors.New(reason)
	}
	reason = reason[:min(len(reason), closeBytes/2)]
	e.op(opClose, uint64(len(reason)))
	e.flushes <- appendBlocks(nil, append(e.payload, reason...)) // The channel has one slot more than flush uses.
}

func (e *encoder) op(op Op, arg uint64) {
	e.payload = binary.AppendUvarint(e.payload, arg<<4|uint64(op))
}

func (e *encoder) switchTo(step uint64) {
	if e.current != step+1 {
		e.op(opSwitch, e.steps-1-step)
		e.current = step + 1
	}
}

func (e *encoder) end(t *thread) {
	e.switchTo(t.open[len(t.open)-1])
	e.op(opEnd, 0)
	t.open = t.open[:len(t.open)-1]
}

func (e *encoder) encode(ev event) {
	if ev.from != e.key {
		e.key, e.thread = ev.from, e.threads[ev.from]
	}
	switch t := e.thread; {
	case ev.op >= Receive && ev.op <= Input:
		e.begin(ev)
	case ev.op == opClose:
		e.close(string(ev.ticket.Data))
	case t != nil && ev.op == opSuspend:
		t.depth++
		t.suspended = max(t.suspended, len(t.open))
	case t != nil && ev.op == opResume:
		if t.depth--; t.depth == 0 {
			t.suspended = 0
		}
	case t == nil || t.suspended == len(t.open):
		e.stray(ev)
	case ev.op == opEnd:
		if e.end(t); len(t.open) == 0 {
			delete(e.threads, ev.from)
			e.thread, e.spare = nil, append(e.spare, t)
		}
	default:
		e.switchTo(t.open[len(t.open)-1])
		e.effect(ev)
	}
}

// stray handles an event that is not part of a step. Reading is harmless, but a replay could not repeat an effect.
func (e *encoder) stray(ev event) {
	switch {
	case ev.op == Send && ev.ticket.Stops:
		e.close("")
	case ev.op == Send:
		e.close(fmt.Sprintf("a goroutine that is neither an actor nor the input sent a message to actor %q", ev.ticket.To.Path))
	case ev.op == Spawn:
		e.close(fmt.Sprintf("a goroutine that is neither an actor nor the input spawned actor %q", ev.ticket.To.Path))
	case ev.op == Output:
		e.close("a goroutine that is neither an actor nor the input wrote output")
	}
}

func (e *encoder) begin(ev event) {
	t := e.thread
	switch {
	case t == nil:
		if n := len(e.spare); n > 0 {
			t, e.spare = e.spare[n-1], e.spare[:n-1]
		} else {
			t = &thread{}
		}
		e.thread, e.threads[ev.from] = t, t
	case ev.op != Reject && ev.op != Input:
		e.end(t)
	}
	switch ev.op {
	case Receive:
		e.op(Receive, e.tickets-1-ev.ticket.number)
	case Reject:
		arg := (e.tickets - 1 - ev.ticket.number) << 1
		if ev.flag {
			arg |= 1
		}
		e.op(Reject, arg)
	case Input:
		e.op(Input, uint64(len(ev.ticket.Data)))
		e.payload = append(e.payload, ev.ticket.Data...)
	default:
		e.op(ev.op, ev.ticket.To.number)
	}
	micros := ev.value / 1000
	e.payload, e.micros = binary.AppendVarint(e.payload, micros-e.micros), micros
	t.open = append(t.open, e.steps)
	e.steps++
	e.current = e.steps
}

func (e *encoder) effect(ev event) {
	switch t := ev.ticket; ev.op {
	case Spawn:
		t.To.number, t.number = e.actors, e.tickets
		e.actors++
		e.tickets++
		e.op(Spawn, uint64(Checksum([]byte(t.To.Path))))
	case Send:
		t.number = e.tickets
		e.tickets++
		e.op(Send, t.To.number)
	case Data:
		e.op(Data, uint64(len(t.Data)))
		e.payload = append(e.payload, t.Data...)
	case Output:
		e.op(Output, 0)
		e.payload = binary.LittleEndian.AppendUint32(e.payload, uint32(ev.value))
	case Clock, WallClock:
		e.op(ev.op, zigzag(ev.value-1000*e.micros))
	default:
		e.op(ev.op, uint64(ev.value))
	}
}
