package kafka

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	cluster "eddy/internal/peer/peers"
	"eddy/internal/text/jsontext"
)

// stored implements the strategies that keep the logs in lin-kv. With cas, each node appends by compare-and-set. With
// fallback, a node forwards a message to the key's owner, which has no contention and can append the messages of many
// nodes in one compare-and-set. If the owner does not reply in time, the node appends the message itself under the same
// sequence number, and whichever node writes second finds the message already in the log.
type stored struct {
	config    Config `eddy:"-"`
	node      *node.Node
	peers     *peers
	owners    *ownership
	pending   *pendingRequests
	forwarder *forwarder
	logs      map[string]*storedLog
}

// incarnationName names an incarnation of a node in logs and journals.
func incarnationName(id string, incarnation int64) string {
	return fmt.Sprintf("%s-%x", id, incarnation)
}

func newStored(config Config, n *node.Node, p *peers, q *pendingRequests, f *forwarder) *stored {
	return &stored{
		config: config, node: n, peers: p, owners: newOwnership(n.ID(), p.ids()), pending: q, forwarder: f,
		logs: make(map[string]*storedLog),
	}
}

// log returns the log of a key, and creates it if necessary.
func (s *stored) log(key string) *storedLog {
	l := s.logs[key]
	if l == nil {
		l = &storedLog{
			config: s.config, node: s.node, incarnation: s.forwarder.incarnation, key: key, chain: newChain(),
		}
		l.chain.needsSeen = s.config.Strategy == Fallback || s.config.Retention > 0
		s.logs[key] = l
	}
	return l
}

func (s *stored) send(c *actor.Context[message], m send) {
	key := m.Body.Key
	w := s.forwarder.newWrite(key, m.Body.Msg)
	to := s.owners.owner(key)
	if to == thisNode || s.config.Strategy != Fallback || s.peers.unresponsive(to, s.config.Patience) {
		s.append(c, key, w, requestTimeout, m.reply)
		return
	}
	s.forwarder.send(c, to, key, w, s.config.Patience, func(offset wire.Appender, err error) {
		if err != nil {
			s.append(c, key, w, requestTimeout-s.config.Patience, m.reply)
			return
		}
		m.reply(offset, nil)
	})
}

// append appends a message. If lin-kv does not reply in time, it calls done with a timeout error, and the message may
// still be appended.
func (s *stored) append(
	c *actor.Context[message], key string, w write, timeout time.Duration, done func(offset wire.Appender, err error),
) {
	q := s.pending.awaitOffset(c, timeout, done)
	s.log(key).append(c, w, q.part(0, key))
}

func (s *stored) poll(c *actor.Context[message], m poll) {
	keys := slices.Sorted(maps.Keys(m.Body.Offsets))
	q := s.pending.gather(c, len(keys), pollTimeout, m.reply)
	for i, key := range keys {
		s.log(key).fetch(c, pendingPoll{m.Body.Offsets[key], s.config.pollBudget(len(keys)), func(page []byte) {
			if page == nil {
				q.deliver(i, nil, nil)
				return
			}
			q.deliver(i, []keyValue{{key, page}}, nil)
		}})
	}
}

func (s *stored) commit(c *actor.Context[message], m commit) {
	keys := slices.Sorted(maps.Keys(m.Body.Offsets))
	q := s.pending.gather(c, len(keys), requestTimeout, func(_ []keyValue, err error) { m.reply(err) })
	for i, key := range keys {
		s.log(key).commit(c, m.Body.Offsets[key], q.part(i, key))
	}
}

func (s *stored) list(c *actor.Context[message], m list) {
	keys := slices.Compact(slices.Sorted(slices.Values(m.Body.Keys)))
	q := s.pending.gather(c, len(keys), requestTimeout, m.reply)
	for i, key := range keys {
		s.log(key).list(c, q.part(i, key))
	}
}

func (*stored) endWindow(*actor.Context[message]) {}
func (*stored) clock() int64                      { return 0 }
func (s *stored) view() string                    { return describeKeys(s.logs) }

// checkSize rejects a message that would make its chunk too long to be read back from lin-kv. The chunk is a JSON
// string, so escapes may double the size of the messages that are already in it.
func (s *stored) checkSize(key string, value []byte) error {
	limit := cluster.PayloadMax(s.node)
	limit -= min(2*s.config.ChunkBytes+maxEndLineBytes, limit/2)
	if size := itemSize(s.node.ID(), key, jsontext.AppendString(nil, string(value))); size > limit {
		return cluster.TooLong(size, limit)
	}
	return nil
}

func (s *stored) handle(c *actor.Context[message], m message) {
	switch m := m.(type) {
	case storeReply:
		s.log(m.key).handleReply(c, m)
	case timerStoreRetry:
		s.log(m.key).handleReply(c, storeReply{topic: m.topic})
	}
}

func (s *stored) receive(c *actor.Context[message], from int, _ linkReport, items []item) {
	for _, it := range items {
		if it.Type != itemAppend {
			s.forwarder.receiveReply(&it)
			continue
		}
		s.log(it.Key).append(c, write{it.By, it.Seq, it.Value}, func(offset int64, err error) {
			s.forwarder.reply(from, it.ID, offset, err)
		})
	}
}
