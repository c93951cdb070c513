package nodelog

import (
	"bytes"
	"math"

	"go.uber.org/zap"
)

const (
	// maxBacklogBytes is the size of the waiting lines from which further ones are dropped.
	maxBacklogBytes = 64 << 20
	// errorReserveBytes is the space beyond that for lines of the level error and above.
	errorReserveBytes = 16 << 20
	// tokenBytes is the unit in which a backlog is measured. It is about the memory that a short line takes.
	tokenBytes = 256
)

// backlog measures the lines in the mailbox of the sink, and decides which ones to drop. The senders must do that
// themselves, because the sink is blocked whenever it matters. Like a mailbox, it counts with channels of empty tokens,
// which take no memory.
type backlog struct {
	tokens  chan struct{} // one for each tokenBytes that wait
	dropped chan struct{} // one for each message that has been dropped
	gap     chan struct{} // holds a token while lines are being dropped
}

func newBacklog() backlog {
	return backlog{
		tokens:  make(chan struct{}, math.MaxInt32),
		dropped: make(chan struct{}, math.MaxInt32),
		gap:     make(chan struct{}, 1),
	}
}

// hasSpace reports whether lines may be queued. Errors may use a reserve, so that no other line can push them out.
func (b backlog) hasSpace(lines []byte) bool {
	size := len(b.tokens) * tokenBytes
	if len(b.gap) > 0 && size < maxBacklogBytes/2 { // Each gap adds a mark, so it lasts until there is much space.
		lower(b.gap)
	}

	if size < maxBacklogBytes && len(b.gap) == 0 {
		return true
	}
	return size < maxBacklogBytes+errorReserveBytes && isError(lines)
}

// drop counts a message for which there was no space, and reports whether it begins a gap.
func (b backlog) drop() (beginsGap bool) {
	raise(b.dropped)
	return raise(b.gap)
}

// add must be called before lines are sent to the sink.
func (b backlog) add(lines []byte) {
	for range tokensOf(lines) {
		b.tokens <- struct{}{}
	}
}

// remove is called by the sink for the lines that it has received.
func (b backlog) remove(lines []byte) {
	for range tokensOf(lines) {
		<-b.tokens
	}
}

func tokensOf(lines []byte) int { return (len(lines) + tokenBytes - 1) / tokenBytes }

// isError reports whether a line of [NewJSON] has the level error or a higher one.
func isError(line []byte) bool {
	rest, hasLevel := bytes.CutPrefix(line, []byte(`{"level":"`))
	name, _, _ := bytes.Cut(rest, []byte(`"`))

	level := zap.InfoLevel
	return hasLevel && level.UnmarshalText(name) == nil && level >= zap.ErrorLevel
}

// raise puts a token into a channel, and reports whether there was space for it.
func raise(c chan<- struct{}) bool {
	select {
	case c <- struct{}{}:
		return true
	default:
		return false
	}
}

// lower takes a token from a channel, and reports whether there was one.
func lower(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
