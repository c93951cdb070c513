// Package sockets simulates the kernels and the network behind the TCP and UDP sockets of programs.
//
// A [Network] has a [Machine] for each node, which outlives the node's program and is reset only by a power cut. The
// program submits operations such as connect and send ([Machine.Do]), and collects events such as incoming data and
// closed connections ([Machine.Take]); package native relays both. Packets between machines travel over [Links], which
// delay and drop them. A lost packet is retransmitted with the same timeouts as in Linux, so a partition first stalls a
// connection and breaks it only much later.
//
// TCP is a byte stream: writes are split and joined at boundaries that are drawn from the machine's seed. A connection
// carries up to 1 GB/s, within the limits of its buffers. Congestion control and multicast are not simulated.
//
// Whatever involves no packets, such as ports, TIME_WAIT and Unix sockets, is implemented inside the program, by the
// overlay of package native.
//
//	network.go   machines and their names          address.go      addresses of sockets
//	machine.go   operations and events             options.go      socket options and keep-alive
//	tcp.go       opening and closing connections   udp.go          datagrams
//	send.go      sending and retransmission        boundaries.go   how writes become segments
//	receive.go   reassembly and flow control       segment.go      packets as shown in diagrams
//	names.go     calls and messages in packets     hpack.go        HTTP/2 headers
//
// "eddy help programs" (cli/help/topics/programs.txt) describes how packets appear under faults and in traces.
package sockets
