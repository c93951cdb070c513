package replicated

import (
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
