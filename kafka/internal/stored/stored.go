package stored

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/jsontext"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
	cluster "eddy/internal/nodekit/peers"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
	"eddy/kafka/internal/pending"
)

// Config tunes a [Strategy]. The fields have the meanings of those in kafka.Config.
type Config struct {
	Fallback     bool          // forward messages to the owners of their keys; otherwise the strategy is cas
	OwnerTimeout time.Duration // kafka.Config.Patience
	Refresh      time.Duration
	ChunkBytes   int
	Poll         msglog.Budget // the limits of a whole poll
	Retention    int
	BlindAppend  bool // enables the deliberate bug of that name
}

// Strategy implements the broker's interface strategy for cas and fallback.
type Strategy struct {
	config    Config `eddy:"-"`
	node      *node.Node
	peers     *exchange.Peers
	owners    *exchange.Ownership
	pending   *pending.Table
	forwarder *exchange.Forwarder
	logs      map[string]*storedLog
	timing    timing
	forwarded int // number of messages from peers that are being appended

	decisions *describe.Decisions `eddy:"-"`
}

// New returns a strategy with an empty cache.
func New(n *node.Node, config Config, p *exchange.Peers, f *exchange.Forwarder, q *pending.Table) *Strategy {
	return &Strategy{
		config:    config,
		node:      n,
		peers:     p,
		owners:    exchange.NewOwnership(n.ID(), p.IDs()),
		pending:   q,
		forwarder: f,
		logs:      make(map[string]*storedLog),
		decisions: nodestate.Decisions(n),
	}
}

// log returns the log of a key, and creates it if necessary.
func (s *Strategy) log(key string) *storedLog {
	l := s.logs[key]
	if l == nil {
		l = &storedLog{
			config:      s.config,
			node:        s.node,
			incarnation: s.forwarder.Incarnation(),
			key:         key,
			chain:       newChain(),
			timing:      &s.timing,
		}
		l.chain.needsSeen = s.config.Fallback || s.config.Retention > 0
		s.logs[key] = l
	}
	return l
}

func (s *Strategy) Send(c *mailbox.Context, m mailbox.Send) {
	key := m.Body.Key
	w := s.forwarder.NewWrite(key, m.Body.Msg)

	to := s.owners.Owner(key)
	if to == exchange.ThisNode || !s.config.Fallback || s.peers.Unresponsive(to, s.config.OwnerTimeout) {
		s.logBypass(to, true)
		s.append(c, m, w, mailbox.TimeLeft(c, m), m.Finish)
		return
	}

	timeout := min(s.config.OwnerTimeout, mailbox.TimeLeft(c, m))
	s.forwarder.Send(c, to, m, w, timeout, func(offset wire.Appender, err error) {
		s.logBypass(to, err != nil)
		if err != nil {
			s.append(c, m, w, mailbox.TimeLeft(c, m), func(offset wire.Appender, err error) {
				if err != nil { // Even if this node rejects the message, the owner may have appended it.
					err = actor.ErrTimeout
				}
				m.Finish(offset, err)
			})
			return
		}
		m.Finish(offset, nil)
	})
}

// append appends a message. If lin-kv does not reply in time, it calls done with a timeout error, and the message may
// still be appended.
func (s *Strategy) append(
	c *mailbox.Context, m mailbox.Send, w exchange.Write, timeout time.Duration,
	done func(offset wire.Appender, err error),
) {
	q := s.pending.AwaitOffset(c, m, timeout, done)
	s.log(m.Body.Key).append(c, w, q.Part(0, m.Body.Key))
}

func (s *Strategy) Commit(c *mailbox.Context, m mailbox.Commit) {
	keys := slices.Sorted(maps.Keys(m.Body.Offsets))
	finish := func(_ []mailbox.KeyValue, err error) { m.Finish(err) }
	q := s.pending.Gather(c, m, len(keys), mailbox.TimeLeft(c, m), finish)
	for i, key := range keys {
		s.log(key).commit(c, m.Body.Offsets[key], q.Part(i, key))
	}
}

func (s *Strategy) List(c *mailbox.Context, m mailbox.List) {
	keys := slices.Compact(slices.Sorted(slices.Values(m.Body.Keys)))
	q := s.pending.Gather(c, m, len(keys), mailbox.TimeLeft(c, m), m.Finish)
	for i, key := range keys {
		s.log(key).list(c, q.Part(i, key))
	}
}

func (*Strategy) EndWindow(*mailbox.Context) {}
func (*Strategy) Clock() int64               { return 0 }
func (s *Strategy) Keys() []string           { return slices.Sorted(maps.Keys(s.logs)) }

// CheckSize rejects a message that would make its chunk too long to be read back from lin-kv. The chunk is a JSON
// string, so escapes may double the size of the messages that are already in it.
func (s *Strategy) CheckSize(key string, value []byte) error {
	limit := cluster.PayloadMax(s.node)
	limit -= min(2*s.config.ChunkBytes+maxEndLineBytes, limit/2)
	if size := exchange.ItemSize(s.node.ID(), key, jsontext.AppendString(nil, string(value))); size > limit {
		return cluster.TooLong(size, limit)
	}
	return nil
}

func (s *Strategy) Handle(c *mailbox.Context, m mailbox.Message) {
	switch m := m.(type) {
	case storeReply:
		l := s.log(m.key)
		s.timing.end(c.Elapsed(), l.attempts[m.topic], m.err)
		l.handleReply(c, m)
	case timerStoreRetry:
		s.log(m.key).handleReply(c, storeReply{topic: m.topic})
	default:
		panic(fmt.Sprintf("kafka: the broker has no handler for %T", m))
	}
}

func (s *Strategy) Receive(c *mailbox.Context, d exchange.Delivery) {
	for _, it := range d.Items {
		if it.Type != exchange.ItemAppend {
			s.forwarder.ReceiveReply(&it)
			continue
		}
		if s.peers.Stopping() { // The peer then writes to lin-kv itself.
			s.forwarder.Reject(d.From, it.ID)
			continue
		}

		s.forwarded++
		s.log(it.Key).append(c, exchange.Write{By: it.By, Seq: it.Seq, Value: it.Value}, func(offset int64, err error) {
			s.forwarded--
			s.forwarder.Reply(d.From, it.ID, offset, err)
		})
	}
}

// HandOver returns the state of an orderly stop. Nothing remains, because lin-kv has all that was acknowledged.
func (s *Strategy) HandOver(*mailbox.Context) handover.Status {
	return handover.Status{Busy: s.forwarded > 0}
}
