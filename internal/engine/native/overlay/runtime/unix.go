//go:build faketime

// This file implements Unix sockets, as unix(7) describes them. Both ends belong to this process, so data moves
// directly from one socket to the other, and the simulator is not involved.

package runtime

import (
	"internal/runtime/syscall/linux"
	"unsafe"
)

const (
	// hostUnixLatency is the time in nanoseconds that the other end takes to wake up. Without it, a program that
	// communicates with itself forever would stop the virtual clock.
	hostUnixLatency = 50e3

	hostUnixPacketMax = 36 << 10 // Linux splits larger writes to a stream
	hostUnixOverhead  = 768      // send buffer space that each packet uses in addition to its data

	hostRights    = 1   // SCM_RIGHTS
	hostRightsMax = 253 // maximum number of descriptors in one message
)

// hostUnixSocket holds the state that is specific to Unix sockets.
type hostUnixSocket struct {
	peer    *hostSocket
	file    hostFileID // the socket file, if the socket is bound to a path
	backlog int
	closed  bool
	delayed int16 // events to be delivered when hostDelayTimer fires
}

// hostFileID is a device and inode number. It identifies a socket file regardless of how its path is spelled.
type hostFileID [2]uint64

var (
	hostNamedSockets []*hostSocket // the open Unix sockets that were bound
	hostAutoNames    uintptr       // counts the names that were chosen automatically

	hostDelayed    []*hostSocket // sockets with delayed events
	hostDelayTimer timer
)

// notifyLater calls notify within hostUnixLatency.
func (s *hostSocket) notifyLater(events int16) {
	if len(hostDelayed) == 0 {
		if hostDelayTimer.f == nil {
			hostDelayTimer.init(hostNotifyDelayed, nil)
		}
		hostDelayTimer.reset(faketime+hostUnixLatency, 0)
	}
	if s.delayed == 0 {
		hostDelayed = append(hostDelayed, s)
	}
	s.delayed |= events
}

func hostNotifyDelayed(any, uintptr, int64) {
	for _, s := range hostDelayed {
		s.notify(s.delayed)
		s.delayed = 0
	}
	clear(hostDelayed)
	hostDelayed = hostDelayed[:0]
	hostRunWoken()
}

// Names.

// hostIdentify returns the identity of the file at a path, or a negated error number.
func hostIdentify(path string) (id hostFileID, failed int) {
	const workingDirectory = ^uintptr(99)
	var name [112]byte
	var stat [18]uint64
	copy(name[:], path)
	failed = hostKernel(hostSysFstatat, workingDirectory,
		uintptr(unsafe.Pointer(&name)), uintptr(unsafe.Pointer(&stat)), 0)
	return hostFileID(stat[:2]), failed
}

// hostFindUnix returns the socket that is bound to a name. It never finds a socket of another process.
func hostFindUnix(n *hostAddress) (found *hostSocket, failed int) {
	var file hostFileID
	if n.isFile() {
		if file, failed = hostIdentify(n.path); failed != 0 {
			return nil, failed
		}
	}

	for _, s := range hostNamedSockets {
		if s.file == file && (n.isFile() || s.local.path == n.path) {
			return s, 0
		}
	}
	return nil, -hostECONNREFUSED
}

func (s *hostSocket) bindUnix(c *hostCall, n hostAddress) int {
	if n.path == "" {
		hostAutoNames++
		n.path = "\x00" + hostDecimal(10000+hostAutoNames)
	}
	if n.isFile() {
		// Binding the placeholder creates the file, and keeps its inode from being reused while the socket is open.
		if failed := hostKernel(c.trap, c.a[0], c.a[1], c.a[2], 0); failed != 0 {
			return failed
		}
		s.file, _ = hostIdentify(n.path)
	} else if other, _ := hostFindUnix(&n); other != nil {
		return -hostEADDRINUSE
	}

	s.local = n
	s.bound = true
	hostNamedSockets = append(hostNamedSockets, s)
	return 0
}

// destination returns the socket whose address the program passes to connect or sendto.
func (s *hostSocket) destination(at, size uintptr) (to *hostSocket, failed int) {
	var n hostAddress
	failed = n.load(hostAFUnix, at, size)
	if failed != 0 {
		return nil, failed
	}

	to, failed = hostFindUnix(&n)
	if failed == 0 && to.kind != s.kind {
		return nil, -hostEPROTOTYPE
	}
	return to, failed
}

// Connections.

func (s *hostSocket) setPeer(peer *hostSocket) {
	s.peer = peer
	s.remote = peer.local
	s.connected = true
}

func hostMakeSocketPair(family, kindAndFlags uintptr, fds *[2]int32) int {
	if family != hostAFUnix {
		return -hostENOTSUP
	}

	first := hostMakeSocket(family, kindAndFlags, 0)
	if first < 0 {
		return first
	}
	second := hostMakeSocket(family, kindAndFlags, 0)
	if second < 0 {
		hostClose(uintptr(first))
		return second
	}

	a := hostFDs[first].socket
	b := hostFDs[second].socket
	a.setPeer(b)
	b.setPeer(a)
	*fds = [2]int32{int32(first), int32(second)}
	return 0
}

func (s *hostSocket) connectUnix(c *hostCall) int {
	to, failed := s.destination(c.a[1], c.a[2])
	switch {
	case failed != 0:
		return failed
	case s.kind == hostDatagram:
		s.setPeer(to)
		return 0
	case !to.listens, to.shutRead:
		return -hostECONNREFUSED
	case s.connected:
		return -hostEISCONN
	case s.listens:
		return -hostEINVAL
	case len(to.pending) > to.backlog:
		return s.wouldBlock(c, to, hostSendTimeout, _EAGAIN)
	}

	accepted := to.incoming()
	accepted.setPeer(s)
	s.setPeer(accepted)
	to.notifyLater(hostPollIn)
	return 0
}

func (s *hostSocket) shutdownUnix(read, write bool) {
	s.shutRead = s.shutRead || read
	s.shutWrite = s.shutWrite || write
	s.notify(hostPollIn | hostPollOut)

	if p := s.peer; p != nil && s.kind != hostDatagram {
		p.shutRead = p.shutRead || write
		p.shutWrite = p.shutWrite || read
		p.notifyLater(hostPollIn | hostPollOut)
	}
}

// closeUnix closes the socket. If that discards unread data or a connection that was never accepted, the affected
// peer gets a connection reset.
func (s *hostSocket) closeUnix() {
	s.closed = true
	hostNamedSockets = hostWithout(hostNamedSockets, s)
	s.shutdownUnix(true, true)
	if s.peer != nil && s.kind != hostDatagram && len(s.in) > 0 {
		s.peer.failure = hostECONNRESET
	}

	for len(s.in) > 0 {
		s.dequeue()
	}
	for _, c := range s.pending {
		c.peer.failure = hostECONNRESET
		c.closeUnix()
	}
	s.pending = nil
}

// Data.

func (s *hostSocket) sendUnix(t *hostTransfer) int {
	to := s.peer
	failed := 0
	if s.kind == hostDatagram && t.name != 0 {
		to, failed = s.destination(t.name, t.nameSize)
	}
	switch {
	case failed != 0:
		return failed
	case to == nil:
		return -hostENOTCONN
	case s.kind == hostDatagram && to.closed:
		s.peer = nil
		s.connected = false
		return -hostECONNREFUSED
	case s.shutWrite, to.shutRead:
		return -hostEPIPE
	case to.peer != nil && to.peer != s:
		return -hostEPERM
	case s.kind != hostStream && t.size > s.sendBuffer:
		return -hostEMSGSIZE
	case s.kind == hostStream && t.size == 0:
		return 0
	case s.queued >= s.sendBuffer:
		return -_EAGAIN
	}

	rights, failed := t.takeRights()
	if failed != 0 {
		return failed
	}

	sent := 0
	for {
		size := t.size
		if s.kind == hostStream {
			size = min(size, hostUnixPacketMax, s.sendBuffer/2)
		}
		p := hostPacket{data: t.read(size), from: s.local, sender: s, charge: size + hostUnixOverhead, rights: rights}
		// A reader that runs concurrently on Linux may see only the first packets of a write.
		p.endsRead = len(rights) > 0 || (t.size > 0 && cheaprandn(2) == 0)
		to.enqueue(p)
		s.queued += p.charge

		sent += size
		rights = nil
		if t.size == 0 || s.queued >= s.sendBuffer {
			to.notifyLater(hostPollIn)
			return sent
		}
	}
}

// release frees the space that a packet occupied in its sender's buffer, once the packet has been read or discarded.
func (s *hostSocket) release(p *hostPacket) {
	s.queued -= p.charge
	if s.queued <= s.sendBuffer/4 && s.queued+p.charge > s.sendBuffer/4 {
		s.notifyLater(hostPollOut)
	}
	hostCloseAll(p.rights)
}

// takeRights duplicates the descriptors in the control messages of an outgoing packet.
func (t *hostTransfer) takeRights() (rights []uintptr, failed int) {
	for rest := t.control; len(rest) >= hostControlHead && failed == 0; {
		m, ok := hostNextControl(&rest)
		switch {
		case !ok, len(rights)+len(m.data)/4 > hostRightsMax:
			failed = -hostEINVAL
		case m.level != hostLevelSocket || m.kind != hostRights:
			failed = m.unsupported()
		}
		for b := m.data; len(b) >= 4 && failed == 0; b = b[4:] {
			if fd := hostDuplicate(linux.SYS_FCNTL, uintptr(hostUint32(b)), hostDupFDCloseOnExec, 0); fd < 0 {
				failed = fd
			} else {
				rights = append(rights, uintptr(fd))
			}
		}
	}

	if failed != 0 {
		hostCloseAll(rights)
		return nil, failed
	}
	return rights, 0
}

// deliverRights gives the program the descriptors of a received packet. Those that do not fit are closed.
func (t *hostTransfer) deliverRights(p *hostPacket) {
	fit := min(len(p.rights), max(0, len(t.control)-hostControlHead)/4)
	var data []byte
	for _, fd := range p.rights[:fit] {
		data = hostAppendUint32(data, uint32(fd))
	}

	if fit > 0 {
		t.addControl(hostLevelSocket, hostRights, data)
	}
	if fit < len(p.rights) {
		t.resultFlags |= hostControlTruncated
	}

	excess := p.rights[fit:]
	p.rights = nil
	hostCloseAll(excess)
}

func hostCloseAll(fds []uintptr) {
	for _, fd := range fds {
		hostClose(fd)
	}
}
