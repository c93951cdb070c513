package sockets

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
)

// These are the operations that the program submits; see overlay/runtime/net.go
// in package native.
const (
	opListen = 1 + iota
	opConnect
	opAccept
	opSend
	opShut
	opClose
	opBind
	opSendTo
	opRead
	opFull
	opOption
)

// These are the events that the program receives.
const (
	eventHost = 1 + iota
	eventData
	eventConnected
	eventEnd
	eventFailed
	eventIncoming
	eventDatagram
	eventFreed
)

// eventHeadBytes is the size of an event's header: the socket's id, the kind of event and the size of its content.
const eventHeadBytes = 9

// These are Linux error numbers.
const (
	errPipe        = 32
	errAddress     = 99  // cannot assign requested address
	errNetwork     = 101 // network is unreachable
	errReset       = 104
	errTimedOut    = 110
	errRefused     = 111
	errUnreachable = 113 // no route to host
)

// Machine is the network stack of a node's kernel.
type Machine struct {
	network *Network
	index   int
	name    string
	off     bool // the power was cut
	source  rand.PCG
	random  *rand.Rand // draws from source

	sockets     map[uint32]*socket // the sockets of the running program, by id
	bound       []*socket          // listeners and datagram sockets, oldest first
	connections map[pair]*connection
	unaccepted  map[uint32]*connection // connections that the program may accept, by ticket
	lastTicket  uint32

	events []byte
	wake   func()
}

// socket is a socket of the program.
type socket struct {
	id         uint32
	local      address
	dualStack  bool        // an IPv6 socket that also receives IPv4
	connection *connection // nil for listeners and datagram sockets
	options    options

	listens bool
	backlog int
	pending int // connections that the program has not accepted

	datagram bool
	remote   address // the peer of a connected datagram socket
	charged  int     // bytes of the receive buffer that datagrams occupy
}

// Seed sets the seed from which the machine draws the boundaries of TCP segments.
func (m *Machine) Seed(seed uint64) { m.source.Seed(seed, uint64(m.index)) }

// Begin prepares the machine for a new program, which has no sockets yet. wake is called when there are events for it.
func (m *Machine) Begin(wake func()) {
	m.sockets = make(map[uint32]*socket)
	m.bound = nil
	m.wake = wake
	m.events = nil

	ip4 := IP(m.index).As16()
	ip6 := iP6(m.index).As16()
	m.post(0, eventHost, ip4[:], ip6[:], []byte(m.network.hosts()))
}

// End closes the sockets of a program that has exited, as the kernel does.
func (m *Machine) End() {
	m.events = nil
	m.wake = func() {}
	for _, id := range slices.Sorted(maps.Keys(m.sockets)) {
		m.close(m.sockets[id], false)
	}
}

// post adds an event for a socket. The caller must wake the program.
func (m *Machine) post(id uint32, event byte, parts ...[]byte) {
	size := 0
	for _, p := range parts {
		size += len(p)
	}

	m.events = binary.LittleEndian.AppendUint32(m.events, id)
	m.events = append(m.events, event)
	m.events = binary.LittleEndian.AppendUint32(m.events, uint32(size))
	for _, p := range parts {
		m.events = append(m.events, p...)
	}
}

func uint32Bytes(n uint32) []byte { return binary.LittleEndian.AppendUint32(nil, n) }

// Any reports whether there are events for the program.
func (m *Machine) Any() bool { return len(m.events) > 0 }

// Take removes and returns the pending events. The bytes are valid until the next event is posted.
func (m *Machine) Take() []byte {
	all := m.events
	m.events = m.events[:0]
	return all
}

// Do executes an operation of the program.
func (m *Machine) Do(b []byte) {
	op := b[0]
	id := binary.LittleEndian.Uint32(b[1:])
	b = b[5:]

	s := m.sockets[id]
	if s == nil {
		s = &socket{id: id, options: defaultOptions}
		m.sockets[id] = s
	}

	switch op {
	case opListen:
		s.dualStack = b[0] != 0
		s.backlog = int(binary.LittleEndian.Uint16(b[1:]))
		s.local, _ = parseAddress(b[3:])
		if !s.listens {
			s.listens = true
			m.bound = append(m.bound, s)
		}
	case opBind:
		s.datagram = true
		s.dualStack = b[0] != 0
		s.local, _ = parseAddress(b[1:])
		m.bound = append(m.bound, s)
	case opConnect:
		local, rest := parseAddress(b)
		remote, _ := parseAddress(rest)
		switch {
		case !s.datagram:
			m.connect(s, local, remote)
		case remote.Addr().IsUnspecified():
			s.remote = address{}
		default:
			s.remote = remote
		}
	case opAccept:
		m.accept(s, binary.LittleEndian.Uint32(b))
	case opSend:
		s.connection.write(b)
	case opShut:
		s.connection.finish()
	case opFull:
		s.connection.blocked = true
		s.connection.reportFreed()
	case opRead:
		if n := int(binary.LittleEndian.Uint32(b)); s.datagram {
			s.charged -= datagramCharge(n)
		} else {
			s.connection.read(n)
		}
	case opSendTo:
		from, rest := parseAddress(b)
		to, data := parseAddress(rest)
		m.sendDatagram(s, from, to, slices.Clone(data))
	case opOption:
		s.options.set(b[0], b[1], int32(binary.LittleEndian.Uint32(b[2:])))
		if c := s.connection; c != nil && c.options != s.options {
			c.options = s.options
			c.restartKeepAlive()
		}
	case opClose:
		m.close(s, b[0] != 0)
	}
}

// close closes a socket of the program. If reset is true, its connection is aborted.
func (m *Machine) close(s *socket, reset bool) {
	delete(m.sockets, s.id)
	m.forget(s.id)
	m.bound = slices.DeleteFunc(m.bound, func(o *socket) bool { return o == s })

	if s.listens {
		for _, ticket := range slices.Sorted(maps.Keys(m.unaccepted)) {
			if c := m.unaccepted[ticket]; c.listener == s {
				delete(m.unaccepted, ticket)
				c.reset()
			}
		}
	}
	if s.connection != nil {
		s.connection.close(reset)
	}
}

// forget removes the pending events of a socket, because the program may reuse its id.
func (m *Machine) forget(id uint32) {
	for rest := m.events; len(rest) > 0; {
		size := eventHeadBytes + int(binary.LittleEndian.Uint32(rest[5:]))
		if binary.LittleEndian.Uint32(rest) == id && rest[4] != eventHost {
			begin := len(m.events) - len(rest)
			m.events = slices.Delete(m.events, begin, begin+size)
			rest = m.events[begin:]
		} else {
			rest = rest[size:]
		}
	}
}

// receiver returns the listener or the datagram socket that receives a packet,
// or nil. A socket that is bound to the exact address takes precedence. If
// several sockets share the port, a hash of the sender's port selects one.
func (m *Machine) receiver(to address, listens bool, from address) *socket {
	var candidates [4]*socket
	found := candidates[:0]
	exact := false
	for _, s := range m.bound {
		connectedElsewhere := s.remote.IsValid() && s.remote != from
		if s.listens != listens || !s.local.matches(to, s.dualStack) || connectedElsewhere {
			continue
		}
		if s.remote.IsValid() {
			return s
		}

		if specific := !s.local.Addr().IsUnspecified(); specific && !exact {
			found = append(found[:0], s)
			exact = true
		} else if specific == exact {
			found = append(found, s)
		}
	}

	if len(found) == 0 {
		return nil
	}
	const golden = 0x9e3779b1 // spreads consecutive ports
	return found[uint32(from.Port())*golden>>16%uint32(len(found))]
}
