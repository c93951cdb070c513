package tracing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/fnv"

	"eddy/actor"
	"eddy/internal/logformat/tracemark"
)

// derivedIDs assigns IDs to the messages between nodes when a replay is traced. If the recorded run was not traced, its
// messages carry no ids. The sender and the receiver then each derive the same id from the message's contents.
type derivedIDs struct {
	always bool              // derive an id even for a message that carries one
	seen   map[uint64]uint64 // number of occurrences of each message hash; distinguishes retransmissions
}

// DeriveIDs makes the tracer of a replay derive the IDs that messages do not carry, or all IDs if always is set.
func (t *Tracer) DeriveIDs(always bool) {
	t.derived = &derivedIDs{always: always, seen: make(map[uint64]uint64)}
}

// maxDerivedID is the upper bound of a derived ID's number. It keeps IDs short enough to type.
const maxDerivedID = 1_000_000_000

// idFor derives the ID of a message from its endpoints, its body and the number of identical messages before it.
func (d *derivedIDs) idFor(src, dest string, body []byte) actor.MessageID {
	// Maelstrom re-encodes each message, so the sender and the receiver see different bytes. Hash the decoded body.
	var fields map[string]any
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(&fields); err == nil {
		delete(fields, tracemark.Key)
		body, _ = json.Marshal(fields)
	}

	h := fnv.New64a()
	fmt.Fprintf(h, "%q %q %s", src, dest, body)
	d.seen[h.Sum64()]++
	fmt.Fprint(h, d.seen[h.Sum64()])
	return actor.MessageID{Of: src + "/", N: int64(h.Sum64() % maxDerivedID)}
}
