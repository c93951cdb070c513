package recording

import (
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"time"
)

const (
	magic   = "eddy recording "
	version = "1"

	blockHeadBytes = 8
	blockBytesMax  = 1 << 20
)

// Header is the first block of a recording.
type Header struct {
	Began   time.Time       `json:"began"` // when the executor started
	Program Program         `json:"program"`
	Note    json.RawMessage `json:"note,omitempty"` // whatever else the owner needs for a replay
}

// Op is a kind of operation in a recording.
type Op uint8

// The operations that begin a step are followed by a varint: the step's time in microseconds, relative to the previous
// step's.
const (
	opSwitch  Op = iota // the following operations belong to the open step that began arg steps before the latest
	opEnd               // ends the current step
	Receive             // begins a step that handles the message sent arg sends before the latest, or starts an actor
	Wake                // begins a step in which actor arg checks its deadlines
	Poke                // begins a step in which actor arg handles a signal that has no effect on it
	Reject              // begins a step that rejects a message: arg is as for Receive, times 2, plus 1 if evicted
	Input               // begins a step that handles the arg bytes that follow
	Send                // sends a message to actor arg
	Spawn               // creates the next actor, and counts as a send to it; arg is a checksum of its path
	Delivery            // the preceding send was not accepted; arg is its result
	Value               // the runtime has read the number arg
	Data                // the step has read the arg bytes that follow
	Output              // the step has written a line, whose CRC-32C follows in four bytes
	Clock               // the step has read the monotonic clock; arg is nanoseconds since the latest step, in zigzag
	WallClock           // the same for the time of day, whose origin is Header.Began
	opClose             // ends the recording; a reason of arg bytes follows, which is empty for an orderly end

	opResume // exists only in memory: the step continues after it has waited for another step
)

func zigzag(v int64) uint64   { return uint64(v<<1) ^ uint64(v>>63) }
func unzigzag(v uint64) int64 { return int64(v>>1) ^ -int64(v&1) }

// Checksum returns the checksum by which a recording identifies an output or the path of an actor.
func Checksum(data []byte) uint32 { return crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)) }

// appendBlocks appends a payload as one or more blocks.
func appendBlocks(to, payload []byte) []byte {
	for len(payload) > 0 {
		n := min(len(payload), blockBytesMax)
		length := [...]byte{byte(n), byte(n >> 8), byte(n >> 16)}
		to = append(to, length[:]...)
		to = append(to, ^(length[0] ^ length[1] ^ length[2]))
		to = binary.LittleEndian.AppendUint32(to, Checksum(payload[:n]))
		to = append(to, payload[:n]...)
		payload = payload[n:]
	}
	return to
}
