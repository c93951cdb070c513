package kernel

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// newIdleMailbox returns a live mailbox with the policy Grow and a capacity of 1, whose actor takes no entries.
func newIdleMailbox(sys *System) *Cell[int, struct{}] {
	o := DefaultOptions()
	o.Capacity = 1
	o.Overflow = Grow

	c := &Cell[int, struct{}]{}
	c.Init(struct{}{}, nil, sys, "a", o)
	return c
}

func send(c *Cell[int, struct{}], messages int) {
	for range messages {
		c.Send(0, nil, nil, nil)
	}
}

func congestedActors(sys *System) (all []*Actor) {
	congested, _ := sys.congested.read(nil, nil)
	for _, s := range congested {
		all = append(all, s.queue.Actor)
	}
	return all
}

// While one reader is descheduled, a handler can list a mailbox without waiting, and other readers wait their turn.
func TestDescheduledReaderHidesNoMailbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := NewSystem("s", NewLive(), nil)
		c := newIdleMailbox(sys)
		defer c.actor.box.queue.Close()

		entries := <-sys.congested.entries
		send(c, 3)
		found := make(chan []*Actor, 1)
		go func() { found <- congestedActors(sys) }()
		synctest.Wait()
		sys.congested.entries <- entries

		if got := <-found; !slices.Equal(got, []*Actor{&c.actor}) {
			t.Errorf("the second reader finds %d mailboxes, want the congested one", len(got))
		}
	})
}

// One sender has set the flag listed, and is descheduled before it lists the mailbox. The others do not list it.
func TestDescheduledSenderHidesNoMailbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := NewSystem("s", NewLive(), nil)
		c := newIdleMailbox(sys)
		defer c.actor.box.queue.Close()

		s := liveQueue{&c.actor}.overflowQueue()
		sys.congested.size.increment()
		s.listed.set()
		send(c, 3)
		found := make(chan []*Actor, 1)
		go func() { found <- congestedActors(sys) }()
		synctest.Wait()
		sys.congested.add(s)

		if got := <-found; !slices.Equal(got, []*Actor{&c.actor}) {
			t.Errorf("the reader finds %d mailboxes, want the congested one", len(got))
		}
	})
}

// A sender has seen an unused overflow queue, and puts its message into the channel only after others have used it.
func TestLateMessageInTheChannelListsTheMailbox(t *testing.T) {
	sys := NewSystem("s", NewLive(), nil)
	c := newIdleMailbox(sys)
	defer c.actor.box.queue.Close()

	c.actor.box.held.increment()
	c.actor.box.held.increment()
	c.offer(Envelope{Message: 0})
	c.actor.afterSend()

	if got := congestedActors(sys); len(got) != 1 {
		t.Errorf("%d mailboxes are listed, want 1", len(got))
	}
}

func TestListWithoutAReaderForgetsTerminatedActors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := NewSystem("s", NewLive(), nil)
		sys.Observe(nil)
		for range 1000 {
			c := newIdleMailbox(sys)
			send(c, 3)
			synctest.Wait()
			c.actor.box.queue.Close()
		}

		if n := len(sys.congested.size); n > 8 {
			t.Errorf("the list has %d entries, want at most 8: only one mailbox was congested at a time", n)
		}
	})
}

// With thousands of congested mailboxes and many callers, a caller's turn can come long after its deadline.
func TestCallTimesOutWhileItWaitsForTheList(t *testing.T) {
	const timeout = 50 * time.Millisecond
	synctest.Test(t, func(t *testing.T) {
		sys := NewSystem("s", NewLive(), nil)
		c := newIdleMailbox(sys)
		defer c.actor.box.queue.Close()
		send(c, 3)
		synctest.Wait()

		entries := <-sys.congested.entries
		time.AfterFunc(time.Second, func() { sys.congested.entries <- entries })
		began := time.Now()
		_, err := Call(context.Background(), c, timeout, func(*Request[int]) int { return 0 })

		if took := time.Since(began); took != timeout {
			t.Errorf("Call has returned after %v, want %v", took, timeout)
		}
		if err != ErrTimeout {
			t.Errorf("Call has returned %v, want ErrTimeout", err)
		}
		if n := c.actor.box.queue.Len(); n > 4 {
			t.Errorf("the mailbox has %d entries, want only the 3 messages and the marker", n)
		}
	})
}

// Every call reads the list, so it must not grow with the actors that delay only the senders to themselves.
func TestMailboxIsListedInABackoffOnlyWhileItIsOwedAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := NewSystem("s", NewLive(), nil)
		c := newIdleMailbox(sys)
		defer c.actor.box.queue.Close()
		s := liveQueue{&c.actor}.overflowQueue()
		send(c, 3)

		s.backsOff.set()
		for s.isOwedPause() {
			s.pauses.increment()
		}
		congestedActors(sys) // A reader removes the entry.
		if n := len(sys.congested.size); n != 0 {
			t.Errorf("the list has %d entries when all pauses are paid, want none", n)
		}

		send(c, 1)
		if got := congestedActors(sys); len(got) != 1 {
			t.Errorf("%d mailboxes are listed after a further message, want 1", len(got))
		}
		s.pauses.increment()
		congestedActors(sys)

		s.publishRestart() // The actor is not restarting, so this ends the backoff.
		if got := congestedActors(sys); len(got) != 1 {
			t.Errorf("%d mailboxes are listed after the backoff, want 1", len(got))
		}
	})
}
