package sockets

import "time"

// These are the Linux defaults; see tcp(7).
const (
	connectTimeout    = time.Second // delay before the first SYN is retransmitted
	connectRetriesMax = 6           // net.ipv4.tcp_syn_retries
	arpTimeout        = 3 * time.Second
	finTimeout        = time.Minute // net.ipv4.tcp_fin_timeout
)

// pair identifies a connection on one of its machines.
type pair struct{ local, remote address }

type state int

const (
	synSent state = iota
	synReceived
	open // established, or closing
	closed
)

// connection is one side of a TCP connection.
type connection struct {
	pair
	machine *Machine
	state   state
	port    uint16 // the listener's port, which labels the packets
	options options

	socket   *socket  // nil before the program accepts the connection, and after it closes it
	listener *socket  // set until the program accepts the connection
	held     []func() // functions that post the events that occurred before the connection was accepted
	orphan   bool     // the program has closed the socket

	timer       int           // generation of the retransmission timer; earlier timers are ignored
	lastArrival time.Duration // when the last packet arrives; later ones do not overtake it

	lastReceived   time.Duration
	lastProbe      time.Duration
	probes         int // probes sent since lastReceived
	keepAliveTimer int // generation of the keep-alive timer

	sender
	receiver
}

// packet is a TCP packet. Every packet acknowledges the stream up to ack, and allows the peer to send up to windowEnd.
type packet struct {
	syn, reset, probe bool
	segment           *segment
	ack, windowEnd    uint64
}

func (m *Machine) newConnection(p pair, port uint16, o options) *connection {
	c := &connection{pair: p, machine: m, port: port, options: o}
	c.boundaries = boundaries{random: m.random, loopback: m.isLocal(p.remote.Addr())}
	return c
}

func (c *connection) now() time.Duration { return c.machine.network.clock.Elapsed() }

// setTimer calls f after d, unless the timer is set again or stopped first.
func (c *connection) setTimer(d time.Duration, f func()) {
	c.stopTimer()
	timer := c.timer
	c.machine.network.clock.At(c.now()+d, func() {
		if timer == c.timer && c.state != closed && !c.machine.off {
			f()
		}
	})
}

func (c *connection) stopTimer() { c.timer++ }

// notify posts an event for the program, or holds it until the program accepts the connection.
func (c *connection) notify(event byte, content []byte) {
	switch m := c.machine; {
	case c.socket != nil:
		m.post(c.socket.id, event, content)
		m.wake()
	case !c.orphan:
		c.held = append(c.held, func() { c.notify(event, content) })
	}
}

// Sending and receiving packets.

// transmit sends a packet to the peer.
func (c *connection) transmit(p packet) {
	p.ack = c.expected
	p.windowEnd = c.advertise()

	earliest := c.lastArrival
	var shown func() []byte
	if s := p.segment; s != nil && len(s.data) > 0 {
		earliest += time.Duration(len(s.data)) * byteTime
		shown = func() []byte { return describe("tcp", c.port, s.names, len(s.data)) }
	}

	there := pair{c.remote, c.local}
	port := c.port
	c.lastArrival = c.machine.send(c.remote.Addr(), shown, earliest, func(m *Machine) {
		switch peer := m.connections[there]; {
		case peer != nil && (peer.state != synSent || p.syn || p.reset):
			peer.receive(p)
		case p.syn && peer == nil:
			m.receiveSYN(there, port, p.windowEnd)
		case !p.reset:
			m.reject(there) // this also resets what remains of an older connection with the same addresses
		}
	})
}

// receive handles a packet from the peer.
func (c *connection) receive(p packet) {
	c.lastReceived = c.now()
	c.probes = 0

	switch {
	case p.reset:
		c.receiveReset()
		return
	case p.syn && c.state == synSent:
		c.state = open
		c.retries = 0
		c.windowEnd = p.windowEnd
		c.stopTimer()
		c.notify(eventConnected, nil)
		c.transmit(packet{})
		c.restartKeepAlive()
		return
	case p.syn: // our SYN or our acknowledgement was lost
		c.transmit(packet{syn: c.state == synReceived})
		return
	case c.state == synReceived:
		c.establish()
		if c.state == closed {
			return
		}
	}

	c.receiveAck(p)
	if p.segment != nil {
		c.receiveSegment(*p.segment)
	}
	if (p.segment != nil || p.probe) && c.state != closed {
		c.transmit(packet{})
	}
	c.retire()
}

// Opening connections.

func (m *Machine) connect(s *socket, local, remote address) {
	c := m.newConnection(pair{local, remote}, remote.Port(), s.options)
	c.socket = s
	s.connection = c

	ip := remote.Addr()
	failAfter := func(d time.Duration, errno byte) { m.network.clock.At(c.now()+d, func() { c.fail(errno) }) }
	switch {
	case m.connections[c.pair] != nil:
		failAfter(0, errAddress)
		return
	case ip.IsLoopback(), m.network.node(ip) >= 0:
	case ip.Is4() && ip.As4()[0] == 10, ip.Is6() && ip.As16()[0] == 0xfd:
		failAfter(arpTimeout, errUnreachable)
	default:
		failAfter(0, errNetwork)
	}

	m.connections[c.pair] = c
	c.stalledSince = c.now()
	c.sendSYN()
}

// sendSYN sends a SYN, and retransmits it until the peer responds.
func (c *connection) sendSYN() {
	if c.retries > connectRetriesMax || c.userTimeoutExpired() {
		c.fail(errTimedOut)
		return
	}
	c.transmit(packet{syn: true})
	c.retries++
	c.setTimer(c.withinUserTimeout(connectTimeout<<(c.retries-1)), c.sendSYN)
}

// receiveSYN handles the first packet of a new connection. As in Linux, a listener queues one connection more than its
// backlog, and ignores further SYNs.
func (m *Machine) receiveSYN(p pair, port uint16, windowEnd uint64) {
	switch l := m.receiver(p.local, true, p.remote); {
	case l == nil:
		m.reject(p)
	case l.pending <= l.backlog:
		l.pending++
		c := m.newConnection(p, port, l.options)
		c.state = synReceived
		c.listener = l
		c.windowEnd = windowEnd
		m.connections[p] = c
		c.transmit(packet{syn: true})
		c.setTimer(finTimeout, c.drop)
	}
}

// reject responds with a reset to a packet that belongs to no connection.
func (m *Machine) reject(p pair) {
	m.send(p.remote.Addr(), nil, 0, func(there *Machine) {
		if c := there.connections[pair{p.remote, p.local}]; c != nil {
			c.receive(packet{reset: true})
		}
	})
}

// establish offers a connection whose handshake is complete to the program. It can be accepted even after a reset.
func (c *connection) establish() {
	m := c.machine
	if m.sockets[c.listener.id] != c.listener { // the listener was closed meanwhile
		c.reset()
		return
	}

	c.state = open
	c.stopTimer()
	c.restartKeepAlive()

	m.lastTicket++
	m.unaccepted[m.lastTicket] = c
	m.post(c.listener.id, eventIncoming, uint32Bytes(m.lastTicket), c.local.append(c.remote.append(nil)))
	m.wake()
}

func (m *Machine) accept(s *socket, ticket uint32) {
	c := m.unaccepted[ticket]
	delete(m.unaccepted, ticket)
	c.listener.pending--

	c.socket = s
	c.listener = nil
	s.connection = c
	s.local = c.local
	s.options = c.options

	for _, post := range c.held {
		post()
	}
	c.held = nil
}

// Closing connections.

// close handles the closing of the program's socket. As in Linux, unread data resets the connection.
func (c *connection) close(reset bool) {
	c.orphan = true
	c.socket = nil

	switch {
	case c.state == closed:
	case c.state == synSent:
		c.drop()
	case reset || c.unread > 0:
		c.reset()
	default:
		c.finish()
		c.retire()
	}
}

// retire drops an orphaned connection whose FIN was acknowledged. It does so
// immediately if the peer has also finished, and after finTimeout otherwise.
func (c *connection) retire() {
	switch {
	case !c.orphan || len(c.out) > 0 || !c.finished || c.state == closed:
	case c.peerFinished:
		c.drop()
	default:
		c.setTimer(finTimeout, c.drop)
	}
}

// drop forgets the connection without notifying the program or the peer.
func (c *connection) drop() {
	if c.state == synReceived {
		c.listener.pending--
	}

	c.state = closed
	c.out = nil
	c.sent = 0
	c.early = nil
	if c.machine.connections[c.pair] == c {
		delete(c.machine.connections, c.pair)
	}
}

// reset aborts the connection. Data that fits into the peer's window is sent first, because Linux would have sent it
// during the write.
func (c *connection) reset() {
	if c.state != closed {
		c.flush()
		c.transmit(packet{reset: true})
		c.drop()
	}
}

// fail drops the connection, and reports an error to the program.
func (c *connection) fail(errno byte) {
	if c.state != closed {
		c.drop()
		c.notify(eventFailed, []byte{errno})
	}
}

func (c *connection) receiveReset() {
	switch {
	case c.state == synSent:
		c.fail(errRefused)
	case c.peerFinished:
		c.fail(errPipe)
	default:
		c.fail(errReset)
	}
}
