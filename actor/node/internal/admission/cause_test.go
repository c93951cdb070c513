package admission

import (
	"testing"
	"time"
)

// longMailbox is a node whose only long queue is the mailbox of its routes.
type longMailbox struct{}

func (longMailbox) Watch(*Backlog)                 {}
func (longMailbox) Shared(time.Duration) []Backlog { return nil }
func (longMailbox) CollectReplies() bool           { return false }
func (longMailbox) Mailbox(queue any) *Backlog {
	return &Backlog{Queue: queue, Actor: "handlers", Length: 60, Capacity: 64}
}

func TestSharedQueueRemainsTheCauseWhileItShortensAMailbox(t *testing.T) {
	const now = time.Minute
	for heldAt, want := range map[time.Duration]string{now: "worker", now - initialWait: "handlers"} {
		e := New(longMailbox{})
		r := e.AddRoute("put", "handlers")
		e.Start(5*time.Second, 4*time.Second, rejecting)
		e.sharedHeldAt = heldAt
		r.lane.cause = Cause{Actor: "worker"}

		if passed := e.passes(r.lane, &Message{Route: r}, now); passed || r.lane.cause.Actor != want {
			t.Errorf("passed: %v, with the cause %+v; want the message to wait for %s", passed, r.lane.cause, want)
		}
	}
}
