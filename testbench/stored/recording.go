package stored

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/testbench/cluster/network"
	"eddy/trace"
	"eddy/workload/history"
)

// Files of a run, in its directory.
const (
	HistoryFile  = trace.HistoryFile
	MessagesFile = trace.MessagesFile
	ResultsFile  = trace.ResultsFile
	PlotFile     = "latency.svg"
	LogDir       = trace.LogDir
)

// Recording writes a run to its files while it happens. history.jsonl has the entries of the history, and
// messages.jsonl an object for each event of a message:
//
//	{"time":1000,"type":"send","id":0,"src":"c0","dest":"n0","body":{"type":"init",...}}
//	{"time":1200,"type":"recv","id":0,"src":"c0","dest":"n0"}
//	{"time":1300,"type":"lost","id":9,"src":"n0","dest":"n1","why":"partition"}
//
// Times are nanoseconds since the start of the run. In clusters of thousands of nodes, init and topology would take
// gigabytes. So of client requests above wholeBytesMax, only the first of each type has its body, and the others only
// type and length:
//
//	{"time":1000,"type":"send","id":7,"src":"c7","dest":"n7","body":{"type":"init"},"body_bytes":98912}
//
// A reply with a long list has only what the node has not sent to a client before. The history has the rest.
type Recording struct {
	ops, messages *stream
	encoder       history.Encoder
	whole         []string // first bytes of the long requests recorded whole
	sample        sampling
}

// sampling limits the recorded messages. When the files of the run have bytesMax, only one in sampledOneIn follows, and
// from 1.25 times that on none.
type sampling struct {
	bytesMax int64         // 0: no limit
	from     time.Duration // start of the sampling
	lastID   int64         // of the messages sent so far
	fromID   int64         // of the first message after from
	omitted  int64         // messages without any record
}

const sampledOneIn = 1000

// WholeBytesMax is the length of the longest request that is always recorded whole. It suffices for a thousand nodes.
const WholeBytesMax = 64 << 10

// NewRecording creates the files in a directory. They get about bytesMax bytes, or more if the history alone has them: it
// is always whole. 0 is no limit.
func NewRecording(dir string, bytesMax int64) (*Recording, error) {
	return NewRecordingTo(func(name string) (io.WriteCloser, error) { return os.Create(filepath.Join(dir, name)) }, bytesMax)
}

// NewRecordingTo is [NewRecording] with a function that creates the files.
func NewRecordingTo(create func(name string) (io.WriteCloser, error), bytesMax int64) (*Recording, error) {
	ops, err := openStream(create, HistoryFile)
	if err != nil {
		return nil, err
	}
	messages, err := openStream(create, MessagesFile)
	if err != nil {
		return nil, errors.Join(err, ops.close(HistoryFile))
	}
	return &Recording{ops: ops, messages: messages, sample: sampling{bytesMax: bytesMax}}, nil
}

// Op records an entry of the history.
func (r *Recording) Op(op history.Op) {
	r.ops.buffer = r.encoder.Append(r.ops.buffer, op)
	r.ops.line()
}

// KnowsLists says that a Recording records what the elements of a [history.List] add to those before.
func (r *Recording) KnowsLists() {}

// Sent records that a message was sent.
func (r *Recording) Sent(at time.Duration, m *network.Message) {
	r.sample.lastID = m.ID
	if !r.wanted(at, m) {
		r.sample.omitted++
		return
	}
	r.message(at, "send", m)
	r.messages.buffer = append(r.messages.buffer, `,"body":`...)
	if begin, again := r.recordedWhole(m); again {
		r.messages.buffer = append(append(r.messages.buffer, begin...), `},"body_bytes":`...)
		r.messages.buffer = strconv.AppendInt(r.messages.buffer, int64(len(m.Body)), 10)
	} else {
		r.messages.buffer = append(r.messages.buffer, m.Body...)
		if m.Reply != nil && m.Reply.Lacks.Bytes > 0 {
			r.messages.buffer = append(r.messages.buffer, `,"body_bytes":`...)
			r.messages.buffer = strconv.AppendInt(r.messages.buffer, int64(len(m.Body)+m.Reply.Lacks.Bytes), 10)
		}
	}
	r.endMessage()
}

// recordedWhole reports whether a long request with the same type was recorded whole, and returns the start of both:
// their type, as the test bench writes it.
func (r *Recording) recordedWhole(m *network.Message) (begin string, again bool) {
	if len(m.Body) <= WholeBytesMax || !wire.IsClient(m.Src) {
		return "", false
	}
	typ, _, fields := bytes.Cut(m.Body, []byte{','})
	if !fields || !bytes.HasPrefix(typ, []byte(`{"type":"`)) {
		return "", false
	}
	begin = string(typ)
	if slices.Contains(r.whole, begin) {
		return begin, true
	}
	r.whole = append(r.whole, begin)
	return begin, false
}

// Received records that a message was delivered.
func (r *Recording) Received(at time.Duration, m *network.Message) {
	if !r.wanted(at, m) {
		return
	}
	r.message(at, "recv", m)
	r.endMessage()
}

// Lost records that a message was lost, and why.
func (r *Recording) Lost(at time.Duration, m *network.Message, why string) {
	if !r.wanted(at, m) {
		return
	}
	r.message(at, "lost", m)
	r.messages.buffer = jsontext.AppendString(append(r.messages.buffer, `,"why":`...), why)
	r.endMessage()
}

func (r *Recording) message(at time.Duration, kind string, m *network.Message) {
	b := append(r.messages.buffer, `{"time":`...)
	b = strconv.AppendInt(b, int64(at), 10)
	b = append(append(append(b, `,"type":"`...), kind...), `","id":`...)
	b = strconv.AppendInt(b, m.ID, 10)
	b = jsontext.AppendString(append(b, `,"src":`...), m.Src)
	r.messages.buffer = jsontext.AppendString(append(b, `,"dest":`...), m.Dest)
}

func (r *Recording) endMessage() {
	r.messages.buffer = append(r.messages.buffer, "}\n"...)
	r.messages.line()
}

// bytes returns how many bytes the files have.
func (r *Recording) bytes() int64 { return r.ops.bytes + r.messages.bytes }

// wanted reports whether to record a message. Where the sampling begins it writes a line:
//
//	{"time":9000,"type":"sampled","every":1000}
func (r *Recording) wanted(at time.Duration, m *network.Message) bool {
	if r.sample.bytesMax == 0 || r.bytes() < r.sample.bytesMax {
		return true
	}
	if r.sample.from == 0 {
		r.sample.from, r.sample.fromID = max(at, 1), r.sample.lastID
		b := append(r.messages.buffer, `{"time":`...)
		b = strconv.AppendInt(b, int64(at), 10)
		b = strconv.AppendInt(append(b, `,"type":"sampled","every":`...), sampledOneIn, 10)
		r.messages.buffer = b
		r.endMessage()
	}
	before := m.ID < r.sample.fromID // messages that were in flight are recorded to their end
	return before || m.ID%sampledOneIn == 0 && r.bytes() < r.sample.bytesMax+r.sample.bytesMax/4
}

// Warning says that not all messages were recorded. It is empty if they were.
func (r *Recording) Warning() string {
	if r.sample.from == 0 {
		return ""
	}
	return fmt.Sprintf("The recorded history and messages reached %d MiB at %.3f s. %s contains only a sample of the later messages and omits %d of them, so explanations of a failure may be wrong. --store-max sets the limit.",
		r.sample.bytesMax>>20, r.sample.from.Seconds(), MessagesFile, r.sample.omitted)
}

// Flush writes buffered records, unless it would have to wait for the disk.
func (r *Recording) Flush() {
	r.ops.flush()
	r.messages.flush()
}

// Close completes the files. The error says which of them is not complete.
func (r *Recording) Close() error {
	return errors.Join(r.ops.close(HistoryFile), r.messages.close(MessagesFile))
}

// stream writes lines to a file on its own goroutine, so that the owner does not wait for the disk. The owner appends
// to buffer, which goes to the goroutine in chunks. It waits only if streamChunksMax chunks are queued.
type stream struct {
	buffer []byte
	bytes  int64 // of all complete lines
	ended  int   // bytes of complete lines in buffer
	chunks chan []byte
	result chan error
}

const (
	streamChunkBytes = 64 << 10
	streamChunksMax  = 256
)

func openStream(create func(name string) (io.WriteCloser, error), name string) (*stream, error) {
	file, err := create(name)
	if err != nil {
		return nil, err
	}
	s := &stream{chunks: make(chan []byte, streamChunksMax), result: make(chan error, 1)}
	go s.write(file)
	return s, nil
}

// write writes chunks until the channel closes. After an error it discards the rest and returns the error at the end.
func (s *stream) write(file io.WriteCloser) {
	var failed error
	for chunk := range s.chunks {
		if failed == nil {
			_, failed = file.Write(chunk)
		}
	}
	if err := file.Close(); failed == nil {
		failed = err
	}
	s.result <- failed
}

// line completes a line that the owner has appended to buffer, with its line feed.
func (s *stream) line() {
	s.bytes += int64(len(s.buffer) - s.ended)
	s.ended = len(s.buffer)
	if len(s.buffer) >= streamChunkBytes {
		s.chunks <- s.buffer
		s.renew()
	}
}

func (s *stream) renew() {
	s.buffer, s.ended = make([]byte, 0, streamChunkBytes+streamChunkBytes/4), 0
}

// flush queues the buffer, unless the queue is full.
func (s *stream) flush() {
	if len(s.buffer) == 0 {
		return
	}
	select {
	case s.chunks <- s.buffer:
		s.renew()
	default:
	}
}

// close writes the rest and returns the first error.
func (s *stream) close(name string) error {
	if len(s.buffer) > 0 {
		s.chunks <- s.buffer
		s.buffer = nil
	}
	close(s.chunks)
	if err := <-s.result; err != nil {
		return fmt.Errorf("%s is incomplete: %w", name, err)
	}
	return nil
}
