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
// "eddy help views" (cli/help/topics/views.txt) has the rules that users see for conclusions, listings, faults and
// exits. Change that page together with the code. The transcripts in testdata show each kind of conclusion for a small
// run.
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
package timeline
