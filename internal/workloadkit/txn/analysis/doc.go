// Package analysis finds isolation anomalies in a history of transactions, and the consistency models that they
// violate. [Check] returns an [Analysis], which has a [Finding] for each anomaly. [Models] lists the models that it
// knows.
//
// Transactions read and write keys that hold either registers, where a write replaces the value ([Registers]), or
// lists, where a write appends an element ([Lists]). Each value is written to a key at most once, so a read identifies
// the write that it saw. This yields dependencies between transactions, as defined by Adya ("Weak Consistency: A
// Generalized Theory and Optimistic Implementations for Distributed Transactions", PhD thesis, MIT 1999):
//
//	ww        T2 overwrote a value that T1 wrote
//	wr        T2 read a value that T1 wrote
//	rw        T2 overwrote a value that T1 read
//	process   the same process ran T1 before T2
//	realtime  T1 completed before T2 was invoked
//
// A cycle of dependencies is an anomaly. The names and definitions follow Elle (Kingsbury and Alvaro, "Elle: Inferring
// Isolation Anomalies from Experimental Observations", VLDB 2020):
//
//	G0                  a cycle of ww dependencies (dirty write)
//	G1c                 a cycle of ww and wr dependencies, with at least one wr (circular information flow)
//	G-single-item       a cycle with exactly one rw dependency (read skew)
//	G-nonadjacent-item  a cycle with several rw dependencies, no two of them adjacent
//	G2-item             a cycle with adjacent rw dependencies (write skew)
//
// The suffix -process or -realtime means that the cycle also needs a dependency of that kind. Other anomalies concern a
// single transaction, a pair of transactions, or a key:
//
//	internal            a read contradicts an earlier read or write of the same transaction
//	future-read         a transaction reads a value that it writes only later
//	G1a                 a transaction reads a value of a failed transaction (aborted read)
//	G1b                 a transaction reads a value that its writer overwrote in the same transaction
//	                    (intermediate read)
//	unwritten-read      a transaction reads a value that no transaction wrote
//	dirty-update        a transaction appends to a list after an element of a failed transaction
//	lost-update         several transactions read the same version of a key and then write the key
//	duplicate-elements  a list holds an element more often than it was appended
//	incompatible-order  neither of two lists read from a key is a prefix of the other
//	cyclic-versions     the version order of a key, inferred from reads that precede writes, has a cycle
//
// [Check] returns the anomalies, the violated models, and the shortest cycle of each kind with an explanation. Names
// and verdicts match Elle's with Maelstrom's options. The differences are listed in docs/verdicts.md, and
// testdata/elle.edn.gz holds Elle's verdicts for a test. Searches are limited by steps rather than by time, so the
// result is deterministic. If there are no anomalies, the check takes roughly linear time.
//
// Check returns an error for a history that cannot be analysed: a value written twice to a key, null written to a
// register, or an operation that is not a transaction.
//
// # Details compared with Elle
//
//   - If a strongly connected component has several cycles, Elle reports any one of them, or only "-cycle-exists".
//     Check reports the shortest cycle of the most severe kind.
//   - After an incompatible-order, Elle takes a key's order from any of the longest lists, and Check takes it from the
//     last of them in the history. The derived cycles and dirty updates differ. So may the verdict for
//     read-uncommitted, which does not forbid the anomaly itself.
//   - After cyclic-versions, Elle ignores the read-before-write order of all registers. Check ignores it only for the
//     affected key.
//   - In both, reading null after an empty list in one transaction is an internal anomaly, but the reverse is not.
//   - In both, lost-update uses the first read of a key before a write, even if the transaction had already written
//     that key.
package analysis
