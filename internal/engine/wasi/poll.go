package wasi

import (
	"encoding/binary"
	"math"
	"slices"
	"time"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/engine/guest"
)

// These constants are the subscription types of poll_oneoff and the sizes of its records.
const (
	waitClock = 0
	waitRead  = 1
	waitWrite = 2

	subscriptionBytes = 48
	eventBytes        = 32
	subscriptionsMax  = 1024
)

// subscription is an event that poll_oneoff waits for. The due time is stored here rather than in the guest's
// memory, because Go reuses its subscription, so the relative timeout in it must not be modified.
type subscription struct {
	userdata uint64
	kind     byte
	fd       uint32
	due      time.Duration // for a clock subscription, the deadline in virtual time
	failed   errno         // non-zero if the subscription is invalid
}

// ready reports whether the event has occurred, and how many bytes can be read.
func (c call) ready(s *subscription) (ready bool, size int) {
	switch {
	case s.failed != 0:
		return true, 0
	case s.kind == waitClock:
		return s.due <= c.time(), 0
	case s.kind == waitRead && s.fd == stdin:
		return c.instance.node.Input.There(), c.instance.node.Input.Size()
	case s.kind == waitRead && c.files.get(s.fd) == c.instance.inspector.file:
		return c.instance.inspector.ready, 1
	}
	return true, 1 // All other descriptors are always ready.
}

func (c call) poll() {
	count := c.arg(2)
	if count == 0 || count > subscriptionsMax {
		panic(errInvalid)
	}

	in := c.read(c.arg(0), count*subscriptionBytes)
	subscriptions := make([]subscription, count)
	var w guest.Wait
	for i := range subscriptions {
		s := &subscriptions[i]
		s.failed = c.result(func(c call) { c.subscribe(s, in[i*subscriptionBytes:]) })
		switch {
		case s.kind == waitClock && s.failed == 0 && (!w.Timed || s.due < w.Due):
			w.Timed = true
			w.Due = s.due
		case s.kind == waitRead && s.fd == stdin:
			w.Input = true
		}
	}

	isReady := func(s subscription) bool {
		ready, _ := c.ready(&s)
		return ready
	}
	// Go sleeps before it prints the stacks, so nothing blocks once they have been requested.
	for !slices.ContainsFunc(subscriptions, isReady) && c.instance.dump == nil {
		if c.instance.wakeInspector() {
			continue
		}
		c.instance.polling = true
		c.instance.await(w)
		c.instance.polling = false
		if c.instance.dump != nil {
			panic(errIO)
		}
	}

	// The guest's memory may have moved during the wait, so the input slice is no longer valid.
	out := c.read(c.arg(1), count*eventBytes)
	events := uint32(0)
	for i := range subscriptions {
		s := &subscriptions[i]
		ready, size := c.ready(s)
		if !ready {
			continue
		}

		event := out[events*eventBytes:][:eventBytes]
		clear(event)
		binary.LittleEndian.PutUint64(event, s.userdata)
		binary.LittleEndian.PutUint16(event[8:], uint16(s.failed))
		event[10] = s.kind
		binary.LittleEndian.PutUint64(event[16:], uint64(size))
		events++
	}
	c.put32(c.arg(3), events)
}

// sleepUntil blocks the whole guest until a time, or until the simulator asks for the states of its actors.
func (c call) sleepUntil(due time.Duration) {
	for c.now() < due && c.instance.query != hosted.QueryNow {
		c.instance.await(guest.Wait{Timed: true, Due: due})
	}
}

// subscribe decodes the subscription in b into s.
func (c call) subscribe(s *subscription, b []byte) {
	s.userdata = binary.LittleEndian.Uint64(b)
	s.kind = b[8]
	if s.kind != waitClock {
		s.fd = binary.LittleEndian.Uint32(b[16:])
		c.files.get(s.fd) // This panics if the descriptor is not open.
		if s.kind > waitWrite {
			panic(errInvalid)
		}
		return
	}

	now := c.clockValue(binary.LittleEndian.Uint32(b[16:]))
	timeout := binary.LittleEndian.Uint64(b[24:])
	const absolute = 1
	if binary.LittleEndian.Uint16(b[40:])&absolute != 0 {
		timeout -= min(timeout, now)
	}

	s.due = c.time() + time.Duration(min(timeout, math.MaxInt64/2))
	if timeout > 0 {
		s.due += c.instance.clock.leadOf(clockMonotonic) // See clock.go.
	}
}
