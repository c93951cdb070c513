package overview

import (
	"cmp"
	"strconv"

	"eddy/internal/stored/model"
	"eddy/trace"
)

// timeout is a call that timed out after the last operation. It counts unless the check for progress has caused it.
type timeout struct {
	message string // name of the message from which its chain of causes is followed back
	count   func()
}

// addTimeout counts a call that timed out, or keeps it until its origin is known.
func (c *counting) addTimeout(e *trace.Record, a *actorCount) {
	count := func() { a.unanswered++ }
	if !e.Handled() {
		if e.Actor != model.RPC {
			return
		}
		request := requestID{e.Node, e.Peer, strconv.FormatInt(e.Last, 10)}
		count = func() { c.outgoing.addTimeout(request) }
	}

	if e.At <= c.end {
		count()
	} else {
		c.timeouts = append(c.timeouts, timeout{cmp.Or(string(e.ID), string(e.Cause)), count})
	}
}

// addLastTimeouts counts the timeouts that were kept. All records must have been read, but not yet the journal.
func (c *counting) addLastTimeouts(m *model.Run) error {
	causes, err := m.Causes()
	if err != nil {
		return err
	}

	for _, t := range c.timeouts {
		if q := m.RequestNamed(causes.Origin([]byte(t.message))); q == nil || !q.AfterTest {
			t.count()
		}
	}
	return nil
}
