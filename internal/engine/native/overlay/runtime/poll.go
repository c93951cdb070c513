//go:build faketime

// This file notifies goroutines when sockets become ready: through Go's network poller, through poll(2) and
// select(2), and by resuming blocked calls.

package runtime

import "unsafe"

// These are the events of poll(2).
const (
	hostPollIn         = 0x1
	hostPollPriority   = 0x2
	hostPollOut        = 0x4
	hostPollError      = 0x8
	hostPollHangUp     = 0x10
	hostPollInvalid    = 0x20
	hostPollInNormal   = 0x40
	hostPollOutNormal  = 0x100
	hostPollPeerClosed = 0x2000

	hostPollReadable = hostPollIn | hostPollInNormal
	hostPollWritable = hostPollOut | hostPollOutNormal
	hostPollAlways   = hostPollError | hostPollHangUp // reported even if not requested
)

// readiness returns the events that poll(2) reports for the socket.
func (s *hostSocket) readiness() (events int16) {
	if len(s.in) > 0 || len(s.pending) > 0 {
		events |= hostPollReadable
	}
	if s.listens || s.connecting {
		return events
	}

	if s.shutRead {
		events |= hostPollReadable | hostPollPeerClosed
	}
	if (s.shutRead && s.shutWrite) || (s.kind != hostDatagram && !s.connected) {
		events |= hostPollHangUp
	}
	if s.failure != 0 {
		events |= hostPollError
	}
	if (s.family == hostAFUnix && s.queued <= s.sendBuffer/4) ||
		(s.family != hostAFUnix && (s.queued < s.sendBuffer || s.shutWrite)) {
		events |= hostPollWritable
	}
	return events
}

// notify wakes the calls that are blocked on the socket, and notifies the network poller of those of the given
// events for which the socket is ready.
func (s *hostSocket) notify(events int16) {
	for _, w := range s.waiters {
		w.wake()
	}
	s.waiters = nil

	ready := s.readiness() & (events | hostPollAlways)
	for _, fd := range s.fds {
		if pd := hostFDs[fd].poll; pd != nil {
			hostPollReady(pd, ready)
		}
	}
}

func hostPollReady(pd *pollDesc, events int16) {
	mode := int32(0)
	if events&(hostPollIn|hostPollAlways) != 0 {
		mode += 'r'
	}
	if events&(hostPollOut|hostPollAlways) != 0 {
		mode += 'w'
	}
	if mode != 0 {
		netpollAdjustWaiters(netpollready(&hostWoken, pd, mode))
	}
}

// addWaiter arranges for the next change in the socket to wake w. It also removes waiters that have already been woken.
func (s *hostSocket) addWaiter(w *hostWaiter) {
	waiting := s.waiters[:0]
	for _, other := range s.waiters {
		if !other.woken {
			waiting = append(waiting, other)
		}
	}
	s.waiters = append(waiting, w)
}

// Go's network poller.

// hostRealPolls counts the descriptors that the kernel polls, such as pipes.
var hostRealPolls int

// hostPollOpen registers a descriptor with the poller if it is a socket, and reports whether it is one.
func hostPollOpen(fd uintptr, pd *pollDesc) bool {
	s := hostSocketOf(fd)
	if s == nil {
		hostRealPolls++
		return false
	}
	hostFDs[fd].poll = pd
	hostPollReady(pd, s.readiness()) // No goroutine is waiting yet.
	return true
}

func hostPollClose(fd uintptr) bool {
	if hostSocketOf(fd) == nil {
		hostRealPolls--
		return false
	}
	hostFDs[fd].poll = nil
	return true
}

// poll(2) and select(2).

// hostPollInterval is how often a blocked poll checks descriptors other than sockets, in nanoseconds.
const hostPollInterval = 1e6

// hostPollFD is the kernel's pollfd.
type hostPollFD struct {
	fd              int32
	events, revents int16
}

// check sets revents, without blocking.
func (p *hostPollFD) check() {
	p.revents = 0
	switch s := hostSocketOf(uintptr(p.fd)); {
	case s != nil:
		p.revents = s.readiness() & (p.events | hostPollAlways)
	case p.fd == 0:
		if hostInput.start < hostInput.end {
			p.revents = p.events & hostPollReadable
		}
	case p.fd == 1 || p.fd == 2:
		p.revents = p.events & hostPollWritable
	case p.fd > 0:
		var zero hostTime
		hostKernel(hostSysPpoll, uintptr(unsafe.Pointer(p)), 1, uintptr(unsafe.Pointer(&zero)), 0)
	}
}

// watch arranges for a blocked call to make another attempt when the descriptor may have become ready.
func (c *hostCall) watch(p hostPollFD) {
	w := c.waiter
	if s := hostSocketOf(uintptr(p.fd)); s != nil {
		s.addWaiter(w)
		if p.events&hostPollWritable != 0 {
			s.awaitRoom()
		}
	} else if next := faketime + hostPollInterval; p.fd >= 0 && (w.until == 0 || next < w.until) {
		w.until = next
	}
}

// setTimeoutAt sets the call's timeout from an optional hostTime, and reports whether the argument is valid.
func (c *hostCall) setTimeoutAt(at uintptr, unit int64) bool {
	timeout := hostDuration(at, unit)
	if timeout >= 0 {
		c.setTimeout(timeout)
	}
	return timeout >= 0 || at == 0
}

func (c *hostCall) poll() (ready int) {
	if milliseconds := int64(int32(c.a[2])); c.op == hostCallPoll && milliseconds >= 0 {
		c.setTimeout(milliseconds * 1e6)
	} else if c.op == hostCallPpoll && !c.setTimeoutAt(c.a[2], 1) {
		return -hostEINVAL
	}

	fds := unsafe.Slice((*hostPollFD)(unsafe.Pointer(c.a[0])), c.a[1])
	for i := range fds {
		fds[i].check()
		if fds[i].revents != 0 {
			ready++
		}
	}

	if ready == 0 && c.block() {
		for _, p := range fds {
			c.watch(p)
		}
	}
	return ready
}

// hostFDSet is the kernel's fd_set.
type hostFDSet [16]uint64

// hostSelectEvents lists the events that make a descriptor ready in each of the three sets of select(2).
var hostSelectEvents = [3]int16{hostPollIn | hostPollAlways, hostPollOut | hostPollError, hostPollPriority}

// selected returns the events that a select call requests for fd, and which of the three sets contain fd.
func (c *hostCall) selected(fd int32) (p hostPollFD, inSet [3]bool) {
	p.fd = -1
	for i, events := range hostSelectEvents {
		if set := (*hostFDSet)(unsafe.Pointer(c.a[1+i])); set != nil && set[fd/64]>>(fd%64)&1 != 0 {
			p.fd = fd
			p.events |= events
			inSet[i] = true
		}
	}
	return p, inSet
}

func (c *hostCall) selectReady() (ready int) {
	var found [3]hostFDSet
	count := min(int32(c.a[0]), int32(64*len(found[0])))
	unit := int64(1)
	if c.op == hostCallSelect {
		unit = 1e3
	}
	if count < 0 || !c.setTimeoutAt(c.a[4], unit) {
		return -hostEINVAL
	}

	for fd := range count {
		p, inSet := c.selected(fd)
		p.check()
		if p.revents&hostPollInvalid != 0 {
			return -hostEBADF
		}
		for i, events := range hostSelectEvents {
			if inSet[i] && p.revents&events != 0 {
				found[i][fd/64] |= 1 << (fd % 64)
				ready++
			}
		}
	}

	if ready == 0 && c.block() {
		for fd := range count {
			p, _ := c.selected(fd)
			c.watch(p)
		}
		return 0
	}

	for i := range found {
		if set := (*hostFDSet)(unsafe.Pointer(c.a[1+i])); set != nil {
			copy(set[:(count+63)/64], found[i][:])
		}
	}
	if timeout := (*hostTime)(unsafe.Pointer(c.a[4])); timeout != nil {
		left := max(0, c.deadline-faketime)
		*timeout = hostTime{left / 1e9, left % 1e9 / unit}
	}
	return ready
}
