// Package kafka exists for its name. A trace identifies the mailbox of an actor by the package and the name of its
// message type, which for the broker is kafka.message.
package kafka

type message interface{ MessageType() string }

// Message is the broker's message type.
type Message = message
