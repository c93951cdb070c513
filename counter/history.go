package counter

import (
	"slices"
	"strconv"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// With write-behind, a node that starts stores the amount by which its journal exceeds its shard in seq-kv. That is
// right only if the shard is an earlier state of this journal, which the totals cannot show. So each incarnation draws
// a random mark. It saves the mark in the journal before its first add, and in seq-kv before it stores that add.
//
// If seq-kv has a mark that is not in the journal, the journal is an older copy or from another history. The node then
// adopts the stored shard if that is at least as large, and otherwise rejects all requests.

// marksMax is the number of marks that a journal keeps. Earlier ones matter if a write to seq-kv arrives late, or if
// seq-kv is restored from a backup.
const marksMax = 16

type (
	// markLoaded is the store's reply to a read of this node's mark.
	markLoaded actor.Answer[string]
	// markWritten is the store's reply to a write of this node's mark.
	markWritten struct{ err error }
)

// history is the part of a storeCounter that relates its journal to seq-kv. It is unused without a journal.
type history struct {
	stored string   // the mark in seq-kv; empty if there is none
	own    string   // this incarnation's mark
	marks  []string // the marks that this incarnation saves
	saving bool     // they are in the journal or in its queue
}

const foreignText = "this node's journal is from another history than its shard in seq-kv: " +
	"stop the node, move its files NODE.*journal* to another directory, and start it empty"

// markKey returns the seq-kv key of a node's mark.
func markKey(node string) string { return "eddy-history-" + node }

// load starts reading this node's mark and shard, unless that is in progress.
func (s *storeCounter) load(c *actor.Context[storeMessage]) {
	switch {
	case s.loading:
	case s.foreign:
		s.rejectHeld(node.Errorf(maelstrom.TemporarilyUnavailable, foreignText))
	case s.saved.journal == nil:
		s.loading = true
		s.readOwn(c)
	default:
		s.loading = true
		node.Read(c, s.kv, markKey(s.node.ID()), s.kvOptions(),
			func(a actor.Answer[string]) storeMessage { return markLoaded(a) })
	}
}

func (a markLoaded) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if a.Err != nil && !node.HasCode(a.Err, maelstrom.KeyDoesNotExist) {
		s.finishLoad(c, ownLoaded{Err: a.Err})
		return
	}

	var earlier []string
	if i := slices.Index(s.saved.marks, a.Value); i >= 0 {
		earlier = slices.Delete(slices.Clone(s.saved.marks), i, i+1)
	}
	own := strconv.FormatUint(c.Rand().Uint64(), 36)
	marks := append(earlier, a.Value, own)
	s.history = history{stored: a.Value, own: own, marks: marks[max(0, len(marks)-marksMax):]}

	s.readOwn(c)
}

// checkHistory reports whether the journal can be used with the stored shard. If not, the node stops serving.
func (s *storeCounter) checkHistory(stored shard) bool {
	sameHistory := s.history.stored == "" || slices.Contains(s.saved.marks, s.history.stored)
	if sameHistory || stored.covers(s.inherited) {
		return true
	}

	s.foreign = true
	s.node.Log().Error(foreignText, zap.Stringer("journal", s.inherited), zap.Stringer("stored", stored))
	s.rejectHeld(node.Errorf(maelstrom.TemporarilyUnavailable, foreignText))
	return false
}

// saveMarks queues the marks for the journal, unless it has done so before. It returns an error if the journal rejects
// them immediately. A later failure also fails the adds that are queued behind them.
func (s *storeCounter) saveMarks(c *actor.Context[storeMessage]) error {
	h := &s.history
	if s.saved.journal == nil || h.saving {
		return nil
	}

	var failure error
	h.saving = true
	s.saved.writer.Append(c, encodeRecord(h.marks), func(_ journal.Position, err error) {
		if err != nil {
			h.saving = false
			failure = err
			return
		}
		s.saved.marks = h.marks
	})
	return failure
}

// writeMark stores this incarnation's mark if only the journal has it, and reports whether it has sent a request.
func (s *storeCounter) writeMark(c *actor.Context[storeMessage]) bool {
	h := &s.history
	if h.stored == h.own || !slices.Contains(s.saved.marks, h.own) {
		return false
	}
	node.Write(c, s.kv, markKey(s.node.ID()), h.own, s.kvOptions(),
		func(err error) storeMessage { return markWritten{err} })
	return true
}

func (m markWritten) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if m.err != nil {
		c.After(s.config.Retry, timerRetryWrite{})
		return
	}
	s.history.stored = s.history.own
	s.sendWrite(c)
}
