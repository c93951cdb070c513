// Package recording writes and reads the file from which a live system of actors can be replayed. It identifies actors
// only by their numbers: package actor decides what to log, and what a replay does with it.
//
// # Steps
//
// A recording is a sequence of steps. A step is what one goroutine does in response to one cause: an input from
// outside, a message, a timer, or the rejection of a queued message. Messages themselves are not stored. Each send gets
// the next number, and a step names the number of the message that it handles. Within a step, the recording holds the
// receivers of its sends, a checksum of each output, and every value that it read from the world: the clock, the
// results of sends, seeds and the results of I/O.
//
// Each actor appends to a log of its own, and an encoder merges the logs by the times at which the steps began. It
// never writes a step before the send of that step's message. So the order of the file is consistent with causality,
// every prefix of it is a valid recording, and a replay can run the steps one after the other.
//
// # Format, version 1
//
// The file begins with the line "eddy recording 1". Blocks follow. A block has three bytes with the length of its
// payload, one byte that is their complemented XOR, four bytes with the CRC-32C of the payload, and the payload.
// Integers are little-endian. The first block is a [Header] as JSON. The payloads of the others form a stream of
// operations. Each begins with a uvarint whose low four bits are an [Op] and whose other bits are its argument. An
// incomplete last block is the trace of a killed process and is ignored; any other damage is an error.
//
// States in traces and results of Do mostly have unexported fields, so this package and package inspect access those by
// reflection, with reflect.NewAt. A replay writes them to restore a result. While inspect reads a user's struct in a
// stopped simulation or replay, it holds that struct's mutexes. If this access failed, a state or a result would be
// missing from a trace or a recording.
//
// # Costs
//
// A recording contains the node's input, and about 7 bytes for each message to an actor. On two shared cores,
// --no-record --metrics=0 lowers the CPU time of challenge 3d on the built-in engine from 2.9 s to 2.3 s (the medians
// of three pairs). A saturated echo node that records keeps 75 % of its throughput, as the median of seven runs of:
//
//	go test -run '^$' -bench EchoNodeTraced -benchtime 2x ./actor/node
package recording
