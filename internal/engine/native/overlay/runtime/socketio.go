//go:build faketime

// This file implements the system calls that move data between the program's memory and its sockets.

package runtime

import "unsafe"

// These are the flags of send(2) and recv(2).
const (
	hostOutOfBand        = 0x1
	hostPeek             = 0x2
	hostControlTruncated = 0x8
	hostTruncated        = 0x20
	hostDontWait         = 0x40
	hostWaitAll          = 0x100
	hostErrorQueue       = 0x2000
	hostFastOpen         = 0x20000000
)

// hostPacket is a received datagram, or a piece of a received stream.
type hostPacket struct {
	data     []byte
	from, to hostAddress // set only for datagrams

	// The remaining fields are used by Unix sockets only.
	sender   *hostSocket
	charge   int       // bytes that the packet occupies in the sender's buffer
	rights   []uintptr // descriptors in flight
	endsRead bool      // a read does not continue into the next packet
}

func (s *hostSocket) enqueue(p hostPacket) {
	s.in = append(s.in, p)
	s.unread += len(p.data)
}

// dequeue removes the first received packet.
func (s *hostSocket) dequeue() {
	p := s.in[0]
	s.in[0] = hostPacket{}
	s.in = s.in[1:]
	s.unread -= len(p.data)
	if p.sender != nil {
		p.sender.release(&p)
	}
}

// The program's buffers.

// hostPart is the kernel's iovec.
type hostPart struct{ at, size uintptr }

// hostBuffers is a cursor into the buffers that the program passes to a call.
type hostBuffers struct {
	part hostPart // the rest of the current buffer
	more uintptr  // address of the next hostPart
	size int      // bytes after the cursor
}

func hostOneBuffer(at, size uintptr) hostBuffers {
	return hostBuffers{part: hostPart{at, size}, size: int(size)}
}

func hostManyBuffers(at, count uintptr) hostBuffers {
	b := hostBuffers{more: at}
	for _, p := range unsafe.Slice((*hostPart)(unsafe.Pointer(at)), count) {
		b.size += int(p.size)
	}
	return b
}

// next advances the cursor over at most limit contiguous bytes, and returns them. b.size must not be 0.
func (b *hostBuffers) next(limit int) []byte {
	for b.part.size == 0 {
		b.part = *(*hostPart)(unsafe.Pointer(b.more))
		b.more += unsafe.Sizeof(b.part)
	}

	at := b.part.at
	size := min(b.part.size, uintptr(limit))
	b.part = hostPart{at + size, b.part.size - size}
	b.size -= int(size)
	return unsafe.Slice((*byte)(unsafe.Pointer(at)), size)
}

func (b *hostBuffers) skip(size int) {
	for size > 0 {
		size -= len(b.next(size))
	}
}

// read returns a copy of the next size bytes.
func (b *hostBuffers) read(size int) []byte {
	data := make([]byte, 0, size)
	for len(data) < size {
		data = append(data, b.next(size-len(data))...)
	}
	return data
}

// fill copies as much of data into the buffers as fits, and returns the number of bytes.
func (b *hostBuffers) fill(data []byte) (n int) {
	for n < len(data) && b.size > 0 {
		n += copy(b.next(len(data)-n), data[n:])
	}
	return n
}

// Calls.

// hostTransfer is the common form of the arguments of all calls that send or receive.
type hostTransfer struct {
	hostBuffers
	sends       bool
	flags       uintptr
	name        uintptr // address of the peer's sockaddr, or 0
	nameSize    uintptr // its size when sending; the address of its size when receiving
	control     []byte  // the control messages to send, or the unused space for received ones
	resultFlags int32
}

// hostMessage is the kernel's msghdr.
type hostMessage struct {
	name                 uintptr
	nameSize             uint32
	parts, partCount     uintptr
	control, controlSize uintptr
	flags                int32
}

// hostBatchedMessage is the kernel's mmsghdr.
type hostBatchedMessage struct {
	hostMessage
	size uint32
}

func (s *hostSocket) transferCall(c *hostCall) int {
	a := &c.a
	var t hostTransfer
	switch c.op {
	case hostCallRead, hostCallWrite:
		t.hostBuffers = hostOneBuffer(a[1], a[2])
		t.sends = c.op == hostCallWrite
	case hostCallReadv, hostCallWritev:
		t.hostBuffers = hostManyBuffers(a[1], a[2])
		t.sends = c.op == hostCallWritev
	case hostCallRecvFrom, hostCallSendTo:
		t.hostBuffers = hostOneBuffer(a[1], a[2])
		t.sends = c.op == hostCallSendTo
		t.flags = a[3]
		t.name = a[4]
		t.nameSize = a[5]
	case hostCallRecvMsg, hostCallSendMsg:
		return s.transferMessage(c, (*hostMessage)(unsafe.Pointer(a[1])), c.op == hostCallSendMsg, a[2])
	default:
		return s.transferBatch(c)
	}
	return s.transfer(c, &t)
}

func (s *hostSocket) transferMessage(c *hostCall, m *hostMessage, sends bool, flags uintptr) int {
	t := hostTransfer{hostBuffers: hostManyBuffers(m.parts, m.partCount), sends: sends, flags: flags, name: m.name}
	if m.control != 0 {
		t.control = unsafe.Slice((*byte)(unsafe.Pointer(m.control)), m.controlSize)
	}
	if sends {
		t.nameSize = uintptr(m.nameSize)
		return s.transfer(c, &t)
	}

	t.nameSize = uintptr(unsafe.Pointer(&m.nameSize))
	capacity := len(t.control)
	n := s.transfer(c, &t)
	if n >= 0 && c.waiter == nil {
		m.controlSize = uintptr(capacity - len(t.control))
		m.flags = t.resultFlags
	}
	return n
}

// transferBatch implements recvmmsg and sendmmsg. Only the first message may block.
func (s *hostSocket) transferBatch(c *hostCall) int {
	messages := unsafe.Slice((*hostBatchedMessage)(unsafe.Pointer(c.a[1])), c.a[2])
	flags := c.a[3]
	for i := range messages {
		if i > 0 && s.failure != 0 { // The next call reports the error.
			return i
		}
		n := s.transferMessage(c, &messages[i].hostMessage, c.op == hostCallSendMmsg, flags)
		if n < 0 && i > 0 {
			return i
		}
		if n < 0 || c.waiter != nil {
			return n
		}

		messages[i].size = uint32(n)
		c.done = 0
		flags |= hostDontWait
	}
	return len(messages)
}

// transfer sends or receives data. On a blocking stream socket, a send, or a receive with MSG_WAITALL, continues
// until all buffers have been transferred, over several attempts if necessary.
func (s *hostSocket) transfer(c *hostCall, t *hostTransfer) int {
	if t.flags&(hostOutOfBand|hostErrorQueue|hostFastOpen) != 0 || (s.isTCP() && t.flags&hostTruncated != 0) {
		return hostUnsupported("MSG_OOB, MSG_ERRQUEUE, MSG_FASTOPEN, or MSG_TRUNC on TCP", hostENOTSUP)
	}

	blocks := !s.nonblocking && t.flags&hostDontWait == 0
	whole := blocks && s.kind == hostStream && (t.sends || t.flags&(hostWaitAll|hostPeek) == hostWaitAll)
	t.skip(c.done)
	for c.done == 0 || s.failure == 0 { // After a partial transfer, the next call reports the error.
		if t.sends && c.done > 0 {
			t.control = nil // The control messages were sent with the first byte.
		}
		n := s.transferOnce(t)
		if n == -_EAGAIN && blocks {
			s.wouldBlock(c, s, hostReceiveTimeout+uintptr(bool2int(t.sends)), _EAGAIN)
		}
		if n < 0 && c.done == 0 {
			return n
		}

		c.done += max(n, 0)
		if n <= 0 || !whole || t.size == 0 {
			break
		}
	}
	return c.done
}

func (s *hostSocket) transferOnce(t *hostTransfer) int {
	switch {
	case !t.sends && s.kind == hostStream:
		return s.receiveStream(t)
	case !t.sends:
		return s.receiveDatagram(t)
	case s.family == hostAFUnix:
		return s.sendUnix(t)
	case s.kind == hostStream:
		return s.sendTCP(t)
	}
	return s.sendUDP(t)
}

// Receiving.

func (s *hostSocket) receiveStream(t *hostTransfer) (n int) {
	switch {
	case len(s.in) > 0:
	case s.ended:
		return 0
	case s.failure != 0:
		return s.takeFailure()
	case s.shutRead:
		return 0
	case !s.connected && !s.connecting:
		return -hostENOTCONN
	default:
		return -_EAGAIN
	}

	t.setSource(s.family, nil)
	if t.flags&hostPeek != 0 {
		for i := 0; i < len(s.in) && t.size > 0; i++ {
			n += t.fill(s.in[i].data)
		}
		return n
	}

	for last := false; len(s.in) > 0 && t.size > 0 && !last; {
		p := &s.in[0]
		k := t.fill(p.data)
		n += k
		s.unread -= k
		p.data = p.data[k:]
		last = p.endsRead
		t.deliverRights(p)
		if len(p.data) == 0 {
			s.dequeue()
		}
	}
	if s.family != hostAFUnix && n > 0 {
		s.submitNumber(hostNetRead, uint32(n))
	}
	return n
}

func (s *hostSocket) receiveDatagram(t *hostTransfer) int {
	switch {
	case s.failure != 0:
		return s.takeFailure()
	case len(s.in) > 0:
	case s.kind == hostSeqPacket && !s.connected:
		return -hostENOTCONN
	case s.shutRead && (s.kind == hostSeqPacket || !s.nonblocking):
		return 0
	default:
		return -_EAGAIN
	}

	p := &s.in[0]
	n := t.fill(p.data)
	size := len(p.data)
	if n < size {
		t.resultFlags |= hostTruncated
	}
	t.setSource(s.family, &p.from)
	if s.family != hostAFUnix && len(t.control) > 0 {
		s.addIPControl(t, p)
	}

	if t.flags&hostPeek == 0 {
		t.deliverRights(p)
		s.dequeue()
		if s.family != hostAFUnix {
			s.submitNumber(hostNetRead, uint32(size))
		}
	}
	if t.flags&hostTruncated != 0 {
		return size
	}
	return n
}

// setSource stores the sender's address if the program asked for it. Streams and unnamed Unix sockets have no address.
func (t *hostTransfer) setSource(family uintptr, from *hostAddress) {
	switch {
	case t.name == 0 || t.nameSize == 0:
	case from == nil || (family == hostAFUnix && from.path == ""):
		*(*uint32)(unsafe.Pointer(t.nameSize)) = 0
	default:
		from.store(family, t.name, t.nameSize)
	}
}

// Control messages; see cmsg(3).

// hostControlHead is the size of the kernel's cmsghdr: a size of eight bytes, a level and a type.
const hostControlHead = 16

type hostControl struct {
	level, kind uintptr
	data        []byte
}

// hostNextControl removes the first control message from b, and reports whether it is well-formed.
func hostNextControl(b *[]byte) (m hostControl, ok bool) {
	all := *b
	size := uintptr(hostUint32(all))
	if size < hostControlHead || size > uintptr(len(all)) {
		return m, false
	}
	*b = (*b)[min(alignUp(size, 8), uintptr(len(all))):]
	return hostControl{uintptr(hostUint32(all[8:])), uintptr(hostUint32(all[12:])), all[hostControlHead:size]}, true
}

func (m hostControl) unsupported() int {
	return hostUnsupported("control message "+hostDecimal(m.kind)+" of level "+hostDecimal(m.level), hostEINVAL)
}

// addControl gives the program a control message, if it fits.
func (t *hostTransfer) addControl(level, kind uintptr, data []byte) {
	size := hostControlHead + len(data)
	if size > len(t.control) {
		t.resultFlags |= hostControlTruncated
		return
	}
	*(*[4]uint32)(unsafe.Pointer(&t.control[0])) = [4]uint32{uint32(size), 0, uint32(level), uint32(kind)}
	copy(t.control[hostControlHead:], data)
	t.control = t.control[min(int(alignUp(uintptr(size), 8)), len(t.control)):]
}
