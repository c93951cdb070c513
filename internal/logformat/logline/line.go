package logline

// AnyEvent is the event by which a filter selects all log lines.
const AnyEvent = "log"

// PlainBytesMax is the length to which a listing truncates a plain line.
const PlainBytesMax = 4096

// StacksHeading precedes the stacks that the simulator appends to the log of a program.
const StacksHeading = "These are the goroutines of the node at the end of the run:"

// Line is what the reader in package trace has decided about one line of a node's log. Every view uses this result, and
// does not examine the text again. The slices are valid only during the call that gets the line.
type Line struct {
	Kind    Kind
	Level   Level
	Timing  Timing
	Repeats bool // the line only repeats a message, as Maelstrom's libraries log them
	Doubles bool // the runtime has logged an event that the trace also records; set only in a merge

	Number int // the position in the node's log, from 1

	// Rank orders the line among the messages that its node received or sent at the same instant. The line was written
	// before the message with this number, counting from 1. Rank is 0 if that is unknown.
	Rank int

	Text    []byte // the line as the program logged it, without a stamp
	Message []byte // the part of a plain line that follows its level, or else all of Text
}

// Kind is the kind of a line.
type Kind uint8

// The kinds of line.
const (
	Record     Kind = iota // a record of the trace
	Structured             // a JSON object with a level, a time and a message
	Plain                  // any other text that the program has logged, even if the node has stamped it
	Metrics                // the metrics of the runtime
	Frame                  // a part of a stack trace
	Filler                 // a blank line, a mark of the test bench, or the start of a record that was cut off
)

// Timing says how the time of a line is known.
type Timing uint8

// The sources of a time.
const (
	Recorded Timing = iota // by the line itself or by the test bench
	Inferred               // it is the time of the last message that the log has repeated, or of the last stamped line
	Untimed
)

// IsListed reports whether the line is one that listings show and summaries count.
func (l *Line) IsListed() bool {
	return (l.Kind == Structured || l.Kind == Plain) && !l.Repeats
}
