// Package disk provides storage for a node's data that survives kills. [Open] uses a directory, [Simulated] uses the
// simulator's memory, and [Bundle] uses a disk that the caller supplies. Each provides a [File], which implements
// [eddy/actor/node.Disk] and gives access to further files next to it.
//
// A kill is a power cut for a [Simulated] disk, and package crashmodel decides what survives it. The disk can also be
// full or slow, fail a sync, or flip a bit.
//
// Windows cannot rename, replace or remove a file that is open, but it can truncate one. [Simulated.LikeWindows]
// applies these rules on any system. On Windows, files inherit the permissions of their directory; elsewhere, only
// their owner may read them.
package disk
