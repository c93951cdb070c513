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
package checker
