package replicated

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"go.uber.org/zap"

	"eddy/actor/node/wire"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
)

// A journal in format 1 has no history, so the [arbiter] accepts it wherever it comes from. The node that opens one
// sends each peer the checksums of a few entries instead, and both log an error if the peer's logs contradict them.
// They continue to serve, because the nodes of an earlier version may have diverged by themselves, and an upgrade must
// not stop such a cluster.

// maxSampledKeys is the number of logs whose first and last entries are compared.
const maxSampledKeys = 16

// sampler is the state of that comparison.
type sampler struct {
	samples []sample     // empty if the journal had a history
	sent    map[int]bool // the peers that have been sent the samples
	logged  map[int]bool // the peers for which a difference has been logged
}

// sample locates an entry that was restored from the journal.
type sample struct {
	key    string
	offset int64
}

// newSampler selects the samples from the logs that were written last, which are the first to differ after a rollback.
func newSampler(d *disk, o *offsets) sampler {
	s := sampler{sent: make(map[int]bool), logged: make(map[int]bool)}
	if d.history == nil || d.historyVersion > 0 {
		return s
	}

	keys := slices.SortedFunc(maps.Keys(d.logs), func(a, b string) int {
		return cmp.Or(cmp.Compare(o.end[b], o.end[a]), cmp.Compare(a, b))
	})
	for _, key := range keys[:min(len(keys), maxSampledKeys)] {
		for _, first := range d.logs[key].Read(0, math.MaxInt64, oneEntry) {
			s.samples = append(s.samples, sample{key, first.Offset}, sample{key, o.end[key] - 1})
		}
	}
	s.samples = slices.Compact(s.samples)
	return s
}

// checksum returns a hash of a value that does not depend on its spelling.
func checksum(value wire.Raw) int64 {
	text, _ := wire.Canonical(value)
	return int64(exchange.Hash("value", string(text)) >> 12) // Every JSON parser represents 52 bits exactly.
}

// sendSamples sends the samples to a peer, once it has completed its first transfer.
func (r *Strategy) sendSamples(c *mailbox.Context, p *progress) {
	if len(r.sampler.samples) == 0 || !p.caughtUp || r.sampler.sent[p.peer] {
		return
	}
	r.sampler.sent[p.peer] = true

	for _, s := range r.sampler.samples {
		r.replica.read(c, r.replica.logs[s.key], s.offset, s.offset, oneEntry, func(found []msglog.Entry, err error) {
			if err == nil && len(found) > 0 {
				it := item{Type: itemSample, Key: s.key, Offset: s.offset}
				r.replication.push(p, it.WithChecksum(checksum(found[0].Value)))
			}
		})
	}
}

// checkSample compares a peer's sample with this node's log.
func (r *Strategy) checkSample(c *mailbox.Context, p *progress, s item) {
	l := cmp.Or(r.replica.logs[s.Key], new(log))
	r.replica.read(c, l, s.Offset, s.Offset, oneEntry, func(found []msglog.Entry, err error) {
		differs := len(found) > 0 && err == nil && checksum(found[0].Value) != s.Checksum()
		isMissing := len(found) == 0 && r.wouldHave(l, s.Key, s.Offset)
		if differs || isMissing {
			r.logDifference(p, p.id, s)
			r.replication.push(p, item{Type: itemDiffers, Key: s.Key, Offset: s.Offset})
		}
	})
}

// wouldHave reports whether an entry of this node's history must be in its log: a promise covers the entry, and it
// cannot have been dropped.
func (r *Strategy) wouldHave(l *log, key string, offset int64) bool {
	mayBeDropped := r.config.Retention > 0 && !r.offsets.advancesCommit(key, offset)
	if offset < l.Start() || mayBeDropped {
		return false
	}

	if author := r.assigner.author(key, offset); author != exchange.ThisNode {
		return offset <= r.replication.progress[author].received
	}
	return offset <= r.offsets.promise()
}

// logDifference logs that a sample from the journal of the node source differs between this node and p.
func (r *Strategy) logDifference(p *progress, source string, s item) {
	if r.sampler.logged[p.peer] {
		return
	}
	r.sampler.logged[p.peer] = true
	r.node.Log().Error("two nodes serve different messages: the data directory of "+source+
		" was written by an earlier version, and may belong to another cluster or have writes that were rolled back. "+
		"Stop the node with the wrong directory, move that away, and restart the node empty",
		zap.String("peer", p.id), zap.String("key", s.Key), zap.Int64("offset", s.Offset))
}
