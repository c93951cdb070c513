// Package network models the network between nodes, clients and services with the semantics of Maelstrom's network. It
// covers latency, loss, partitions and delivery, and keeps a journal of messages.
//
// The network is a state machine without goroutines, and is not safe for concurrent use. It schedules deliveries on its
// [Clock], which may run in real or virtual time. It is deterministic: all randomness comes from its own generator, so
// the same calls at the same times with the same seed give the same deliveries.
//
// Rules:
//
//   - A message from or to a client (an id that starts with c) has no latency, and neither
//     partitions nor loss affect it. For every other message, the network draws a latency in whole
//     milliseconds when it is sent.
//   - Messages from and to a service have latency, are counted, and are subject to [Faults]. Partitions do not affect
//     them.
//   - A receiver takes its messages in order of their due times. It takes one, waits until it is due, and receives
//     nothing else in the meantime, so a client's request can be stuck behind a peer's message that is in flight.
//     Maelstrom does the same, which is why measured latencies can be up to one hop shorter than the time that
//     dissemination takes. With [Config.IdealDelivery], each message arrives when it is due.
//   - The wait is rounded down to whole milliseconds, like the sleep of Maelstrom's receiving
//     thread: a message may arrive up to a millisecond early.
//   - With [Latency.Jitter], the receiver wakes up after the due time instead. The messages behind wait too, so
//     none overtakes another. With [Config.IdealDelivery], only the messages of the same link wait.
//   - A partition drops a message when the receiver takes it, not when it is sent or due. A lost
//     message still counts as sent.
//   - [Faults] lose, duplicate, delay or slow messages. The network decides this when they are
//     sent. A duplicated message counts as one message with one send and two receives, because
//     Maelstrom counts message ids.
//   - With [Config.Bandwidth], each link between servers transmits the bodies of its messages one after another, from
//     a queue without a limit. A message's latency begins when it has been transmitted. Packets are not limited,
//     and the field that tracing adds to a body takes no time.
//   - Messages in flight to a node that goes down ([Network.Down]) are lost, and so are those that
//     arrive before it has received its next init and sent a message. A node that needs its peers or a service to
//     start asks them first, and so gets their replies. Maelstrom would deliver earlier, but its libraries may then
//     handle a peer's message before init. The requests of other clients are lost until the node is up.
//
// Sending a message from or to an unknown id returns an [UnknownEndpointError].
// The caller decides what that means for the node that sent it.
//
// [ParseLine] parses a line that a node printed. [Line] returns the line that a node reads.
package network
