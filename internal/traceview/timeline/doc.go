// Package timeline lists the events of a run in chronological order. [Follow] tracks a value, a message or a key,
// [List] shows the records that match a filter, and [Diff] shows two runs up to their first difference. The first two
// show the faults between the records.
//
// [TraceValue] collects everything that the files of a run record about one value, and [Explain] uses the result to
// find out why a node does not have the value.
//
// The package selects and words facts, but does not derive them. The outcome of a request, the delivery outcome of a
// message, the nodes that are missing a value, and the faults that affected a node or a link all come from package
// model. A fault that a listing shows between its lines only happened at that time; one that a conclusion names has
// affected the nodes or the messages concerned. A reason for a missing value is a claim, which must pass the check of
// package internal/claim.
//
// # Conclusions
//
// A conclusion that says who held or lost something rests on a chain of causes, on a recorded fact, or on a match that
// cannot be a coincidence. For a kafka entry, the nodes' messages must have fields such as key, offset and value, or k,
// o and v. The steps may also include messages that merely have an equal number. So a number in a counter or a store
// gets steps, but no conclusion; its keys in --json describe all equal numbers.
//
// A wait is attributed to an actor if it had the value from the start and its step caused the send, and otherwise to
// its node. The transcripts in testdata show each kind of conclusion for a small run.
//
// # Listings
//
// A listing puts a message before its effects and its log lines, and folds the values from one handler into one line.
// Consecutive equal messages within a node become one line with the first ID and the longest times. Messages with
// shortened bodies are never merged, because they may differ in the omitted part. --json and --tail fold nothing, and
// do not mark lost messages. --json adds at_s, the seconds since the start of the run, because jq rounds time. The
// event of a log line is its message. A struct with a lock or an atomic value appears as "… (shared)". The types of the
// messages between Eddy's nodes are star or gossip, counter_state, kafka, replicate (transactions) and raft.
//
// Among the records of one instant, a log line follows the record of its cause, or else the message of its node that
// its rank names; package trace has the rules. A listing shows 4 KiB of a plain line, and 300 bytes of a line in JSON.
// It removes colours, and escapes other control characters. A pattern is matched before lines are folded. It must match
// the line without its time, the message in that line, or the whole text of a log line.
//
// --tail shows a plain line as soon as it has been written, and with a time only if the test bench has stored that.
//
// # Faults
//
// A fault begins and ends when the nemesis has completed its operation, so a killed node is down until it has replied
// to init. If that takes 250 ms or more, the node is restarted when its process starts, and ready when it replies.
// Reports show eight faults, and count the rest. --tail shows none, and --json adds them only if they match the filter,
// as records with the event fault. --type partition lists those of one kind.
//
// A conclusion names a fault only if that has affected the node or the link concerned: it names the node, or it has
// lost, held or repeated one of its messages. If the nodes use their own sockets, or if the messages are sampled or
// missing, any fault that could have done so is named. A duplicated message is lost only if no copy arrives, whereas
// the report of a run counts each lost copy.
//
// The first 64 faults get lines with observations. Operations without a result are those that overlap the fault, apart
// from errors that follow from the data, such as a missing key. The lines also say when the values that some node had
// by the end of the fault were on all nodes. The page's brackets show the same time.
//
// # Following
//
// A value reaches an actor with a message that descends from a client's request with it, that has it and descends from
// a peer's message, or that makes the actor send it. After a timer, it is recognised only in a list or a usual field.
// If the records need more than 24 lines, --follow leaves out the runtime's handling of messages, and for a value also
// the program's. It then leaves out the messages off the path to the last node, and at last the middle. For a value, it
// also says when a restarted node last got it again. If an actor records the same item twice, such as a kafka offset,
// it lists the messages that the actor handled between the two records.
//
// If a node has not recorded a kafka entry or another item, it lists the messages to it that were lost after their
// senders had recorded it; for a value, only if the messages that carried it are unknown. In kafka, a number selects
// the sends with that message, or else that offset. The effects of a message include the replies of Maelstrom's
// services, and stale reads from seq-kv are marked. If the nodes did not trace their output, the cause of a message
// other than a reply is taken to be the last message that the node had received, at most 5 ms earlier. A client's
// request then also shows its node's calls to services until the reply. With --trace-sample, a message is traced if its
// cause is.
//
// # Interleaving
//
// Each step belongs to the client's request or the timer with which its causes began, on whichever node. So if an actor
// starts a queued request when it finishes another, the steps of both belong to the first. The text for a message lists
// the steps of up to three others at the program's actors and the stores' keys that its timeline has. Such a request
// was open at the same time, or its steps alternate with the followed ones; only the latter applies to a timer. Those
// that alternate, or that have the same key, type or result, are preferred, and then the nearest. The search covers
// five seconds and 500 steps around the followed ones. JSON and filtered listings have no such steps.
//
// At an actor, -> gives its reply to a handler. "other work" stands for steps without a known request, such as a
// timer's.
//
// # Exits and missing values
//
// The time that a value spends on a node ends when the node writes the message with that value to its standard output.
// The time from then until the network reads the message is listed as time in the pipe.
//
// Messages that are delivered between a node's exit and its restart are marked RECEIVER EXITED, and count as lost, with
// the reason exited. A listing shows the first five and counts the others, unless it has --list 0, --grep or --json. An
// exit is blamed only if the value was on that node, was meant for it, or usually travels through it.
//
// If a value's request failed, the conclusion has the error. If a node has no final read, the conclusion and the
// summary distinguish three cases:
//
//   - "missing on": the value never reached the node, or the node had certainly exited by then.
//   - "not known to be on": the value was delivered to a node that exited or stopped replying, and that never sent it
//     on or acknowledged it. If the message needed no reply, the node also showed no sign of life more than 10 ms
//     later. An exit whose time is known shows that the node was alive 100 ms earlier.
//   - "not yet on": the run was interrupted or is still running, and the node was still up.
package timeline
