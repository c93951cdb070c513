package replicated

import (
	"bytes"
	"math"

	"go.uber.org/zap"

	"eddy/actor/node/wire"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
)

// conflictDetector logs an error if a peer has another message at an offset than this node. See [recovery] for how that
// can happen.
type conflictDetector struct {
	reading int  // number of entries that are being read for a comparison
	logged  bool // a conflict has been logged
}

// maxComparisons limits the reads for comparisons, so that they leave the journal's capacity to polls.
const maxComparisons = 256

var oneEntry = msglog.Budget{Count: 1, Bytes: math.MaxInt}

// check compares an entry from a peer with the entry that the replica has at its offset.
func (d *conflictDetector) check(c *mailbox.Context, r *replica, peer string, theirs item) {
	if d.logged || d.reading >= maxComparisons {
		return
	}

	d.reading++
	r.read(c, r.logs[theirs.Key], theirs.Offset, theirs.Offset, oneEntry, func(ours []msglog.Entry, err error) {
		d.reading--
		if d.logged || err != nil || len(ours) == 0 || sameValue(ours[0].Value, theirs.Value) {
			return
		}

		d.logged = true
		r.logger.Error("an offset was assigned twice, because a node started from an empty or older disk while "+
			"the nodes with newer data were unreachable: "+
			"poll the messages of both nodes, and then restart one of them empty",
			zap.String("peer", peer), zap.String("key", theirs.Key), zap.Int64("offset", theirs.Offset))
	})
}

// sameValue reports whether two JSON texts are equal apart from their spelling, which Maelstrom's network may change.
func sameValue(a, b wire.Raw) bool {
	if bytes.Equal(a, b) {
		return true
	}
	first, _ := wire.Canonical(a)
	second, _ := wire.Canonical(b)
	return bytes.Equal(first, second)
}
