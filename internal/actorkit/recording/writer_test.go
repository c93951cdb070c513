package recording

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"strings"
	"testing"
	"time"
)

type writerFunc func(p []byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func emptyHeader() Header { return Header{} }

var start = time.Now()

func clock() time.Duration { return time.Since(start) }

// input logs a step of two events.
func input(w *Writer, data []byte) {
	w.BeginInput(data)
	w.End()
}

func inBackground(f func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	return result
}

// await returns the next value of a channel. It fails the test if there is none after a generous timeout.
func await[T any](t *testing.T, what string, c <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-c:
	case <-time.After(30 * time.Second):
		t.Fatalf("timed out waiting for %s", what)
	}
	return value
}

func expectReason(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, expected an error about %q", err, want)
	}
}

// readAll returns the reader of a recording after its last step, and the number of steps.
func readAll(t *testing.T, file io.Reader) (r *Reader, steps int) {
	t.Helper()
	r, err := NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	for ; ; steps++ {
		if step, err := r.Next(); err != nil {
			t.Fatal(err)
		} else if step == nil {
			return r, steps
		}
	}
}

// A recording with a gap would replay wrongly, so even one dropped event must end it.
func TestOneDroppedEventEndsTheRecording(t *testing.T) {
	const capacity = 4 * maxChunkEvents
	for _, inputs := range []int{capacity / 2, capacity} {
		var file bytes.Buffer
		w := newWriter(WithLimits(&file, Limits{Events: capacity}), clock, DefaultSize)
		await(t, "logging without an encoder", inBackground(func() error {
			for range inputs {
				input(w, nil)
			}
			return nil
		}))
		w.start(&file, emptyHeader, nil)
		err := w.Close()
		r, steps := readAll(t, &file)
		if 2*inputs > capacity {
			expectReason(t, err, "the recorder could not keep up")
			expectReason(t, errors.New(r.Reason), "the recorder could not keep up")
		} else if err != nil || steps != inputs || !r.Closed {
			t.Errorf("%d of %d steps were recorded; closed: %t, %v", steps, inputs, r.Closed, err)
		}
	}
}

func TestCallbackMayCloseAfterEveryKindOfEnd(t *testing.T) {
	for want, c := range map[string]struct {
		to  io.Writer
		log func(*Writer)
	}{
		"size limit": {io.Discard, func(w *Writer) { input(w, make([]byte, 4096)) }},
		"on purpose": {io.Discard, func(w *Writer) { w.Abort("on purpose") }},
		// A failed write is reported even if no further event is logged.
		"disk full": {writerFunc(func([]byte) (int, error) { return 0, errors.New("disk full") }), func(*Writer) {}},
		"Goexit":    {writerFunc(func([]byte) (int, error) { runtime.Goexit(); return 0, nil }), func(*Writer) {}},
	} {
		t.Run(want, func(t *testing.T) {
			started, results := make(chan *Writer, 1), make(chan error, 2)
			w := NewWriter(c.to, emptyHeader, clock, 1024, func(reason error) {
				results <- reason
				results <- (<-started).Close()
			})
			started <- w
			c.log(w)
			expectReason(t, await(t, "the callback", results), want)
			expectReason(t, await(t, "Close in the callback", results), want)
			expectReason(t, await(t, "a second Close", inBackground(w.Close)), want)
		})
	}
}

func TestCallbackMayWaitForTheCallerOfClose(t *testing.T) {
	reasons := make(chan error)
	w := NewWriter(io.Discard, emptyHeader, clock, DefaultSize, func(reason error) { reasons <- reason })
	w.Abort("on purpose")
	expectReason(t, await(t, "Close", inBackground(w.Close)), "on purpose")
	expectReason(t, await(t, "the callback", reasons), "on purpose")
}

// A node logs the reason in the callback, and exits after Close.
func TestCloseWaitsForTheCallback(t *testing.T) {
	entered, returning := make(chan struct{}), make(chan struct{}, 1)
	w := NewWriter(io.Discard, emptyHeader, clock, DefaultSize, func(error) {
		close(entered)
		time.Sleep(20 * time.Millisecond)
		returning <- struct{}{}
	})
	w.Abort("on purpose")
	await(t, "the callback", entered)
	began := time.Now()
	expectReason(t, w.Close(), "on purpose")
	if len(returning) == 0 && time.Since(began) < callbackTimeout {
		t.Error("Close returned before both the callback and its timeout")
	}
}

func TestDestinationMayClose(t *testing.T) {
	var file bytes.Buffer
	started, closed := make(chan *Writer, 1), make(chan error, 1)
	w := NewWriter(writerFunc(func(p []byte) (int, error) {
		if file.Len() == 0 {
			closed <- (<-started).Close()
		}
		return file.Write(p)
	}), emptyHeader, clock, DefaultSize, nil)
	input(w, nil)
	started <- w
	if err := errors.Join(await(t, "Close in Write", closed), w.Close()); err != nil {
		t.Fatal(err)
	}
	if r, steps := readAll(t, &file); steps != 1 || !r.Closed {
		t.Errorf("the recording has %d steps, expected 1; closed: %t", steps, r.Closed)
	}
}
