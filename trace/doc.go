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
//
// # State records
//
// Records with the event state, retry or timeout name the kind of change in the field "about". eddy trace analyses
// these kinds:
//
//	about    other fields       printed as         meaning
//	learned  value              +value 42          the node has learned the value
//	sent     peer, first, last  sent n7 29..31     a link sent, or retransmitted, the values with these numbers
//	acked    peer, last         acked n7 up to 31  n7 has acknowledged everything up to this number
//	has      peer, last         has n7 up to 31    everything that n7 sent up to this number has arrived
//	forgot   peer               forgot n7          n7 has lost its state, so the sequence numbers restart
//
// It prints other kinds without analysing them:
//
//	sent lin-kv 40                    rpc retransmitted the request with this msg_id (a retry)
//	silent lin-kv 40                  rpc abandoned that request (a timeout)
//	sum 42                            the new value of a counter without a store
//	+entry k1 17                      kafka's log for this key has an entry at this offset
//	committed k1 16                   a kafka client committed this offset
//	+txn 1767225600000017 42          a register transaction of incarnation 42 committed at this Lamport time
//	+txn 1..1767225600000017 42       the node has received all transactions of that incarnation in this range
//	StateLeader in term 4, leader n2  the node's new role in Raft
//	hub: n0 -> n1                     a record of the type decision; docs/traces.md lists their topics
package trace
