// Package sockets simulates the kernels and the network behind the sockets of programs: TCP, UDP and Unix sockets.
//
// A [Network] has a [Machine] for each node, which outlives the node's program and is reset only by a power cut. The
// program submits operations such as connect and send ([Machine.Do]), and collects events such as incoming data and
// closed connections ([Machine.Take]); package native relays both. Packets between machines travel over [Links], which
// delay and drop them. A lost packet is retransmitted with the same timeouts as in Linux, so a partition first stalls a
// connection and breaks it only much later.
//
// Bandwidth, congestion control, multicast and TIME_WAIT are not simulated.
//
//	network.go   machines and their names          address.go   addresses of sockets
//	machine.go   operations and events             segment.go   packets as shown in diagrams
//	tcp.go       connections                       udp.go       datagrams
//	names.go     calls and messages in packets     options.go   socket options
package sockets
