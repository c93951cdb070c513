// Package checker provides the parts of history checking that all workloads share. A [Checker] checks a history and
// returns [Results], which hold a [Verdict] and metrics under Maelstrom's JSON keys. A workload supplies the Check
// function, which returns [WorkloadResults] and a [Witness] for each failure.
//
// For a given history, the verdict, the counts, the lost and duplicated values and the latencies match the results of
// the real Maelstrom. Tests compare them with recorded runs. [Checker.Decode] parses stored results, including
// Maelstrom's.
//
// Results differ where Maelstrom's checkers fail. Those checkers cannot sort objects, or mixed values such as 1 and
// "1", and report an unknown verdict, whereas this package orders all JSON values. A history that does not match the
// workload produces an error instead of a verdict.
//
// The package does no I/O. Message counts come from the caller.
//
// differences.md lists the rare cases in which the verdicts differ from Maelstrom's.
//
// # Staleness
//
// A poll is as stale as the oldest message in the client's keys that the client still has not seen afterwards. A
// counter's read is as stale as the oldest acknowledged add that it must have missed. For example, if the only add of 5
// was acknowledged 300 ms before a read that returns 0, that read is 300 ms stale.
//
// # Costs
//
// On two shared cores, a kafka history of 100,000 operations takes 0.6 s to check, and one of 1,000,000 takes 7.3 s and
// 900 MiB:
//
//	go test -run '^$' -bench Check -benchtime 1x ./workload/builtin
package checker
