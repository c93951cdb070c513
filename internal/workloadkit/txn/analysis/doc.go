// Package analysis finds isolation anomalies in a history of transactions, and the consistency models that they
// violate. [Check] returns an [Analysis], which has a [Finding] for each anomaly. [Models] lists the models that it
// knows.
//
// Transactions read and write keys that hold either registers, where a write replaces the value ([Registers]), or
// lists, where a write appends an element ([Lists]). Each value is written to a key at most once, so a read identifies
// the write that it saw. This yields dependencies between transactions, as defined by Adya ("Weak Consistency: A
// Generalized Theory and Optimistic Implementations for Distributed Transactions", PhD thesis, MIT 1999).
//
// The names and definitions of the anomalies follow Elle (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies
// from Experimental Observations", VLDB 2020). "eddy help anomalies" (cli/help/topics/anomalies.txt) defines each
// dependency and each anomaly.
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
