package remote

import (
	"encoding/binary"
	"io"

	"github.com/nats-io/nats.go"
)

const chunkMax = 256 << 10 // bytes

// chunkWriter sends a byte stream as numbered messages. It is not safe for concurrent use.
type chunkWriter struct {
	nc      *nats.Conn
	subject string
	number  uint64
}

// send sends a chunk. If NATS loses it, the receiver notices the gap when the next chunk arrives. The writer therefore
// periodically sends an empty chunk, which carries the next number without consuming it.
func (w *chunkWriter) send(chunk []byte) {
	payload := binary.BigEndian.AppendUint64(make([]byte, 0, len(chunk)+8), w.number)
	if len(chunk) > 0 {
		w.number++
	}
	_ = w.nc.Publish(w.subject, append(payload, chunk...)) // a failure is detected like any other lost chunk
}

// chunkReader forwards the chunks of a stream and detects missing ones.
type chunkReader struct {
	to     io.Writer
	number uint64
	broken bool
}

// take forwards a chunk. It returns false if an earlier chunk is missing, and for every chunk after that.
func (r *chunkReader) take(payload []byte) bool {
	if r.broken || len(payload) < 8 || binary.BigEndian.Uint64(payload) != r.number {
		r.broken = true
		return false
	}
	if chunk := payload[8:]; len(chunk) > 0 {
		r.number++
		_, _ = r.to.Write(chunk) // fails if the reader is gone
	}
	return true
}
