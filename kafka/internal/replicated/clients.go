package replicated

import (
	"maps"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/protocol"
)

// This file holds how a [Strategy] handles the requests of clients.

// clientRequest is a send, a poll, a commit or a list.
type clientRequest interface {
	Deadline() time.Duration
	Fail(error)
}

// admit reports whether the node may serve a request now. If its history is still in doubt, admit holds the request,
// and later either rejects it or calls handle again.
func admit[M clientRequest](r *Strategy, c *mailbox.Context, m M, handle func(*Strategy, *mailbox.Context, M)) bool {
	r.prepare(c)
	if r.arbiter.mayServe() {
		return true
	}
	held := m // Only a request that is held moves to the heap.
	r.delay(c, held.Deadline(), func() { handle(r, c, held) }, held.Fail)
	return false
}

func (r *Strategy) Send(c *mailbox.Context, m mailbox.Send) {
	if !admit(r, c, m, (*Strategy).Send) {
		return
	}
	r.watchdog.writes++

	if owner := r.assigner.owner(m.Body.Key); owner != exchange.ThisNode {
		r.forward(c, m, owner)
		return
	}

	r.append(c, item{Key: m.Body.Key, Value: m.Body.Msg}, m.Deadline(), func(offset, mark int64, err error) {
		awaitsPeers := r.config.AcksAll && len(r.replication.progress) > 0
		if r.config.Bugs.AckOneForAll {
			awaitsPeers = false
		}

		switch {
		case err != nil:
			m.Fail(err)
		case awaitsPeers:
			r.held.add(c, m, offset, mark)
		default:
			m.ReplyWith(protocol.Offset(offset))
		}
	})
}

// forward sends a message to the owner of its key, and passes that node's reply on to the client.
func (r *Strategy) forward(c *mailbox.Context, m mailbox.Send, owner int) {
	if r.arbiter.ignores(owner) {
		m.Fail(node.Errorf(maelstrom.TemporarilyUnavailable,
			"the key belongs to %s, which has the wrong data directory: restart that node empty",
			r.replication.progress[owner].id))
		return
	}

	w := r.forwarder.NewWrite(m.Body.Key, m.Body.Msg)
	reply := m.Finish
	if r.config.Bugs.ForwardedTwice {
		reply = r.forwardAgainAfterFailure(c, owner, m, w)
	}
	r.forwarder.Send(c, owner, m, w, mailbox.TimeLeft(c, m), reply)
}

// append assigns an offset to a message, saves the entry, adds it to the log and publishes it. Then it calls done with
// the offset and the result of [replication.publish].
func (r *Strategy) append(
	c *mailbox.Context, m item, deadline time.Duration, done func(offset, mark int64, err error),
) {
	r.prepare(c)
	if !r.replication.mayAssign() {
		r.startup.submit(c, delayedRequest{
			allowed:  r.replication.mayAssign,
			run:      func() { r.append(c, m, deadline, done) },
			deadline: deadline,
			fail:     func(err error) { done(0, 0, err) },
		})
		return
	}

	key := m.Key
	value := m.Value
	offset := r.assigner.assign(key)
	r.offsets.beginWrite(offset)

	saved := item{Type: itemEntry, Key: key, Offset: offset, Value: value, By: m.By, Seq: m.Seq}
	stamp := r.arbiter.nextStamp()
	r.writing++
	r.disk.save(c, saved.WithStamp(stamp), func(at record, err error) {
		r.writing--
		// After a failed sync the entry may still be on the disk and reappear after a restart, so the node must never
		// tell peers that it has sent all entries up to this offset.
		if err == nil || r.disk.journal.Failed() == nil {
			r.offsets.endWrite(offset)
		}

		var mark int64
		if err == nil {
			r.replica.insert(c, key, at.entryOr(offset, value))
			r.replication.recordWrite(stamp)
			mark = r.replication.publish(key, offset, value)
		}

		done(offset, mark, err)
		r.replication.schedulePromises()
	})
}

func (r *Strategy) Poll(c *mailbox.Context, m mailbox.Poll) {
	if !admit(r, c, m, (*Strategy).Poll) {
		return
	}
	r.replica.poll(c, m, func(key string) int64 { return r.assigner.pollBound(key, r.replication) })
}

func (r *Strategy) List(c *mailbox.Context, m mailbox.List) {
	if !admit(r, c, m, (*Strategy).List) {
		return
	}
	r.startup.submit(c, delayedRequest{
		allowed:  r.replication.mayList,
		run:      func() { r.replica.list(m) },
		deadline: m.Deadline(),
		fail:     m.Fail,
	})
}

func (r *Strategy) Commit(c *mailbox.Context, m mailbox.Commit) {
	if !admit(r, c, m, (*Strategy).Commit) {
		return
	}
	r.watchdog.writes++

	stamp := r.arbiter.nextStamp()
	r.writing++
	r.replica.commit(c, m.Body.Offsets, stamp, func(advanced []string, written bool, err error) {
		r.writing--
		if written {
			r.replication.recordWrite(stamp)
		}

		if written && len(advanced) == 0 { // The peers need the stamp nevertheless, to recognize a backup that has it.
			r.replication.publishCommit(slices.Min(slices.Collect(maps.Keys(m.Body.Offsets))))
		}
		for _, key := range advanced {
			r.replication.publishCommit(key)
		}

		m.Finish(err)
	})
}
