package recording

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"time"
)

// Step is one step of a recording.
type Step struct {
	Op      Op // Receive, Wake, Poke, Reject or Input
	At      time.Duration
	Number  uint64 // the message's number for Receive and Reject, the actor's for Wake and Poke
	Evicted bool   // for Reject: the message was dropped from a full mailbox
	Input   []byte
	Effects []Effect // in order, without the clock
	Clock   []int64  // the readings of the monotonic clock, in nanoseconds since the start
	Wall    []int64  // the readings of the time of day, in nanoseconds since Header.Began
	// Complete is false if the recording ends during the step. Then the step may have had further effects.
	Complete bool
}

// Effect is something that a step has done or read.
type Effect struct {
	Op     Op
	Value  uint64 // the argument of the operation, or the checksum of an Output
	Number uint64 // for Send and Spawn: the number of the message
	Actor  uint64 // for Spawn: the number of the new actor
	Data   []byte
}

// Reader reads the steps of a recording in the order in which they began.
type Reader struct {
	Header Header
	// Closed reports whether the recording has an end, which is missing if the process was killed. Reason is why it
	// ended early, or empty. Both are set when Next has returned nil.
	Closed bool
	Reason string
	// Bytes is the length of the whole blocks. A file that is longer was truncated in the middle of a block.
	Bytes int64

	stream  []byte
	ahead   []*Step // the steps that have begun and were not returned yet
	current *Step
	tickets uint64
	actors  uint64
	micros  int64
	err     error
}

// errDamaged is wrapped by the errors about a file whose contents are wrong.
var errDamaged = errors.New("the recording is damaged")

// sizeMax bounds the memory of a Reader, which holds the whole recording. It is 4 GiB, or 1 GiB on 32-bit systems.
const sizeMax = min(4<<30, math.MaxInt/2+1)

// NewReader reads a whole recording and verifies its checksums.
func NewReader(from io.Reader) (*Reader, error) {
	in := bufio.NewReaderSize(from, 1<<16)
	header, offset, err := readHeader(in)
	if err != nil {
		return nil, err
	}

	r := &Reader{Header: header}
	for len(r.stream) < sizeMax {
		before := len(r.stream)
		r.stream, err = readBlock(in, r.stream, offset)
		if errors.Is(err, io.EOF) {
			r.Bytes = int64(offset)
			return r, nil
		}
		if err != nil {
			return nil, err
		}
		offset += blockHeadBytes + len(r.stream) - before
	}
	return nil, fmt.Errorf("the recording is larger than %d GiB, which is the limit for a replay", sizeMax>>30)
}

// ReadHeader reads only the header of a recording.
func ReadHeader(from io.Reader) (Header, error) {
	header, _, err := readHeader(bufio.NewReader(from))
	return header, err
}

func readHeader(in *bufio.Reader) (h Header, size int, err error) {
	line, err := in.ReadSlice('\n')
	found, isRecording := strings.CutPrefix(strings.TrimSuffix(string(line), "\n"), magic)
	switch {
	case len(line) == 0 && errors.Is(err, io.EOF):
		return h, 0, errors.New("the recording is empty")
	case err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, bufio.ErrBufferFull):
		return h, 0, err
	case !isRecording || err != nil:
		return h, 0, errors.New("this is not a recording: it does not begin with the line \"" + magic + version + "\"")
	case found != version:
		return h, 0, fmt.Errorf(
			"the recording has format %.20q, but this program reads format %s: use the program that wrote it",
			found, version)
	}

	text, err := readBlock(in, nil, len(line))
	if errors.Is(err, io.EOF) {
		return h, 0, fmt.Errorf("%w: it ends inside its header", errDamaged)
	}
	if err != nil {
		return h, 0, err
	}
	if err := json.Unmarshal(text, &h); err != nil {
		return h, 0, fmt.Errorf("%w: its header is malformed: %v", errDamaged, err)
	}
	return h, len(line) + blockHeadBytes + len(text), nil
}

// readBlock appends the payload of the block at the given offset. It returns io.EOF if there is no whole block.
func readBlock(in io.Reader, to []byte, offset int) ([]byte, error) {
	var head [blockHeadBytes]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return to, cutOff(err)
	}

	n := int(head[0]) | int(head[1])<<8 | int(head[2])<<16
	if head[3] != ^(head[0]^head[1]^head[2]) || n == 0 || n > blockBytesMax {
		return to, fmt.Errorf("%w: the block at byte %d has an invalid length", errDamaged, offset)
	}

	all := append(to, make([]byte, n)...)
	if _, err := io.ReadFull(in, all[len(to):]); err != nil {
		return to, cutOff(err)
	}
	if Checksum(all[len(to):]) != binary.LittleEndian.Uint32(head[4:]) {
		return to, fmt.Errorf("%w: the block at byte %d has a wrong checksum", errDamaged, offset)
	}
	return all, nil
}

func cutOff(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return io.EOF
	}
	return err
}

// Peek returns the next step without consuming it, or nil at the end of the recording.
func (r *Reader) Peek() (*Step, error) {
	for len(r.stream) > 0 && (len(r.ahead) == 0 || !r.ahead[0].Complete) {
		r.decode()
	}
	if r.err != nil || len(r.ahead) == 0 {
		return nil, r.err
	}
	return r.ahead[0], nil
}

// Next returns the next step, or nil at the end of the recording.
func (r *Reader) Next() (*Step, error) {
	step, err := r.Peek()
	if step != nil {
		r.ahead[0] = nil
		r.ahead = r.ahead[1:]
	}
	return step, err
}

// bytes takes n bytes from the stream. A large operation spans blocks, so a recording may be cut off inside one.
func (r *Reader) bytes(n uint64) (data []byte, whole bool) {
	if n > uint64(len(r.stream)) {
		r.stream = nil
		return nil, false
	}
	data = r.stream[:n:n]
	r.stream = r.stream[n:]
	return data, true
}

func (r *Reader) uvarint() (v uint64, whole bool) {
	v, n := binary.Uvarint(r.stream)
	if n <= 0 {
		r.stream = nil
		return 0, false
	}
	r.stream = r.stream[n:]
	return v, true
}

func (r *Reader) fail(what string) {
	r.stream = nil
	r.err = fmt.Errorf("%w: %s", errDamaged, what)
}

func (r *Reader) decode() {
	head, whole := r.uvarint()
	op := Op(head & 15)
	arg := head >> 4

	switch {
	case !whole:
	case op >= Receive && op <= Input:
		r.begin(op, arg)
	case op == opClose:
		reason, _ := r.bytes(arg)
		r.stream = nil
		r.Closed = true
		r.Reason = string(reason)
	case op == opSwitch && arg < uint64(len(r.ahead)):
		r.current = r.ahead[uint64(len(r.ahead))-1-arg]
	case op == opSwitch || r.current == nil || r.current.Complete:
		r.fail("an operation belongs to no open step")
	case op == opEnd:
		r.current.Complete = true
	default:
		r.effect(op, arg)
	}
}

func (r *Reader) begin(op Op, arg uint64) {
	s := &Step{Op: op, Number: arg}
	whole := true
	switch op {
	case Input:
		s.Input, whole = r.bytes(arg)
	case Reject:
		s.Evicted = arg&1 == 1
		arg >>= 1
		fallthrough
	case Receive:
		if arg >= r.tickets {
			r.fail("a step handles a message that was never sent")
			return
		}
		s.Number = r.tickets - 1 - arg
	}

	if delta, timed := r.uvarint(); whole && timed {
		r.micros += unzigzag(delta)
		s.At = time.Duration(r.micros) * time.Microsecond
		r.current = s
		r.ahead = append(r.ahead, s)
	}
}

func (r *Reader) effect(op Op, arg uint64) {
	s := r.current
	e := Effect{Op: op, Value: arg}
	whole := true
	switch op {
	case Clock:
		s.Clock = append(s.Clock, 1000*r.micros+unzigzag(arg))
		return
	case WallClock:
		s.Wall = append(s.Wall, 1000*r.micros+unzigzag(arg))
		return
	case Send, Spawn:
		e.Number = r.tickets
		e.Actor = r.actors
		r.tickets++
		if op == Spawn {
			r.actors++
		}
	case Data:
		e.Data, whole = r.bytes(arg)
	case Output:
		var sum []byte
		sum, whole = r.bytes(4)
		if whole {
			e.Value = uint64(binary.LittleEndian.Uint32(sum))
		}
	}

	if whole {
		s.Effects = append(s.Effects, e)
	}
}
