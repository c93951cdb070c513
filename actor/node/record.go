package node

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/internal/metrics"
	"eddy/internal/nodekit/replay"
)

// RecordOptions configure the recording of a live node's execution, which `eddy replay` can reproduce. See
// docs/debug.md.
type RecordOptions struct {
	// Dir is the directory for recordings. The node creates a new file in it each time it starts. If Dir is empty, the
	// options are read from [RecordVariable].
	Dir string
	// BytesMax is the maximum size of a recording in bytes. Recording stops at this size. The default is 256 MiB.
	BytesMax int64
}

// RecordVariable is the name of the environment variable that provides the [RecordOptions] if the program does not set
// them. Its value has the form "BytesMax,Dir". `eddy test` sets it.
const RecordVariable = "EDDY_RECORD"

// Variable returns the options as an environment entry of the form "key=value", where the key is [RecordVariable].
func (o RecordOptions) Variable() string {
	return fmt.Sprintf("%s=%d,%s", RecordVariable, o.BytesMax, o.Dir)
}

// recordOptionsFromEnv parses [RecordVariable]. A malformed value is ignored, so that the node still starts.
func recordOptionsFromEnv() RecordOptions {
	size, dir, _ := strings.Cut(os.Getenv(RecordVariable), ",")
	maxBytes, err := strconv.ParseInt(size, 10, 64)
	if err != nil || runtime.GOARCH == "wasm" {
		return RecordOptions{}
	}
	return RecordOptions{Dir: dir, BytesMax: maxBytes}
}

// recordingNote holds the options of the recorded node that a replay needs.
type recordingNote struct {
	Disk     bool     `json:"disk,omitempty"`
	DiskName string   `json:"disk_name,omitempty"`
	Actors   []string `json:"actors,omitempty"`
	LineMax  int      `json:"line_max,omitempty"`

	ClientTimeout time.Duration `json:"client_timeout_ns,omitempty"`
}

// inputRecorder is the executor of a node that is being recorded. What the ingress does between the two calls is one
// step of the recording, which a replay repeats by passing data to [ingress.handleInput].
type inputRecorder interface {
	BeginInput(data []byte)
	EndInput()
}

// start calls create with the executor for a live node, which records it if recording is enabled. It returns a function
// that stops the recording.
func (o Options) start(instruments *metrics.Instruments, create func(on actor.Executor)) (end func()) {
	if o.Record.Dir == "" {
		create(actor.Live())
		return func() {}
	}

	note := recordingNote{Actors: o.Actors, LineMax: o.LineMax, ClientTimeout: o.ClientTimeout}
	if o.Disk != nil {
		note.Disk = true
		note.DiskName = o.Disk.Name()
	}
	text, _ := json.Marshal(note) // These fields can always be encoded.

	file := &recordingFile{
		dir:     o.Record.Dir,
		start:   time.Now(),
		idSet:   instruments.IDSet,
		id:      instruments.NodeID,
		closing: make(chan struct{}),
	}
	program := func(on actor.Executor) func([]byte) {
		create(on)
		return nil // The ingress records its inputs itself; see inputRecorder.
	}
	recording := actor.StartRecording(file, program, actor.RecordingOptions{
		BytesMax: o.Record.BytesMax,
		Note:     text,
		Ended:    func(reason error) { o.Log.Warn("the recording has ended", zap.Error(reason)) },
	})

	return func() {
		close(file.closing)
		_ = recording.Close() // The Ended callback has already logged the error.
		if file.file != nil {
			_ = file.file.Close()
		}
	}
}

// recordingFile is a writer for a recording. It delays creating the file until the node's ID, which is part of the file
// name, is known.
type recordingFile struct {
	dir     string
	start   time.Time       // start time of the recording, for the file's name
	idSet   <-chan struct{} // closed once id returns the node's ID
	id      func() string
	closing chan struct{} // closed when the recording ends
	file    *os.File      // nil until the first write after init
}

func (f *recordingFile) Write(p []byte) (n int, err error) {
	if f.file == nil {
		select {
		case <-f.idSet:
		case <-f.closing:
		}
		if f.id() == "" { // The node never received an init message.
			return len(p), nil
		}

		if err := f.create(); err != nil {
			return 0, err
		}
	}
	return f.file.Write(p)
}

// create creates the file. Like a journal, a recording holds the clients' data, so only its owner may read it.
func (f *recordingFile) create() (err error) {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return err
	}

	name := url.PathEscape(f.id()) + "-" + f.start.UTC().Format("20060102T150405.000000Z") + replay.Suffix
	f.file, err = os.OpenFile(filepath.Join(f.dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	return err
}

// Besides input lines, a recording contains these events. They begin with a line feed, so they cannot be confused with
// a line.
const (
	inputEnded   = "\ne"
	inputPoll    = "\np" // an orderly stop polls the service
	inputTooLong = "\nl" // followed by the line's length (8 bytes), the limit (8 bytes) and a prefix of the line
	// inputWaited is a line that has waited in the admitter. It is followed by the fields waited and aged of its
	// delivery and the length of the rejection, as varints, and then by the rejection and the line.
	inputWaited = "\nw"
)

// encode encodes d as an input for a recording.
func (d *delivery) encode() []byte {
	if d.waited == 0 && d.rejection == "" {
		return d.line
	}

	data := make([]byte, 0, len(inputWaited)+3*binary.MaxVarintLen64+len(d.rejection)+len(d.line))
	data = append(data, inputWaited...)
	data = binary.AppendVarint(data, int64(d.waited))
	data = binary.AppendVarint(data, int64(d.aged))
	data = binary.AppendVarint(data, int64(len(d.rejection)))
	data = append(data, d.rejection...)
	return append(data, d.line...)
}

// decodeWaited decodes an inputWaited event, except for the message in its line.
func decodeWaited(data []byte) (d delivery, ok bool) {
	var fields [3]int64
	data = data[len(inputWaited):]
	for i := range fields {
		field, size := binary.Varint(data)
		if size <= 0 {
			return d, false
		}
		fields[i] = field
		data = data[size:]
	}

	rejectionBytes := fields[2]
	if rejectionBytes < 0 || rejectionBytes > int64(len(data)) { // The recording may be damaged.
		return d, false
	}
	return delivery{
		waited:    time.Duration(fields[0]),
		aged:      time.Duration(fields[1]),
		rejection: string(data[:rejectionBytes]),
		line:      data[rejectionBytes:],
	}, true
}

// tooLongHeader is the length of an inputTooLong event without the prefix of its line.
const tooLongHeader = len(inputTooLong) + 16

// encodeTooLong encodes e as an inputTooLong event for a recording.
func encodeTooLong(e *lineTooLongError) []byte {
	data := []byte(inputTooLong)
	data = binary.LittleEndian.AppendUint64(data, uint64(e.Length))
	data = binary.LittleEndian.AppendUint64(data, uint64(e.Limit))
	return append(data, e.Prefix[:min(len(e.Prefix), BlockBytes)]...)
}

// decodeTooLong decodes an inputTooLong event, which must have at least tooLongHeader bytes.
func decodeTooLong(data []byte) *lineTooLongError {
	fields := data[len(inputTooLong):]
	return &lineTooLongError{
		Length: int(binary.LittleEndian.Uint64(fields)),
		Limit:  int(binary.LittleEndian.Uint64(fields[8:])),
		Prefix: data[tooLongHeader:],
	}
}

// takeInput is like [ingress.take] for an input that has not passed the admitter: an event, or a line that is no
// message.
func (in *ingress) takeInput(data []byte) {
	if in.recorder != nil {
		in.recorder.BeginInput(data)
		defer in.recorder.EndInput()
	}
	in.handleInput(data)
}

// handleInput handles an input in the form in which a recording stores it.
func (in *ingress) handleInput(data []byte) {
	switch {
	case len(data) == 0 || data[0] != '\n':
		in.handleLine(delivery{line: data})
	case bytes.HasPrefix(data, []byte(inputWaited)):
		if d, ok := decodeWaited(data); ok {
			in.handleLine(d)
		}
	case string(data) == inputEnded:
		in.endDelivered = in.node.rpc.endInput()
	case string(data) == inputPoll:
		in.poll()
	case len(data) >= tooLongHeader:
		in.rejectLongLine(decodeTooLong(data))
	}
}

// handleLine decodes the line of d, and delivers or rejects it.
func (in *ingress) handleLine(d delivery) {
	m, err := in.reader.decoder.Decode(d.line)
	if err != nil {
		in.rejectLine(m, err)
		return
	}

	d.Message = &m
	d.at = in.node.now()
	in.deliver(&d)
}

// recordedDisk wraps a node's [Disk]. It runs each operation through [actor.External], so that the result is recorded
// and can be replayed.
type recordedDisk struct {
	scope actor.Scope
	name  string
	disk  Disk // never called in a replay
}

// do calls f through [actor.External], so that its error is recorded.
func (d recordedDisk) do(f func() error) error {
	_, err := actor.External(d.scope, func() (struct{}, error) { return struct{}{}, f() })
	return err
}

func (d recordedDisk) Name() string { return d.name }
func (d recordedDisk) Read() ([]byte, error) {
	return actor.External(d.scope, func() ([]byte, error) { return d.disk.Read() })
}
func (d recordedDisk) Append(p []byte) error { return d.do(func() error { return d.disk.Append(p) }) }
func (d recordedDisk) Sync() error           { return d.do(func() error { return d.disk.Sync() }) }
func (d recordedDisk) Truncate(size int64) error {
	return d.do(func() error { return d.disk.Truncate(size) })
}
func (d recordedDisk) Replace(p []byte) error { return d.do(func() error { return d.disk.Replace(p) }) }
