// Package disk provides storage for a node's data that survives kills. [Open] uses a directory, [Simulated] uses the
// simulator's memory, and [Bundle] uses a disk that the caller supplies. Each provides a [File], which implements
// [eddy/actor/node.Disk] and gives access to further files next to it.
//
// A kill affects a [Simulated] disk like the worst kind of power failure. Either a prefix of the unsynced data
// survives, cut at a random byte, or the full length survives with some sectors zeroed. The disk can also be full or
// slow, fail a sync, or flip a bit.
package disk
