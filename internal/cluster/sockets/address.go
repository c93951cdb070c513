package sockets

import (
	"encoding/binary"
	"net/netip"
)

// address is the IP address and the port of a socket.
type address struct{ netip.AddrPort }

// parseAddress reads an address from an operation, and returns the remaining
// bytes. An address is encoded as a 16-byte IPv6 address (IPv4-mapped for
// IPv4), followed by a two-byte port.
func parseAddress(b []byte) (a address, rest []byte) {
	ip := netip.AddrFrom16([16]byte(b)).Unmap()
	return address{AddrPort: netip.AddrPortFrom(ip, binary.LittleEndian.Uint16(b[16:]))}, b[18:]
}

// append appends the address to the content of an event.
func (a address) append(b []byte) []byte {
	ip := a.Addr().As16()
	return binary.LittleEndian.AppendUint16(append(b, ip[:]...), a.Port())
}

// matches reports whether a socket that is bound to a receives packets for the address to. A dual-stack socket is an
// IPv6 socket that also receives IPv4.
func (a address) matches(to address, dualStack bool) bool {
	if a.Port() != to.Port() {
		return false
	}
	if a.Addr().IsUnspecified() {
		return a.Addr().Is4() == to.Addr().Is4() || dualStack
	}
	return a.Addr() == to.Addr()
}
