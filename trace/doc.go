// Package trace reads the logs of a run's nodes, and exports them. docs/log-formats.md lists the fields of their lines.
//
//	run, err := trace.Open("store/latest")
//	tally, err := run.Records(func(e *trace.Record) error { ... })      // what the actors did
//	err = run.EachMessage(func(m *trace.Message) error { ... })         // the network's journal
//	actors, err := run.Metrics(0, 0)                                    // the sums of the per-second metrics
//
// [Run.Visit] reads records, log lines and metrics in one pass. [Watch] reads the logs of a run that is still in
// progress. [WriteOTLP] and [WritePerfetto] export a run. The analyses are in the packages below internal/explain.
//
// Logs can be gigabytes long, so they are streamed. Only the exports keep state in memory, a few tens of bytes per
// record. Incomplete lines, lines that are not records, and nodes without a log are counted and skipped.
//
// # Log lines
//
// One reader gives each line of a log its kind, node, level, text and position (logreader.go). Package
// internal/plaintext has the rules for levels, times, stack traces and repeated messages. A line is placed
// by the first of these sources that the run has (timeassigner.go):
//
//  1. The stamp or the cause that a node on Eddy's runtime has added to it.
//  2. The simulator's note of its time, and of the number of messages that preceded it in that instant.
//  3. Its own time, or the time at which the test bench read it from a process. If the log repeats the node's messages,
//     the line is moved by up to a second, so that it stands between the same messages as in the log. In a traced
//     log, the stamped lines bound it in the same way. Plain text has its own time only if it begins with a date,
//     milliseconds and a zone. That time counts if the test bench has noted none, and the messages do not contradict
//     it.
//  4. The messages that the log repeats, if those include the node's input; see package internal/position. The line
//     gets the time of the last one, which is a lower bound. The first repetition must be among the first 1,000 lines.
//  5. Two stamped lines around it, if one call of a handler has written both.
//
// Eddy does not guess a zone, so it ignores the times of package log. If a node does not log its messages, a line with
// its own time may be listed a millisecond or two out of order, and one that the test bench has read may follow the
// next message. Colours make no difference to a level.
//
// A line that repeats a message is still listed if it adds words or fields, or if it is a warning or an error. What the
// logger itself adds does not count: a name before the verb, such as store:, and a field such as service=ids that both
// Received and Sent lines have. The race detector's line WARNING: DATA RACE is a warning, and the rest of its report a
// stack trace.
//
// A log is limited to --store-max, and its trace ends before that. If other lines exceed that limit, the middle of the
// log is cut out. Maelstrom writes the logs itself, so there eddy test passes the limit to the nodes as EDDY_LOG_MAX.
// The test bench notes no times after the limit of a log, or after 32 MiB of them.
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
// It prints other kinds without analysing them, such as "sum 42" and "+entry k1 17", and decisions as "hub: n0 -> n1".
// docs/log-formats.md defines all kinds that Eddy's services record, and docs/traces.md the topics of decisions.
//
// Gossip with --ack each or none has no sequence numbers, so its links record only retries, and Raft records none. A
// node does not record what it loads from its own disk, unless Raft applies it. A workload of your own should name the
// message fields that carry values in Workload.Values, or Eddy may mistake an unrelated number for one.
//
// # Details of the records
//
// The variable EDDY_TRACE enables the trace of a program, and --bin sets it; see node.TraceVariable. A traced node adds
// the field eddy to its messages for peers. A body with its own field eddy stays unchanged, and its receiver does not
// trace it. Lines and messages from a constructor, Idle, Stopped or another goroutine have no cause.
//
// For a worker, waited_ns counts from the call of Do. In the simulator, took_ns at stdout is part of waited_ns. In the
// line start, Eddy's services include the defaults that they have chosen, and omit the settings of other strategies;
// the service of a program that calls node.Run itself is the name of its Go function. Gaps in the IDs show that another
// tool has removed lines, and eddy trace warns about them.
//
// In Raft only the leader suspects peers, and in the counter's mesh no node does. A new cluster also goes through the
// phases of catch-up.
//
// A link may skip the items that its peer already has, so its sequence numbers do not show how many it has sent. In
// sent, acked and forgot, count is therefore the number of items that are in flight afterwards, as --state shows it.
// The items of a counter are its shards. Links with --ack each record no count.
//
// A test ends by killing its nodes, so their metrics omit the last, partial interval. The metrics of stdout also count
// a reply that it drops because the client has stopped waiting. In the list types: above 4,096 messages per interval,
// an actor is sampled, and slow handlers that the sample misses are (not timed). Beyond 32 types, the rest are (other).
//
// The outcome of AskFor has the type answer or refusal. If all messages of an actor have the same name, the outcome of
// Ask has these types too, and the outcomes of Do and Watch have the types worked and ended. The fields paused_ns and
// paused_waiting_ns include 50 ns for each time that the program reads the clock.
//
// These warnings of the runtime have fields of their own:
//
//   - "overloaded": input was rejected or waited for long; with reason, remedy, waiting, waited_ns and the total
//     rejected.
//   - "a request got no reply in time": a client's request has timed out without a reply; with type, src, msg_id,
//     routed_to and remedy. It is logged 16 times, and then when count is a power of two.
//   - "the exit is waiting for busy actors": an exit has waited for 1 s, although no request is in progress; with
//     actors, their count, remaining_ns and remedy.
//
// # How nodes make their records
//
// docs/decisions/traces.md has the main choices and their costs. In addition:
//
//   - Messages between nodes carry id and clock in a field of the body, "eddy":"n1/17@93". Messages to clients and
//     services have only the documented fields.
//   - Bodies are rendered by the receiver, before the handler runs. It owns the message then, and the handler may
//     modify it.
//   - The node describes its messages, so that jq needs no decoder. For stdin and stdout, a traced node decodes a body
//     once more, into the type of its route. One method therefore serves the sender and the receiver. This costs the
//     most for Raft, whose messages are protocol buffers inside JSON.
//   - Metrics do not time every message. An actor reads the clock once per burst, and senders stamp only a sample of
//     the messages, for which the actor offers tokens. Each actor counts for itself. A busy one sends its counts to one
//     goroutine, and an idle one leaves them where that goroutine can take them without waking it.
//
// # Adding a field
//
// Follow Depth, from the actor to the views:
//
//  1. Declare the field in actor/record.go, and set it in actor/tracer.go.
//  2. Write it in both encoders: actor/node/internal/tracing/records.go and actor/zaplog/zaplog.go. Test it in
//     actor/node/trace_test.go.
//  3. Add it to [Record], and read it in parse.go. For the exports, write it in otlp.go and perfetto.go.
//  4. The listings of eddy trace are in internal/traceview/timeline. Add the field to Step in step.go, print it in
//     timeline.go, and decide in fold.go and screen.go what becomes of it when similar rows are merged.
//  5. For SQL, add a column to rows.go and schema.sql in internal/show/tables.
//  6. Describe it in docs/log-formats.md and docs/lnav.json.
//
// # Exports
//
// In OpenTelemetry, a request with all that it causes is a trace, a node is a service, and faults are spans too. --otlp
// exits with status 2 if the collector rejects spans. lnav has a column for each documented field except from. A
// profile omits the last second or the last tenth of a run, because nodes are killed when the test ends; -tagfocus
// actor=gossip selects one actor. In go tool trace, each handler is a region named after its actor.
//
// In Perfetto, every slice lasts at least 1 µs and follows its cause, so simulated slices may be shifted; at_ns is the
// recorded time. --otlp retries a batch up to six times after a disconnect or status 429, 502, 503 or 504, and honours
// Retry-After for up to a minute.
package trace
