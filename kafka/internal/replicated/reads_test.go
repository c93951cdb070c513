package replicated

import (
	"errors"
	"testing"

	"eddy/actor/node/journal"
	"eddy/kafka/internal/msglog"
)

func TestReadIsRepeatedIfCleaningHasMovedItsEntries(t *testing.T) {
	l := new(log)
	l.Put(msglog.MemoryEntry(3, []byte("7")))
	var got []msglog.Entry
	r := &replica{reads: map[int64]pendingRead{1: {
		log: l, bound: 10, limit: msglog.Budget{Count: 10, Bytes: 100},
		done: func(entries []msglog.Entry, _ error) { got = entries },
	}}}

	r.finishRead(nil, fetched{id: 1, err: journal.ErrGone})
	if len(got) != 1 {
		t.Fatalf("the read returned %v, want one entry", got)
	}
	if string(got[0].Value) != "7" {
		t.Errorf("the read returned the value %q, want 7", got[0].Value)
	}
}

func TestReadOfALostSegmentIsNotRepeated(t *testing.T) {
	l := new(log)
	l.Put(msglog.Entry{Offset: 3, Size: 1, At: 1 << 40})
	var got error
	q := pendingRead{log: l, bound: 10, limit: msglog.Budget{Count: 10, Bytes: 100}}
	q.entries = l.Read(q.from, q.bound, q.limit)
	q.done = func(_ []msglog.Entry, err error) { got = err }

	r := &replica{reads: map[int64]pendingRead{1: q}}
	r.finishRead(nil, fetched{id: 1, err: journal.ErrGone})
	if !errors.Is(got, journal.ErrGone) {
		t.Errorf("the read returned %v, want ErrGone", got)
	}
}
