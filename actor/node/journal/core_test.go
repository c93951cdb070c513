package journal

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"eddy/actor/node"
)

// script drives a core and keeps a transcript of its outputs.
type script struct {
	*core
	transcript []string
}

func newScript() *script { return &script{core: &core{name: "DISK", size: 1, waitingMax: 3}} }

func (s *script) append(records ...string) {
	for _, r := range records {
		s.add([]byte(r), func(_ Position, err error) {
			var coded *node.Error
			switch {
			case err == nil:
				s.note(r + " durable")
			case errors.As(err, &coded):
				s.note(fmt.Sprintf("%s rejected with %d", r, coded.Code))
			default:
				s.note(r + " rejected: " + err.Error())
			}
		})
	}
}

// finishWrite completes the write in progress.
func (s *script) finishWrite(err error) { s.done(err) }

func (s *script) note(what string) { s.transcript = append(s.transcript, what) }

// write starts the next write, and notes its contents.
func (s *script) write() {
	w, any := s.next()
	if !any {
		s.note("nothing to write")
		return
	}

	what := "append"
	batches, _, err := readBatches("", append(make([]byte, w.size), w.data...), int(w.size), "")
	if err != nil || len(batches) != 1 {
		s.note(fmt.Sprint("no batch: ", err))
		return
	}
	for _, r := range batches[0].Records {
		what += " " + string(r)
	}
	s.note(what)
}

func (s *script) expect(t *testing.T, want ...string) {
	t.Helper()
	got := strings.Join(s.transcript, "; ")
	if want := strings.Join(want, "; "); got != want {
		t.Errorf("got:  %s\nwant: %s", got, want)
	}
	s.transcript = nil
}

func TestRecordsAppendedDuringWriteAreBatched(t *testing.T) {
	s := newScript()
	s.write()
	s.append("a")
	s.write()
	s.append("b", "c")
	s.write()
	s.expect(t, "nothing to write", "append a", "nothing to write")
	s.finishWrite(nil)
	s.write()
	s.expect(t, "a durable", "append b c")
	s.finishWrite(nil)
	s.write()
	s.expect(t, "b durable", "c durable", "nothing to write")
}

func TestAfterWaitsForEarlierRecords(t *testing.T) {
	s := newScript()
	after := func() {
		s.after(func(err error) { s.note(fmt.Sprint("after: ", err)) })
	}
	after()
	s.append("a")
	s.write()
	after()
	s.append("b")
	after()
	s.expect(t, "after: <nil>", "append a")
	s.finishWrite(nil)
	s.write()
	s.expect(t, "a durable", "after: <nil>", "append b")
	s.finishWrite(errors.New("input/output error"))
	after()
	s.expect(t, "b rejected with 13",
		`after: RPCError(Crash, "input/output error: the pending write may or may not survive a restart")`,
		"after: input/output error")
}

func TestFullDiskFailsQueuedRecordsButNotLaterOnes(t *testing.T) {
	s := newScript()
	s.append("a")
	s.write()
	s.append("b")
	s.finishWrite(fmt.Errorf("DISK: %w", node.ErrDiskFull))
	s.write()
	s.expect(t, "append a", "a rejected with 11", "b rejected with 11", "nothing to write")
	s.append("c")
	s.write()
	s.finishWrite(nil)
	s.expect(t, "append c", "c durable")
}

func TestFailedSyncIsPermanent(t *testing.T) {
	s := newScript()
	s.append("a")
	s.write()
	s.append("b")
	s.finishWrite(errors.New("input/output error"))
	s.append("c")
	s.write()
	s.expect(t, "append a", "a rejected with 13", "b rejected with 11", "c rejected with 11", "nothing to write")
}

func TestRecordsBeyondQueueLimitAreRejected(t *testing.T) {
	s := newScript()
	s.append("a")
	s.write()
	s.append("b", "c", "d", "e")
	s.expect(t, "append a", "e rejected with 11")
}

func (s *script) afterAll() {
	s.after(func(err error) { s.note(fmt.Sprint("after: ", err == nil)) })
}

func TestAfterReportsRejectedRecord(t *testing.T) {
	s := newScript()
	s.append("a", "b", "c", "d")
	s.afterAll()
	s.write()
	s.expect(t, "d rejected with 11", "append a b c")
	s.finishWrite(nil)
	s.afterAll()
	s.expect(t, "a durable", "b durable", "c durable", "after: false", "after: false")
	s.append("e")
	s.afterAll()
	s.write()
	s.finishWrite(nil)
	s.afterAll()
	s.expect(t, "append e", "e durable", "after: true", "after: true")
}

func TestAfterReportsRecordThatFailedEarlier(t *testing.T) {
	s := newScript()
	s.add([]byte("a"), func(Position, error) { s.afterAll() })
	s.append("b")
	s.write()
	s.finishWrite(node.ErrDiskFull)
	s.afterAll()
	s.expect(t, "append a b", "b rejected with 11", "after: false", "after: false")
}

func TestAfterIgnoresCopies(t *testing.T) {
	s := newScript()
	s.append("a")
	s.write()
	s.again([]byte("copy"), func(Position, error) {})
	s.afterAll()
	s.finishWrite(nil)
	s.write()
	s.finishWrite(node.ErrDiskFull)
	s.afterAll()
	s.expect(t, "append a", "a durable", "after: true", "append copy", "after: true")
}
