package sockets

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Clock provides the simulator's virtual time.
type Clock interface {
	Elapsed() time.Duration
	// At calls f at time t, but never before At returns. Callbacks for the same
	// time run in the order in which they were scheduled.
	At(t time.Duration, f func())
}

// Links carry packets between nodes.
type Links interface {
	// Carry sends a packet, which arrives no earlier than after, and calls arrive for each copy that arrives. It
	// returns the arrival time of the first copy. shown describes the packet in the run's records; nil omits it.
	Carry(src, dest string, shown []byte, after time.Duration, arrive func()) time.Duration
}

// Network connects the machines of a run. Only one goroutine at a time may use it.
type Network struct {
	Links    Links
	clock    Clock
	names    []string
	machines []*Machine // nil while a machine has no power
}

// New returns a network of nodes with these names.
func New(names []string, clock Clock) *Network {
	return &Network{names: names, clock: clock, machines: make([]*Machine, len(names))}
}

// loopbackLatency is the latency within a machine, and the minimum between machines. Without it, a program that talks
// to itself forever would stop the virtual clock.
const loopbackLatency = 50 * time.Microsecond

// hostNamesMax limits the size of /etc/hosts in bytes, because the program
// reads the file from a pipe.
const hostNamesMax = 60 << 10

// IP returns the IPv4 address of the node with the given index, such as
// 10.0.0.1 for n0.
func IP(node int) netip.Addr {
	n := node + 1
	return netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)})
}

// iP6 returns the IPv6 address of the node with the given index, such as
// fd00::1 for n0.
func iP6(node int) netip.Addr {
	n := node + 1
	return netip.AddrFrom16([16]byte{0: 0xfd, 13: byte(n >> 16), 14: byte(n >> 8), 15: byte(n)})
}

// node returns the index of the node that has the address ip, or -1 if there is
// none.
func (n *Network) node(ip netip.Addr) int {
	b := ip.As16()
	i := int(b[13])<<16 | int(b[14])<<8 | int(b[15]) - 1
	if i >= 0 && i < len(n.names) && (ip == IP(i) || ip == iP6(i)) {
		return i
	}
	return -1
}

// hosts returns the content of /etc/hosts.
func (n *Network) hosts() string {
	var text strings.Builder
	text.WriteString("127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n")
	for i, name := range n.names {
		line := fmt.Sprintf("%v %s\n", IP(i), name)
		if text.Len()+len(line) > hostNamesMax {
			break
		}
		text.WriteString(line)
	}
	return text.String()
}

// Machine returns the machine of a node. It starts one if the node has none, or if its power was cut.
func (n *Network) Machine(name string) *Machine {
	i := slices.Index(n.names, name)
	if n.machines[i] == nil {
		m := &Machine{network: n, index: i, name: name}
		m.connections = make(map[pair]*connection)
		m.unaccepted = make(map[uint32]*connection)
		m.random = rand.New(&m.source)
		n.machines[i] = m
	}
	return n.machines[i]
}

// CutPower stops a machine immediately. Its peers receive no further packets from it.
func (n *Network) CutPower(name string) {
	i := slices.Index(n.names, name)
	if m := n.machines[i]; m != nil {
		m.off = true
		n.machines[i] = nil
	}
}

// isLocal reports whether an address belongs to the machine.
func (m *Machine) isLocal(ip netip.Addr) bool {
	return ip.IsLoopback() || m.network.node(ip) == m.index
}

// send sends a packet to an address and returns its arrival time, which is no
// earlier than after. It calls arrive with the receiving machine, unless either
// machine has lost power.
func (m *Machine) send(to netip.Addr, shown func() []byte, after time.Duration, arrive func(*Machine)) time.Duration {
	n := m.network
	dest := n.node(to)
	if m.isLocal(to) {
		at := max(n.clock.Elapsed()+loopbackLatency, after)
		n.clock.At(at, func() {
			if !m.off {
				arrive(m)
			}
		})
		return at
	}

	if dest < 0 || n.Links == nil {
		return after
	}
	var text []byte
	if shown != nil {
		text = shown()
	}
	earliest := max(n.clock.Elapsed()+loopbackLatency, after)
	return n.Links.Carry(m.name, n.names[dest], text, earliest, func() {
		if there := n.machines[dest]; there != nil && !m.off {
			arrive(there)
		}
	})
}
