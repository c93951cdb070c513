package paced

import "eddy/gossip/internal/star"

// Body is the only message that the nodes send each other. It is decoded from JSON. [star.Body] documents its fields.
type Body star.Body

// Outgoing is a [Body] to send, together with its values.
type Outgoing struct {
	Body
	original star.Outgoing // holds the values
}

// Numbers returns the positions in the sender's history that the message covers, for traces.
func (m Outgoing) Numbers() (first, last int64) { return m.unwrap().Numbers() }

// AppendFields appends the message's fields as JSON, and omits those that are empty.
func (m Outgoing) AppendFields(dst []byte) []byte { return m.unwrap().AppendFields(dst) }

func (m Outgoing) unwrap() star.Outgoing {
	m.original.Body = star.Body(m.Body)
	return m.original
}

// Part is a sequence of values in a node's history. From is the index of the node that they came from, Values holds
// them, and IDs identifies them as in a [Body].
type Part star.Part

// Valid reports whether IDs matches Values, in a cluster with the given number of nodes.
func (p Part) Valid(nodes int) bool { return star.Part(p).Valid(nodes) }
