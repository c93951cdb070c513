//go:build faketime

// This file implements TCP and UDP sockets. Ports and errors that Linux reports immediately are handled here, and the
// simulator handles everything that involves packets.

package runtime

import "unsafe"

const (
	hostTCPSendBuffer = 4 << 20 // the maximum of net.ipv4.tcp_wmem
	hostDatagramMax   = 65507

	hostFirstPort, hostLastPort = 32768, 60999 // net.ipv4.ip_local_port_range

	hostTimeWait = 60e9 // nanoseconds
)

// hostIPSocket holds the state that is specific to TCP and UDP sockets.
type hostIPSocket struct {
	id           uint32 // identifies the socket in operations and events
	ticket       uint32 // identifies a connection to the simulator until it is accepted
	implicit     bool   // connect chose the port
	ended        bool   // the peer's FIN has arrived
	closedSecond bool   // the peer's FIN arrived before this side sent its own
	aborted      bool   // the connection was reset or timed out
}

var (
	hostSockets []*hostSocket // indexed by id
	hostFreeID  uint32        // all smaller ids are in use
	hostPort    uint16        // the last port that was chosen automatically
)

// hostTimeWaits holds, for each port, the last connection that went into TIME_WAIT.
var hostTimeWaits [1 << 16]struct {
	until    int64
	ip       [16]byte
	reusable bool
}

// register assigns an ID to the socket.
func (s *hostSocket) register() {
	for s.id = hostFreeID; int(s.id) < len(hostSockets) && hostSockets[s.id] != nil; s.id++ {
	}
	hostFreeID = s.id
	if int(s.id) == len(hostSockets) {
		hostSockets = append(hostSockets, nil)
	}
	hostSockets[s.id] = s
}

// Ports.

// bindIP gives the socket a local address, and chooses a port if the address has none.
func (s *hostSocket) bindIP(n hostAddress) int {
	switch {
	case n.isGroup():
		return hostUnsupported("multicast or broadcast", hostEADDRNOTAVAIL)
	case !n.isAny() && !n.isLocal():
		return -hostEADDRNOTAVAIL
	case n.port == 0:
		n.port = s.choosePort()
		if n.port == 0 {
			return -hostEADDRNOTAVAIL
		}
	case s.inUse(&n):
		return -hostEADDRINUSE
	}

	s.local = n
	s.bound = true
	if s.kind == hostDatagram {
		s.submit(hostNetBind, s.local.encode([]byte{byte(bool2int(s.dualStack()))}))
	}
	return 0
}

// choosePort returns a port that no socket of the same protocol uses, or 0 if there is none.
func (s *hostSocket) choosePort() uint16 {
	const ports = hostLastPort - hostFirstPort + 1
	if hostPort == 0 {
		hostPort = hostFirstPort + uint16(cheaprandn(ports))
	}

search:
	for range ports {
		hostPort++
		if hostPort > hostLastPort {
			hostPort = hostFirstPort
		}
		for _, o := range hostSockets {
			if o != nil && o.bound && o.kind == s.kind && o.local.port == hostPort {
				continue search
			}
		}
		return hostPort
	}
	return 0
}

// dualStack reports whether s is an IPv6 socket that also receives IPv4.
func (s *hostSocket) dualStack() bool {
	return s.family == hostAFInet6 && s.option(hostLevelIPv6, hostIPv6Only) == 0
}

// hostOverlap reports whether two local addresses can receive the same packets.
func hostOverlap(a *hostAddress, aDualStack bool, b *hostAddress, bDualStack bool) bool {
	covers := func(n *hostAddress, dualStack bool, other *hostAddress) bool {
		return n.isAny() && (n.is4() == other.is4() || (dualStack && !n.is4()))
	}
	return a.ip == b.ip || covers(a, aDualStack, b) || covers(b, bDualStack, a)
}

// inUse reports whether another socket or a connection in TIME_WAIT prevents s from binding to an address. It
// ignores ports that were chosen by connect, so that a server whose port lies in the ephemeral range does not fail
// by chance.
func (s *hostSocket) inUse(n *hostAddress) bool {
	reuseAddress := s.option(hostLevelSocket, hostReuseAddress) != 0
	reusePort := s.option(hostLevelSocket, hostReusePort) != 0

	for _, o := range hostSockets {
		if o == nil || !o.bound || o.kind != s.kind || o.local.port != n.port || (o.isTCP() && o.implicit) {
			continue
		}
		shared := (reusePort && o.option(hostLevelSocket, hostReusePort) != 0) ||
			(reuseAddress && o.option(hostLevelSocket, hostReuseAddress) != 0 && !o.listens)
		if !shared && hostOverlap(n, s.dualStack(), &o.local, o.dualStack()) {
			return true
		}
	}

	old := &hostTimeWaits[n.port]
	return s.isTCP() && faketime < old.until && !(old.reusable && (reuseAddress || reusePort)) &&
		hostOverlap(n, s.dualStack(), &hostAddress{ip: old.ip}, false)
}

// route reads the destination of a connection or a datagram, and returns it with the source address of its packets.
func (s *hostSocket) route(at, size uintptr) (from, to hostAddress, failed int) {
	failed = to.load(s.family, at, size)
	if failed != 0 {
		return from, to, failed
	}

	switch {
	case to.isGroup():
		return from, to, hostUnsupported("multicast or broadcast", hostENETUNREACH)
	case to.ip == hostAny4:
		to.ip = hostLoopback4
	case to.isAny():
		to.ip = hostLoopback6
	}

	from = s.local
	switch {
	case !from.isAny():
	case to.isLoopback():
		from.ip = to.ip
	case to.is4():
		from.ip = hostIP4
	default:
		from.ip = hostIP6
	}
	return from, to, 0
}

// Connections.

func (s *hostSocket) listenIP(backlog int) int {
	if !s.bound {
		if failed := s.bindIP(s.local); failed != 0 {
			return failed
		}
	}
	s.listens = true
	s.submit(hostNetListen, s.local.encode([]byte{byte(bool2int(s.dualStack())), byte(backlog), byte(backlog >> 8)}))
	return 0
}

func (s *hostSocket) connectIP(c *hostCall) int {
	const unspecified = 0
	at := c.a[1]
	size := c.a[2]
	switch {
	case s.kind == hostDatagram && at != 0 && size >= 2 && *(*uint16)(unsafe.Pointer(at)) == unspecified:
		if s.connected {
			s.connected = false
			s.remote = hostAddress{}
			s.submit(hostNetConnect, s.remote.encode(s.local.encode(nil)))
		}
		return 0
	case s.kind == hostDatagram:
	case s.connecting && c.retried:
		return s.wouldBlock(c, s, hostSendTimeout, hostEINPROGRESS)
	case s.connecting:
		return s.wouldBlock(c, s, hostSendTimeout, hostEALREADY)
	case s.connected && c.retried:
		return 0
	case s.connected, s.listens:
		return -hostEISCONN
	case s.failure != 0:
		return s.takeFailure()
	}

	from, to, failed := s.route(at, size)
	if failed != 0 {
		return failed
	}
	if s.bound {
		s.local = from
	} else if failed := s.bindIP(from); failed != 0 {
		return failed
	} else {
		s.implicit = true
	}

	s.remote = to
	s.submit(hostNetConnect, to.encode(s.local.encode(nil)))
	if s.kind == hostDatagram {
		s.connected = true
		return 0
	}
	s.connecting = true
	return s.wouldBlock(c, s, hostSendTimeout, hostEINPROGRESS)
}

func (s *hostSocket) shutdownIP(read, write bool) int {
	switch {
	case s.listens:
		if read { // Shutting down reads stops the socket from listening.
			s.listens = false
			s.pending = nil
			s.submit(hostNetClose, []byte{0})
		}
	case !s.connected, s.aborted:
		return -hostENOTCONN
	default:
		if write && !s.shutWrite && s.kind == hostStream {
			s.submit(hostNetShut, nil)
		}
		s.shutRead = s.shutRead || read
		s.shutWrite = s.shutWrite || write
	}
	s.notify(hostPollIn | hostPollOut)
	return 0
}

func (s *hostSocket) closeIP() {
	reset := s.resetsOnClose()
	if s.isTCP() && s.connected && !s.implicit && !s.closedSecond && !s.aborted && !reset && s.unread == 0 {
		t := &hostTimeWaits[s.local.port]
		t.until = faketime + hostTimeWait
		t.ip = s.local.ip
		t.reusable = s.option(hostLevelSocket, hostReuseAddress)|s.option(hostLevelSocket, hostReusePort) != 0
	}

	s.submit(hostNetClose, []byte{byte(bool2int(reset))})
	hostSockets[s.id] = nil
	hostFreeID = min(hostFreeID, s.id)
}

// Sending.

func (s *hostSocket) sendTCP(t *hostTransfer) int {
	switch {
	case s.failure != 0:
		return s.takeFailure()
	case s.connecting:
		return -_EAGAIN
	case s.shutWrite, !s.connected:
		return -hostEPIPE
	case t.size == 0:
		return 0
	case s.queued >= s.sendBuffer:
		s.awaitRoom()
		return -_EAGAIN
	}

	size := min(t.size, s.sendBuffer-s.queued)
	s.queued += size
	s.submitData(hostNetSend, nil, &t.hostBuffers, size)
	return size
}

// awaitRoom requests an event as soon as a full TCP send buffer has free space. Without this request, the simulator
// reports acknowledged bytes only in large batches.
func (s *hostSocket) awaitRoom() {
	if s.isTCP() && s.queued >= s.sendBuffer {
		s.submit(hostNetFull, nil)
	}
}

func (s *hostSocket) sendUDP(t *hostTransfer) int {
	switch {
	case s.failure != 0:
		return s.takeFailure()
	case s.shutWrite:
		return -hostEPIPE
	case t.name == 0 && !s.connected:
		return -hostEDESTADDRREQ
	case t.size > hostDatagramMax:
		return -hostEMSGSIZE
	}

	if !s.bound {
		if failed := s.bindIP(s.local); failed != 0 {
			return failed
		}
	}

	from := s.local
	to := s.remote
	failed := 0
	if t.name != 0 {
		from, to, failed = s.route(t.name, t.nameSize)
	}
	if failed == 0 {
		failed = t.applyIPControl(&from)
	}
	if failed != 0 {
		return failed
	}

	var b [36]byte
	size := t.size
	s.submitData(hostNetSendTo, to.encode(from.encode(b[:0])), &t.hostBuffers, size)
	return size
}

// UDP control messages.

// applyIPControl applies the control messages of an outgoing datagram, which may choose its source address. The network
// has no routers and clears the traffic class, so the hop limit and the class have no effect.
func (t *hostTransfer) applyIPControl(from *hostAddress) int {
	for rest := t.control; len(rest) >= hostControlHead; {
		m, ok := hostNextControl(&rest)
		if !ok {
			return -hostEINVAL
		}
		source := hostAddress{ip: hostAny4}
		switch {
		case m.level == hostLevelIP && m.kind == hostIPPacketInfo && len(m.data) >= 12:
			copy(source.ip[12:], m.data[4:])
		case m.level == hostLevelIPv6 && m.kind == hostIPv6PacketInfo && len(m.data) >= 20:
			copy(source.ip[:], m.data)
		case m.level == hostLevelIP && (m.kind == hostIPClass || m.kind == hostIPHops):
		case m.level == hostLevelIPv6 && (m.kind == hostIPv6Class || m.kind == hostIPv6Hops):
		default:
			return m.unsupported()
		}

		if source.isLocal() {
			from.ip = source.ip
		} else if !source.isAny() {
			return -hostEINVAL
		}
	}
	return 0
}

// addIPControl adds the control messages that the socket's options request to a received datagram.
func (s *hostSocket) addIPControl(t *hostTransfer, p *hostPacket) {
	add := func(level, option, kind uintptr, data []byte) {
		if s.option(level, option) != 0 {
			t.addControl(level, kind, data)
		}
	}

	device := byte(2 - bool2int(p.to.isLoopback())) // the index of eth0 or lo
	info6 := [20]byte{16: device}
	copy(info6[:], p.to.ip[:])
	add(hostLevelIPv6, hostIPv6ReceivePacketInfo, hostIPv6PacketInfo, info6[:])
	if !p.to.is4() {
		add(hostLevelIPv6, hostIPv6ReceiveHops, hostIPv6Hops, []byte{hostDefaultHops, 0, 0, 0})
		add(hostLevelIPv6, hostIPv6ReceiveClass, hostIPv6Class, []byte{0, 0, 0, 0})
		return
	}

	info := [12]byte{0: device}
	copy(info[4:], p.to.ip[12:])
	copy(info[8:], p.to.ip[12:])
	add(hostLevelIP, hostIPPacketInfo, hostIPPacketInfo, info[:])
	add(hostLevelIP, hostIPReceiveHops, hostIPHops, []byte{hostDefaultHops, 0, 0, 0})
	add(hostLevelIP, hostIPReceiveClass, hostIPClass, []byte{0})
}
