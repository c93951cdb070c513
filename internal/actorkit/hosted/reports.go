package hosted

import (
	"encoding/binary"
	"encoding/json"
	"time"
)

// Kind is the first byte of a report. The simulator and the node may come from different releases, so the simulator
// ignores kinds that it does not know, and a format may only be extended at its end.
type Kind byte

// The kinds of reports.
const (
	KindTrace    Kind = iota // lines of the trace
	KindCounters             // see [Counters]
	KindEvent                // an [Event] as JSON
	KindStates               // a list of actor.State as JSON
	KindStamp                // see [ReportStamp]
	KindClock                // see [ClockReport]
)

// Trace reports lines of the node's trace.
func Trace(lines []byte) {
	Unobserved(func() { send(append([]byte{byte(KindTrace)}, lines...)) })
}

// ReportStamp reports by how many bytes a trace has lengthened a line that is about to be written to standard error.
// Like the trace itself, these bytes must not count as the program's work. It is called in [Unobserved].
func ReportStamp(bytes int) { send(binary.AppendVarint([]byte{byte(KindStamp)}, int64(bytes))) }

// ParseStamp decodes the content of a report of [KindStamp].
func ParseStamp(content []byte) (bytes int) {
	n, _ := binary.Varint(content) // A malformed number is 0.
	return int(n)
}

// ClockReport returns the report with which an engine announces a write to standard error, at a time of the program's
// monotonic clock. Reading the clock takes a program slightly ahead of the simulator, and its records have those times.
func ClockReport(now time.Duration) []byte {
	return binary.LittleEndian.AppendUint64([]byte{byte(KindClock)}, uint64(now))
}

// ParseClock decodes the content of a report of [KindClock]. It returns the time since the start of the run.
func ParseClock(content []byte) time.Duration {
	if len(content) < 8 {
		return 0
	}
	return time.Duration(binary.LittleEndian.Uint64(content)) - ClockOrigin
}

// Report reports a value as JSON.
func Report(kind Kind, value any) {
	Unobserved(func() {
		text, _ := json.Marshal(value) // Events and states can always be encoded.
		send(append([]byte{byte(kind)}, text...))
	})
}

// Event is an event in the life cycle of an actor, or an effect of an override.
type Event struct {
	Kind  string // an actor.RecordKind, or [Changed]
	Path  string // the actor; for Changed, the pattern of the override
	Count int
	Text  string // the error, the value of a panic, or for Changed the key of the override
	Place string // the source position of a panic
}

// Changed is the kind of the event that an override has changed an actor.
const Changed = "changed"

// Counters holds the totals of an actor since it was spawned. They are reported after each step, so the simulator knows
// them at any time, even if the node is killed.
type Counters struct {
	Path     string
	Handled  int64
	Rejected int64
	Deepest  int64
	Busy     time.Duration // time in handlers, without pauses
}

// Report reports the counters. It uses buffer, and returns it for the next call.
func (c *Counters) Report(buffer []byte) []byte {
	buffer = append(buffer[:0], byte(KindCounters))
	for _, n := range [...]int64{c.Handled, c.Rejected, c.Deepest, int64(c.Busy), int64(len(c.Path))} {
		buffer = binary.LittleEndian.AppendUint64(buffer, uint64(n))
	}
	buffer = append(buffer, c.Path...)
	send(buffer)
	return buffer
}

// ParseCounters decodes the content of a report of [KindCounters].
func ParseCounters(content []byte) Counters {
	field := func(i int) int64 { return int64(binary.LittleEndian.Uint64(content[8*i:])) }
	return Counters{
		Path:     string(content[40:][:field(4)]),
		Handled:  field(0),
		Rejected: field(1),
		Deepest:  field(2),
		Busy:     time.Duration(field(3)),
	}
}
