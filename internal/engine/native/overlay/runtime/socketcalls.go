//go:build faketime

// This file defines the sockets of a simulated program and their descriptors, and dispatches the system calls on
// them. ip.go and unix.go implement the parts that differ between address families.
//
// Each descriptor refers to a real, unconnected Unix socket. This placeholder reserves the descriptor number, and
// makes calls that are not intercepted, such as fstat, see a socket.

package runtime

import (
	"internal/runtime/syscall/linux"
	"unsafe"
)

// These are constants of socket(2) and fcntl(2).
const (
	hostAFUnix, hostAFInet, hostAFInet6     = 1, 2, 10
	hostStream, hostDatagram, hostSeqPacket = 1, 2, 5
	hostKindMask                            = 0xf
	hostNonblock                            = 0x800

	hostDupFD, hostSetFlags, hostDupFDCloseOnExec = 0, 4, 1030
)

// hostBacklogMax is the default of net.core.somaxconn.
const hostBacklogMax = 4096

type hostSocket struct {
	family, kind  uintptr
	fds           []uintptr
	local, remote hostAddress
	options       []hostOption
	nonblocking   bool

	bound, listens        bool
	connecting, connected bool
	shutRead, shutWrite   bool // shut down by this side, by the peer or by an error
	failure               int  // an error that the program has not received yet

	pending []*hostSocket // connections that are waiting to be accepted
	in      []hostPacket  // received data that the program has not read
	unread  int           // total size of the unread data in bytes
	waiters []*hostWaiter // calls that are blocked on this socket

	queued, sendBuffer int // used and total bytes of the send buffer

	hostIPSocket
	hostUnixSocket
}

// hostFDs holds the state of each socket descriptor, indexed by descriptor number.
var hostFDs []hostFD

type hostFD struct {
	socket *hostSocket
	poll   *pollDesc
}

// hostSocketOf returns the socket that fd refers to, or nil if fd is not a socket.
//
//go:nosplit
func hostSocketOf(fd uintptr) *hostSocket {
	if fd < uintptr(len(hostFDs)) {
		return hostFDs[fd].socket
	}
	return nil
}

//go:linkname syscall_hostIsSocket syscall.hostIsSocket
//go:nosplit
func syscall_hostIsSocket(fd uintptr) bool { return hostSocketOf(fd) != nil }

// call makes an attempt at a system call on the socket, and blocks the call if Linux would.
func (s *hostSocket) call(c *hostCall) int {
	a := &c.a
	switch c.op {
	case hostCallBind:
		return s.bind(c)
	case hostCallListen:
		return s.listen(int(min(uint32(a[1]), hostBacklogMax)))
	case hostCallConnect:
		if s.family == hostAFUnix {
			return s.connectUnix(c)
		}
		return s.connectIP(c)
	case hostCallAccept:
		return s.accept(c, 0)
	case hostCallAccept4:
		return s.accept(c, a[3])
	case hostCallSockName:
		s.local.store(s.family, a[1], a[2])
		return 0
	case hostCallPeerName:
		if !s.connected || s.aborted {
			return -hostENOTCONN
		}
		s.remote.store(s.family, a[1], a[2])
		return 0
	case hostCallShutdown:
		return s.shutdown(a[1])
	case hostCallSetOption:
		return s.setOption(a[1], a[2], unsafe.Slice((*byte)(unsafe.Pointer(a[3])), a[4]))
	case hostCallGetOption:
		return s.getOption(a[1], a[2], a[3], a[4])
	case hostCallClose:
		return hostClose(a[0])
	case hostCallFcntl:
		return s.fcntl(a[0], a[1], a[2])
	case hostCallIoctl:
		return s.ioctl(c)
	}
	return s.transferCall(c)
}

// wouldBlock returns the negated errno for a call that cannot proceed. If s is in blocking mode, the call is
// instead retried whenever the socket on changes state, until the timeout in the given socket option expires.
func (s *hostSocket) wouldBlock(c *hostCall, on *hostSocket, timeoutOption uintptr, errno int) int {
	if !s.nonblocking {
		if timeout := s.timeout(timeoutOption); timeout > 0 {
			c.setTimeout(timeout)
		}
		if c.block() {
			on.addWaiter(c.waiter)
		}
	}
	return -errno
}

// takeFailure returns the pending error as the result of a call, and clears it.
func (s *hostSocket) takeFailure() int {
	errno := s.failure
	s.failure = 0
	return -errno
}

// Creating sockets.

func hostMakeSocket(family, kindAndFlags, protocol uintptr) int {
	const multipathTCP = 262
	kind := kindAndFlags & hostKindMask
	switch {
	case family != hostAFUnix && family != hostAFInet && family != hostAFInet6:
		return hostUnsupported("a socket of address family "+hostDecimal(family), hostEAFNOSUPPORT)
	case protocol == multipathTCP: // Package net tries this for every listener, and falls back to TCP.
		return -hostEPROTONOSUPPORT
	case family == hostAFUnix && (kind == hostStream || kind == hostDatagram || kind == hostSeqPacket):
	case kind == hostStream && (protocol == 0 || protocol == hostLevelTCP):
	case kind == hostDatagram && (protocol == 0 || protocol == hostLevelUDP):
	default:
		return hostUnsupported("a raw socket, or an IP protocol other than TCP and UDP", hostEPROTONOSUPPORT)
	}
	return hostNewSocket(family, kind).open(kindAndFlags &^ hostKindMask)
}

func hostNewSocket(family, kind uintptr) *hostSocket {
	s := &hostSocket{family: family, kind: kind, sendBuffer: hostDefaultBuffer}
	if s.isTCP() {
		s.sendBuffer = hostTCPSendBuffer
	}
	if family == hostAFInet {
		s.local.ip = hostAny4
	}
	return s
}

func (s *hostSocket) isTCP() bool { return s.family != hostAFUnix && s.kind == hostStream }

// open allocates the socket's first descriptor and returns it.
func (s *hostSocket) open(flags uintptr) int {
	fd := hostKernel(hostSysSocket, hostAFUnix, s.kind|flags, 0, 0)
	if fd < 0 {
		return fd
	}

	s.nonblocking = flags&hostNonblock != 0
	s.attach(uintptr(fd))
	if s.family != hostAFUnix {
		s.register()
	}
	return fd
}

func (s *hostSocket) bind(c *hostCall) int {
	var n hostAddress
	if failed := n.load(s.family, c.a[1], c.a[2]); failed != 0 {
		return failed
	}
	if s.bound {
		return -hostEINVAL
	}
	if s.family == hostAFUnix {
		return s.bindUnix(c, n)
	}
	return s.bindIP(n)
}

func (s *hostSocket) listen(backlog int) int {
	switch {
	case s.kind == hostDatagram:
		return -hostENOTSUP
	case s.connected, s.connecting, s.family == hostAFUnix && !s.bound:
		return -hostEINVAL
	case s.family != hostAFUnix:
		return s.listenIP(backlog)
	}

	s.listens = true
	s.backlog = backlog
	return 0
}

// incoming adds a connection to the listener's accept queue. The connection inherits the listener's options.
func (s *hostSocket) incoming() *hostSocket {
	c := hostNewSocket(s.family, s.kind)
	c.local = s.local
	c.bound = true
	c.connected = true
	c.sendBuffer = s.sendBuffer
	c.options = append(c.options, s.options...)
	s.pending = append(s.pending, c)
	return c
}

func (s *hostSocket) accept(c *hostCall, flags uintptr) int {
	if !s.listens {
		return -hostEINVAL
	}
	if len(s.pending) == 0 {
		return s.wouldBlock(c, s, hostReceiveTimeout, _EAGAIN)
	}

	accepted := s.pending[0]
	fd := accepted.open(flags)
	if fd < 0 {
		return fd
	}

	s.pending[0] = nil
	s.pending = s.pending[1:]
	accepted.remote.store(s.family, c.a[1], c.a[2])
	if s.family == hostAFUnix {
		s.notify(0) // A blocked connect may now proceed.
	} else {
		accepted.submitNumber(hostNetAccept, accepted.ticket)
	}
	return fd
}

// Descriptors.

func (s *hostSocket) attach(fd uintptr) {
	for uintptr(len(hostFDs)) <= fd {
		hostFDs = append(hostFDs, hostFD{})
	}
	hostFDs[fd] = hostFD{socket: s}
	s.fds = append(s.fds, fd)
}

// hostDetach detaches fd from its socket, if it has one, and closes the socket if that was its last descriptor.
func hostDetach(fd uintptr) {
	s := hostSocketOf(fd)
	if s == nil {
		return
	}

	hostFDs[fd] = hostFD{}
	s.fds = hostWithout(s.fds, fd)
	if len(s.fds) > 0 {
		return
	}

	if s.family == hostAFUnix {
		s.closeUnix()
	} else {
		s.closeIP()
	}
	s.notify(0)
}

// hostWithout removes the first occurrence of an element from a list, in place.
func hostWithout[T comparable](list []T, element T) []T {
	for i := range list {
		if list[i] == element {
			copy(list[i:], list[i+1:])
			clear(list[len(list)-1:])
			return list[:len(list)-1]
		}
	}
	return list
}

// hostClose closes a descriptor, which need not be a socket.
func hostClose(fd uintptr) int {
	hostDetach(fd)
	return hostKernel(hostSysClose, fd, 0, 0, 0)
}

// hostDuplicate duplicates a descriptor, which need not be a socket, by calling dup, dup2, dup3 or fcntl.
func hostDuplicate(trap, fd, a2, a3 uintptr) int {
	duplicate := hostKernel(trap, fd, a2, a3, 0)
	if duplicate < 0 || uintptr(duplicate) == fd {
		return duplicate
	}

	hostDetach(uintptr(duplicate))
	if s := hostSocketOf(fd); s != nil {
		s.attach(uintptr(duplicate))
	}
	return duplicate
}

func (s *hostSocket) fcntl(fd, command, argument uintptr) int {
	switch command {
	case hostDupFD, hostDupFDCloseOnExec:
		return hostDuplicate(linux.SYS_FCNTL, fd, command, argument)
	case hostSetFlags:
		s.nonblocking = argument&hostNonblock != 0
	}
	return hostKernel(linux.SYS_FCNTL, fd, command, argument, 0)
}

func (s *hostSocket) ioctl(c *hostCall) int {
	const unsent, unread, setNonblocking, socketRequests = 0x5411, 0x541b, 0x5421, 0x89
	request := c.a[1]
	value := (*int32)(unsafe.Pointer(c.a[2]))

	switch {
	case request == unsent, request>>8 == socketRequests:
		return hostUnsupported("ioctl request "+hostDecimal(request)+" on a socket", hostENOTTY)
	case request == unread && value != nil:
		*value = int32(s.unread)
		if s.kind == hostDatagram && len(s.in) > 0 {
			*value = int32(len(s.in[0].data))
		}
		return 0
	case request == setNonblocking && value != nil:
		s.nonblocking = *value != 0
	}
	return hostKernel(c.trap, c.a[0], request, c.a[2], 0)
}

func (s *hostSocket) shutdown(how uintptr) int {
	const read, write, both = 0, 1, 2
	switch {
	case how > both:
		return -hostEINVAL
	case s.family == hostAFUnix:
		s.shutdownUnix(how != write, how != read)
		return 0
	}
	return s.shutdownIP(how != write, how != read)
}
