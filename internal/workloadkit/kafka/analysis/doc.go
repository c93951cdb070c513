// Package analysis finds anomalies in a history of replicated, append-only logs. [Analyze] returns an [Analysis], which
// lists each [Case] of an anomaly together with the operations that prove it. There is one log per key, and every
// message in it has a unique offset.
//
// Analyze derives the order of each log from the offsets in send and poll operations. The package's constants define
// the anomalies. They come from Jepsen's kafka workload (jepsen.tests.kafka) as Maelstrom uses it: an operation has a
// single send or poll, clients use assign rather than subscribe, and there are no dependencies between writes. Jepsen's
// transactional anomalies therefore cannot occur: precommitted-read, int-send-skip, int-nonmonotonic-send, and cycles
// of more than one send and one poll.
//
// The order of the cases is deterministic for a given history. The running time is linear in the number of polled
// messages, plus the time to sort the offsets. Package kafka decides which anomalies make a run invalid.
//
// # Details compared with Jepsen
//
//   - For G1c-realtime, Jepsen counts one cycle per component and adds strong-PL-2-cycle-exists. Analyze counts every
//     message that was polled before its send.
//   - If several messages have the same offset (inconsistent-offsets), Jepsen uses any of them for the key's order, and
//     Analyze uses the lowest. Counts that depend on the order, such as poll-skip, differ accordingly.
//   - Eddy's results.json lists only the first few cases of every anomaly. Jepsen shortens only some of these lists.
package analysis
