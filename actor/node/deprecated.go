package node

// Roster is the input decoder that simulated nodes share.
//
// Deprecated: Use [Reader].
type Roster = Reader

// Asks reports whether the sender waits for a reply.
//
// Deprecated: Use [Request.WantsReply].
func (r Request[Q, R]) Asks() bool { return r.WantsReply() }
