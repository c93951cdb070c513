package recording

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"eddy/internal/actorkit/goroutine"
)

// Writer writes a recording. Any goroutine may log events, and none of them waits for the recording: an encoder
// goroutine merges the logs, and a second one writes the file. If either cannot keep up, the recording ends there with
// that reason.
type Writer struct {
	clock       func() time.Duration      // returns the time since the start
	current     goroutine.Local[eventLog] // the log of the step that a goroutine is in
	outsideLog  *eventLog                 // the log for steps outside the actors, such as inputs
	outside     chan *eventLog            // holds outsideLog while no goroutine is in such a step
	chunkEvents int                       // the size of a full-sized chunk

	changed       chan *eventLog // logs that have published events since the encoder last read them
	waiting       chan struct{}  // holds a token for each full-sized chunk that is full and not encoded yet
	free          chan *chunk    // full-sized chunks for reuse
	writtenBlocks chan []byte    // buffers for reuse that the file has taken
	urgent        chan struct{}  // asks the encoder not to wait for its next flush
	overflowed    chan struct{}  // holds a token once an event has been lost
	closing       chan struct{}
	encoder       *encoder
	stopped       chan struct{} // closed when the encoder takes no more events

	fileGoroutine goroutine.Key // the goroutine that calls the io.Writer and the callback; read after stopped is closed
	written       chan struct{} // closed when the file is complete
	err           error         // why the recording ended early; read after written is closed
	notified      chan struct{} // closed when the callback has returned, or is not needed
}

const (
	// callbackTimeout is how long Close waits for the callback, which may itself be waiting for the caller of Close.
	callbackTimeout = time.Second
	closeBytes      = 512 // kept free for the reason of the end
	maxChunkEvents  = 128
	DefaultSize     = 256 << 20
)

// NewWriter starts a recording of at most bytesMax bytes, whose steps get their times from clock. If it ends early, the
// Writer calls ended with the reason, from a goroutine of its own, after its last write. The queues have the default
// [Limits], unless to is from [WithLimits].
func NewWriter(
	to io.Writer, header func() Header, clock func() time.Duration, bytesMax int64, ended func(error),
) *Writer {
	limited, ok := to.(*Limited)
	if !ok {
		limited = WithLimits(to, Limits{})
	}
	w := newWriter(limited, clock, bytesMax)
	w.start(to, header, ended)
	return w
}

func newWriter(to *Limited, clock func() time.Duration, bytesMax int64) *Writer {
	limits := to.limits
	chunkEvents := min(maxChunkEvents, limits.Events)
	w := &Writer{
		clock:         clock,
		current:       goroutine.NewLocal[eventLog](),
		outside:       make(chan *eventLog, 1),
		chunkEvents:   chunkEvents,
		changed:       make(chan *eventLog, limits.Events/firstChunkEvents+1),
		waiting:       make(chan struct{}, limits.Events/chunkEvents-1),
		free:          make(chan *chunk, 16*urgentChunks),
		writtenBlocks: make(chan []byte, 2),
		urgent:        make(chan struct{}, 1),
		overflowed:    make(chan struct{}, 1),
		closing:       make(chan struct{}, 1),
		stopped:       to.stopped,
		written:       make(chan struct{}),
		notified:      make(chan struct{}),
	}

	w.outsideLog = w.newLog()
	w.outside <- w.outsideLog
	w.encoder = &encoder{
		w:       w,
		limits:  limits,
		left:    bytesMax - closeBytes,
		flushes: make(chan []byte, limits.Flushes+1),
	}
	return w
}

// start starts the encoder and the goroutine that writes the file.
func (w *Writer) start(to io.Writer, header func() Header, ended func(error)) {
	key := make(chan goroutine.Key, 1)
	go func() {
		w.fileGoroutine = <-key
		w.encoder.run()
		close(w.stopped)
		close(w.encoder.flushes)
	}()
	go func() {
		key <- goroutine.Current()
		err := errors.New("the writer has called runtime.Goexit") // This is replaced if writeFile returns.
		defer func() { w.finish(err, ended) }()
		err = w.writeFile(to, header())
	}()
}

// writeFile writes the header, and then the blocks until the encoder has stopped or a write fails.
func (w *Writer) writeFile(to io.Writer, header Header) error {
	text, err := json.Marshal(header)
	if err != nil {
		return err
	}
	if _, err := to.Write(appendBlocks([]byte(magic+version+"\n"), text)); err != nil {
		return err
	}
	for blocks := range w.encoder.flushes {
		if _, err := to.Write(blocks); err != nil {
			return err
		}
		offer(w.writtenBlocks, blocks)
	}
	return nil
}

// finish publishes the result of the recording, and only then calls ended, so that ended may call Close.
func (w *Writer) finish(writeErr error, ended func(error)) {
	defer close(w.notified)
	w.err = w.stopEncoder()
	if writeErr != nil {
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
	offer(w.closing, struct{}{})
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
