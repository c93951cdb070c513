package sockets

import "cmp"

// defaultDatagramBuffer is Linux's net.core.rmem_default. Datagrams that do not fit into the buffer are dropped.
const defaultDatagramBuffer = 212992

// datagramCharge returns how much of the receive buffer a datagram occupies. Linux counts its bookkeeping too, so the
// default buffer holds only 256 small datagrams.
func datagramCharge(size int) int {
	const overhead, alignment = 768, 64
	return overhead + max(1, (size+alignment-1)/alignment)*alignment
}

// sendDatagram sends a datagram. If no socket receives it, a connected sender gets ECONNREFUSED.
func (m *Machine) sendDatagram(s *socket, from, to address, data []byte) {
	connected := s.remote == to
	shown := func() []byte { return describe("udp", to.Port(), nil, len(data)) }
	m.send(to.Addr(), shown, 0, func(there *Machine) {
		switch r := there.receiver(to, false, from); {
		case r != nil:
			r.receiveDatagram(there, from, to, data)
		case connected:
			there.send(from.Addr(), nil, 0, func(*Machine) {
				if m.sockets[s.id] == s {
					m.post(s.id, eventFailed, []byte{errRefused})
					m.wake()
				}
			})
		}
	})
}

// receiveDatagram queues a datagram for the program, if it fits. An empty buffer accepts a datagram of any size.
func (s *socket) receiveDatagram(m *Machine, from, to address, data []byte) {
	charge := datagramCharge(len(data))
	if s.charged > 0 && s.charged+charge > cmp.Or(s.options.receiveBuffer, defaultDatagramBuffer) {
		return
	}

	s.charged += charge
	m.post(s.id, eventDatagram, to.append(from.append(nil)), data)
	m.wake()
}
