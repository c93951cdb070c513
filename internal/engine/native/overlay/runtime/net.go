//go:build faketime

// This file replaces time_nofake.go in the runtime of a simulated program. It connects TCP and UDP sockets to the
// simulator's network (package sockets): the program sends operations, and receives events at the start of each
// step.

package runtime

import "unsafe"

const hostRecordNet = 6

// These are the operations that the program sends.
const (
	hostNetListen = 1 + iota
	hostNetConnect
	hostNetAccept
	hostNetSend
	hostNetShut
	hostNetClose
	hostNetBind
	hostNetSendTo
	hostNetRead
	hostNetFull
	hostNetOption
)

// These are the events that the simulator sends.
const (
	hostEventHost = 1 + iota // the addresses of this host, and its /etc/hosts
	hostEventData
	hostEventConnected
	hostEventEnd
	hostEventFailed
	hostEventIncoming
	hostEventDatagram
	hostEventFreed
)

// These variables describe the simulated host.
var (
	hostIP4, hostIP6 [16]byte
	hostHosts        []byte // contents of /etc/hosts
)

// syscall_hostHosts returns the content of /etc/hosts.
//
//go:linkname syscall_hostHosts syscall.hostHosts
func syscall_hostHosts() (text []byte, ip4, ip6 [16]byte) {
	systemstack(hostTakeEvents)
	return hostHosts, hostIP4, hostIP6
}

// Events.

// hostBatch holds the events that the program has not handled yet. Its memory is allocated outside the heap.
var hostBatch struct{ at, size, end uintptr }

// hostReceiveNet receives size bytes of events.
func hostReceiveNet(size uintptr) {
	b := &hostBatch
	if b.end+size > b.size {
		capacity := max(2*b.size, 2*(b.end+size), 1<<16)
		p, failed := mmap(nil, capacity, _PROT_READ|_PROT_WRITE, _MAP_ANON|_MAP_PRIVATE, -1, 0)
		if failed != 0 {
			throw("no memory for the network")
		}
		if b.size > 0 {
			memmove(p, unsafe.Pointer(b.at), b.end)
			munmap(unsafe.Pointer(b.at), b.size)
		}
		b.at = uintptr(p)
		b.size = capacity
	}

	hostReceive(unsafe.Pointer(b.at+b.end), size)
	b.end += size
}

// hostTakeEvents delivers pending events to their sockets, and signals from other processes to package os/signal.
//
// The scheduler calls it from code in which the compiler prohibits write barriers, because there might be no P. At
// this point there always is a P, so an indirect call is used to hide the barriers from the compiler.
func hostTakeEvents() {
	if (hostBatch.end > 0 || hostSignalQueued()) && hostTakeAll != nil {
		hostTakeAll()
	}
}

var hostTakeAll func()

func init() { hostTakeAll = hostTakeEach }

func hostTakeEach() {
	b := &hostBatch
	all := unsafe.Slice((*byte)(unsafe.Pointer(b.at)), b.end)
	b.end = 0

	for len(all) > 0 {
		id := hostUint32(all)
		event := all[4]
		size := hostUint32(all[5:])
		if content := all[9:][:size]; event == hostEventHost {
			hostIP4 = [16]byte(content)
			hostIP6 = [16]byte(content[16:])
			hostHosts = append([]byte(nil), content[32:]...)
		} else {
			hostSockets[id].handle(event, content)
		}
		all = all[9+size:]
	}

	if hostSignalQueued() {
		hostSignalWaiter.wake()
	}
	hostRunWoken()
}

// handle applies an event to the socket, and wakes the goroutines that wait for it.
func (s *hostSocket) handle(event byte, b []byte) {
	changed := int16(hostPollIn)
	switch event {
	case hostEventData:
		s.enqueue(hostPacket{data: append([]byte(nil), b...)})
	case hostEventDatagram:
		var p hostPacket
		p.data = append(p.data, p.to.decode(p.from.decode(b))...)
		s.enqueue(p)
	case hostEventIncoming:
		c := s.incoming()
		c.ticket = hostUint32(b)
		c.local.decode(c.remote.decode(b[4:]))
	case hostEventConnected:
		s.connecting = false
		s.connected = true
		changed = hostPollOut
	case hostEventEnd:
		s.shutRead = true
		s.ended = true
		s.closedSecond = !s.shutWrite
	case hostEventFailed:
		s.connecting = false
		s.failure = int(b[0])
		if s.kind == hostStream && s.connected {
			s.shutRead = true
			s.shutWrite = true
			s.aborted = true
		}
	case hostEventFreed:
		s.queued -= int(hostUint32(b))
		s.awaitRoom()
		changed = hostPollOut
	}

	s.notify(changed)
}

func hostUint32(b []byte) uint32 {
	return uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 | uint32(b[3])<<24
}

func hostAppendUint32(b []byte, n uint32) []byte {
	return append(b, byte(n), byte(n>>8), byte(n>>16), byte(n>>24))
}

// Operations.

// submit sends an operation on the socket to the simulator.
func (s *hostSocket) submit(op byte, arguments []byte) { s.submitData(op, arguments, nil, 0) }

func (s *hostSocket) submitNumber(op byte, n uint32) {
	var b [4]byte
	s.submit(op, hostAppendUint32(b[:0], n))
}

// submitData sends an operation whose arguments are followed by the next size bytes of the program's buffers.
func (s *hostSocket) submitData(op byte, arguments []byte, data *hostBuffers, size int) {
	var b [10]byte
	head := hostAppendUint32(append(b[:0], hostRecordNet), uint32(5+len(arguments)+size))
	hostPut(hostAppendUint32(append(head, op), s.id))
	hostPut(arguments)
	for size > 0 {
		part := data.next(size)
		hostPut(part)
		size -= len(part)
	}
}

// hostPut appends bytes to the records that are sent to the simulator.
func hostPut(p []byte) {
	b := &hostBuffer
	if b.size+len(p) > len(b.bytes) {
		hostFlush()
	}
	if len(p) > len(b.bytes) {
		hostWrite(noescape(unsafe.Pointer(&p[0])), len(p))
		return
	}
	b.size += copy(b.bytes[b.size:], p)
}
