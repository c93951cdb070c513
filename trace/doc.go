// Package trace reads the logs of a run's nodes, and exports them. docs/log-formats.md lists the fields of their lines.
//
//	run, err := trace.Open("store/latest")
//	tally, err := run.Records(func(e *trace.Record) error { ... })      // what the actors did
//	err = run.EachMessage(func(m *trace.Message) error { ... })         // the network's journal
//	actors, err := run.Metrics(0, 0)                                    // the sums of the per-second metrics
//
// [Watch] reads the logs of a run that is still in progress. [WriteOTLP] and [WritePerfetto] export a run. The analyses
// are in the packages below testbench/explain.
//
// Logs can be gigabytes long, so they are streamed. Only the exports keep state in memory, a few tens of bytes per
// record. Incomplete lines, lines that are not records, and nodes without a log are counted and skipped.
package trace
