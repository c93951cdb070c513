// Package journal is a write-ahead log. It stores an actor's records on its node's disk, so that the actor can recover
// its state even after all nodes have been killed.
//
// [Load] opens a [Journal] and replays its records, [Journal.Append] adds a record, and [Journal.SnapshotBy] keeps the
// journal short.
//
// An actor appends a record before it changes its state. Once the record is durable, the actor changes its state,
// replies, and sends messages to its peers:
//
//	r.journal.Append(c, record, func(err error) {
//		if err != nil {
//			m.Fail(err)
//			return
//		}
//		r.apply(record)
//		m.Reply(node.None{})
//	})
//
// The actor that uses a journal is its owner. The owner's handlers never block on the disk, because the journal has a
// separate actor for disk I/O, which performs one write at a time. Records that are appended in the meantime are
// written together, with one sync (group commit). After each write, the journal calls the callbacks of its records, in
// order, in the owner's goroutine.
//
// If the disk is full or 16,384 records are waiting, a record fails with error 11, and the journal tries again with the
// next record. A failed sync is permanent, even if its cause was lack of space, because afterwards the contents of the
// disk are unknown, and a later successful sync does not change that. The records of that write fail with error 13, and
// the journal rejects all others until the node restarts.
//
// At the next start, [Load] passes the records to the owner. If a kill left an incomplete batch at the end, Load
// truncates it, and logs a warning. Corruption anywhere else is an error that names the file and the offset. A node
// stores the length of its journal when it stops, so a journal that has become shorter since then is an error too, and
// so is data that belongs to another node, service or format. Load never modifies a file that it rejects.
//
// Only a start replays the records, so the owner is never restarted: its panic terminates the node.
//
// A journal may have any length. It discards old records in the background, in one of two ways. An owner with a small
// state provides a snapshot from time to time ([Journal.SnapshotBy]). An owner with a large state keeps only the
// positions of its records in memory, reads them with [Fetch], and cleans files in which few records are still needed
// ([Journal.Clean]).
//
// A service without a disk uses a nil *Journal, which stores nothing and calls the callbacks immediately.
//
// # Structure
//
//	journal.go   the methods that the owner calls
//	owner.go     which actor the journal belongs to
//	core.go      the state machine that batches records into writes
//	table.go     the state machine that tracks the segment files
//	writer.go    the actor that writes and syncs records
//	keeper.go    the actor that creates, replaces and removes files
//	fetch.go     the actor that reads records
//	clean.go     deleting a segment after copying its live records
//	opening.go   replaying all records at the start; verify.go checks the files
//	closing.go   storing the final lengths at a stop
//	earlier.go   importing data from versions that had no journal
//	format.go    the file format; read.go reads and verifies it
//	listing.go   the format of the file that lists the segments
package journal
