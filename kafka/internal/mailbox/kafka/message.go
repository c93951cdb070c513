// Package kafka exists for its name. A trace identifies the mailbox of an actor by the package and the name of its
// message type, which for the broker is kafka.message.
package kafka

type message interface {
	// MessageType returns the message's name in traces.
	MessageType() string
	// ForBroker marks the types that the broker handles, so that sending it a link's message does not compile. It is
	// exported because several packages declare such types, and node.Route allows no embedded marker in a request.
	ForBroker()
}

// Message is the broker's message type.
type Message = message
