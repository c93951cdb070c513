package replicated

import (
	"bytes"
	"encoding/json"

	"eddy/actor/node/wire"
	"eddy/kafka/internal/exchange"
)

// item is a message to a peer, or a record in the journal.
type item = exchange.Item

// The types of the items of the replication protocol.
const (
	itemEntry   = "e" // the log of Key has Value at Offset
	itemCommit  = "c" // the log of Key is committed up to Offset
	itemStart   = "s" // the log of Key starts at Offset; earlier entries were committed and dropped
	itemPromise = "p" // the sender has already sent all its entries at or below Offset

	// These items control a [transfer]. Their Value maps the IDs of nodes to offsets. An itemHas must have one
	// even if it is empty, because a peer of the release 8b367bfe would otherwise not wait for the transfer.
	itemAsk = "ask" // asks which entries the receiver has
	// itemHas reports that the sender has the receiver's entries up to Offset, and those of the nodes in Value up to
	// their offsets. The flag is set if the receiver may have run before.
	itemHas  = "has"
	itemWant = "want" // asks the receiver to start a transfer
	itemSent = "sent" // ends a transfer: the receiver has the entries of the nodes in Value up to their offsets

	itemDigest = "digest" // the checksum is the sender's [offsets.digest]

	// These items check a journal without a history (sample.go).
	itemSample  = "sample"  // the sender's log of Key has a value with the item's checksum at Offset
	itemDiffers = "differs" // the sender's log of Key contradicts the sample at Offset

	// These items serve an orderly stop (handover.go).
	itemStop  = "stop"  // the sender is stopping, and requests an itemHolds
	itemHolds = "holds" // like itemHas, but Value includes all third nodes
	itemSync  = "sync"  // requests an itemSaved with the same Offset, which is the sender's version
	itemSaved = "saved" // all items before the itemSync are durable; flagged if the sender is stopping and has no disk

	// These items serve the [arbiter].
	//
	// itemHistory has the part of the sender's history with the index Offset in its Value. In a journal, Value is the
	// whole history, and Offset increases with each such record.
	itemHistory  = "history"
	itemStanding = "standing" // ends a history: Offset is the sender's [standing]; flagged if it ignores the receiver
	itemStamp    = "stamp"    // a transfer has included the writes of the node Key up to this item's stamp

	// itemForwarded occurs only in journals. It records that the messages from By with sequence numbers
	// in [Seq, Offset) were appended, so that they are still recognized after their entries are dropped.
	// In a journal, the By field of an itemPromise names the node that made the promise, and Key identifies the
	// list of nodes.
	itemForwarded = "f"
)

// decodeItemHeader decodes an item except for its value. In the output of Encode, ,"v": occurs only before the value,
// because quotes inside strings are escaped.
func decodeItemHeader(text []byte) (item, error) {
	if i := bytes.Index(text, []byte(`,"v":`)); i >= 0 {
		text = append(text[:i:i], '}')
	}
	return exchange.DecodeItem(text)
}

// encodePromises encodes the Value of an item that controls a transfer.
func encodePromises(promises map[string]int64) wire.Raw {
	text, _ := json.Marshal(promises) // cannot fail with strings and numbers
	return text
}

// decodePromises is the inverse of encodePromises. A missing or invalid value promises nothing.
func decodePromises(text wire.Raw) (promises map[string]int64) {
	if err := json.Unmarshal(text, &promises); err != nil {
		return nil
	}
	return promises
}
