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
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/internal/stored/ending"
	"eddy/trace"
	"eddy/workload/history"
)

// These are the names of the files in a run's directory.
const (
	HistoryFile  = trace.HistoryFile
	MessagesFile = trace.MessagesFile
	ResultsFile  = trace.ResultsFile
	PlotFile     = "latency.svg"
	ErrorFile    = ending.ErrorFile // the reason why the run has no results
	LogDir       = trace.LogDir
)

// Recording writes a run to its files while the run is in progress. The file history.jsonl holds the entries of the
// history, and messages.jsonl holds an object for each time that a message is sent, received or lost:
//
//	{"time":1000,"type":"send","id":0,"src":"c0","dest":"n0","body":{"type":"init",...}}
//	{"time":1200,"type":"recv","id":0,"src":"c0","dest":"n0"}
//	{"time":1300,"type":"lost","id":9,"src":"n0","dest":"n1","why":"partition"}
//
// Times are in nanoseconds since the start of the run. In clusters with thousands of nodes, the init and topology
// messages would take up gigabytes. Therefore, among the client requests that are longer than [WholeBytesMax], only the
// first of each type is recorded with its body. For the others, only the type and the length are recorded:
//
//	{"time":1000,"type":"send","id":7,"src":"c7","dest":"n7","body":{"type":"init"},"body_bytes":98912}
//
// A reply that contains a long list is recorded with only the elements that the node has not previously sent to a
// client. The history has the rest.
type Recording struct {
	ops, messages *stream
	encoder       history.Encoder
	whole         []string // the type prefixes of the long requests that have been recorded in full
	sample        sampling
}

// sampling limits how many messages are recorded. Once the run's files reach bytesMax, only one message in sampledOneIn
// is recorded. Once they reach 1.25 times bytesMax, no new messages are recorded.
type sampling struct {
	bytesMax int64         // 0 means no limit
	from     time.Duration // when sampling began
	lastID   int64         // ID of the most recently sent message
	fromID   int64         // ID of the first message that is subject to sampling
	omitted  int64         // number of messages that were not recorded at all
}

const sampledOneIn = 1000

// WholeBytesMax is the maximum length of a request that is always recorded in full. It is enough for a cluster of a
// thousand nodes.
const WholeBytesMax = 64 << 10

// NewRecording creates a run's files in dir. Their total size is limited to about bytesMax bytes, but may be larger
// because the history is always recorded in full. A bytesMax of 0 means no limit.
func NewRecording(dir string, bytesMax int64) (*Recording, error) {
	create := func(name string) (io.WriteCloser, error) { return os.Create(filepath.Join(dir, name)) }
	return NewRecordingTo(create, bytesMax)
}

// NewRecordingTo is like [NewRecording], but calls create to create the files.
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

// KnowsLists is a marker method. It indicates that a Recording understands a [history.List], and records only the
// elements that the list adds to earlier ones.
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
		r.messages.buffer = append(r.messages.buffer, begin...)
		r.messages.buffer = append(r.messages.buffer, `},"body_bytes":`...)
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

// recordedWhole reports whether m is a long client request and another long request of the same type has already been
// recorded in full. It also returns the prefix that the two share, which is the type field as the test bench writes it.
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
	r.messages.buffer = append(r.messages.buffer, `,"why":`...)
	r.messages.buffer = jsontext.AppendString(r.messages.buffer, why)
	r.endMessage()
}

func (r *Recording) message(at time.Duration, kind string, m *network.Message) {
	b := append(r.messages.buffer, `{"time":`...)
	b = strconv.AppendInt(b, int64(at), 10)
	b = append(b, `,"type":"`...)
	b = append(b, kind...)
	b = append(b, `","id":`...)
	b = strconv.AppendInt(b, m.ID, 10)

	b = append(b, `,"src":`...)
	b = jsontext.AppendString(b, m.Src)
	b = append(b, `,"dest":`...)
	r.messages.buffer = jsontext.AppendString(b, m.Dest)
}

func (r *Recording) endMessage() {
	r.messages.buffer = append(r.messages.buffer, "}\n"...)
	r.messages.line()
}

// bytes returns the total size of the files.
func (r *Recording) bytes() int64 { return r.ops.bytes + r.messages.bytes }

// wanted reports whether m should be recorded. Once the recording reaches its size limit, only a sample of the
// messages is kept, and wanted marks the start of the sampling with a line such as:
//
//	{"time":9000,"type":"sampled","every":1000}
func (r *Recording) wanted(at time.Duration, m *network.Message) bool {
	if r.sample.bytesMax == 0 || r.bytes() < r.sample.bytesMax {
		return true
	}

	if r.sample.from == 0 {
		r.sample.from = max(at, 1)
		r.sample.fromID = r.sample.lastID

		b := append(r.messages.buffer, `{"time":`...)
		b = strconv.AppendInt(b, int64(at), 10)
		b = append(b, `,"type":"sampled","every":`...)
		r.messages.buffer = strconv.AppendInt(b, sampledOneIn, 10)
		r.endMessage()
	}

	// Messages that were already in flight are recorded until they are delivered or lost.
	if m.ID < r.sample.fromID {
		return true
	}
	return m.ID%sampledOneIn == 0 && r.bytes() < r.sample.bytesMax+r.sample.bytesMax/4
}

// Warning returns a warning if some messages were not recorded, and "" otherwise.
func (r *Recording) Warning() string {
	if r.sample.from == 0 {
		return ""
	}
	return fmt.Sprintf("The recorded history and messages reached %d MiB at %.3f s. %s contains only a sample of the "+
		"later messages and omits %d of them, so explanations of a failure may be wrong. --store-max sets the limit.",
		r.sample.bytesMax>>20, r.sample.from.Seconds(), MessagesFile, r.sample.omitted)
}

// Flush writes buffered records, unless it would have to wait for the disk.
func (r *Recording) Flush() {
	r.ops.flush()
	r.messages.flush()
}

// Close writes any buffered records and closes the files. The error identifies any file that is incomplete.
func (r *Recording) Close() error {
	return errors.Join(r.ops.close(HistoryFile), r.messages.close(MessagesFile))
}

// stream writes lines to a file from a separate goroutine, so that its owner does not wait for the disk. The owner
// appends to buffer, which is passed to the goroutine in chunks. The owner blocks only if streamChunksMax chunks are
// already queued.
type stream struct {
	buffer []byte
	bytes  int64 // total size of all complete lines
	ended  int   // length of the complete lines in buffer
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

// line accounts for a line that the owner has appended to buffer, including its line feed. It queues the buffer once
// that holds a full chunk.
func (s *stream) line() {
	s.bytes += int64(len(s.buffer) - s.ended)
	s.ended = len(s.buffer)
	if len(s.buffer) >= streamChunkBytes {
		s.chunks <- s.buffer
		s.renew()
	}
}

func (s *stream) renew() {
	s.buffer = make([]byte, 0, streamChunkBytes+streamChunkBytes/4)
	s.ended = 0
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

// close writes the remaining data, closes the file, and returns the first error.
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
