package recording

import (
	"cmp"
	"io"
)

// Limits are the sizes of the queues of a [Writer]. A recording ends when either queue is full. A field that is zero
// has its default value.
type Limits struct {
	Events     int // the number of events that may wait for the encoder
	Flushes    int // the number of flushes that may wait for the disk
	FlushBytes int // the number of encoded bytes that causes a flush before it is due
}

// Limited is the destination of one recording, together with its limits. It lets a test fill the queues with a few
// events, even if another package calls [NewWriter].
type Limited struct {
	io.Writer
	limits  Limits
	stopped chan struct{}
}

// WithLimits returns a destination for which [NewWriter] uses the given limits.
func WithLimits(to io.Writer, l Limits) *Limited {
	return &Limited{Writer: to, stopped: make(chan struct{}), limits: Limits{
		Events:     cmp.Or(l.Events, 1<<18), // At full load, the encoder may be held up for some 100 ms.
		Flushes:    cmp.Or(l.Flushes, 256),
		FlushBytes: cmp.Or(l.FlushBytes, 256<<10),
	}}
}

// Stopped returns a channel that is closed when the recording takes no more events. Its file may still be incomplete.
func (l *Limited) Stopped() <-chan struct{} { return l.stopped }
