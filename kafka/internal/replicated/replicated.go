package replicated

import (
	"fmt"
	"maps"
	"slices"

	"eddy/actor/node"
	"eddy/internal/nodekit/handover"
	cluster "eddy/internal/nodekit/peers"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/history"
	"eddy/kafka/internal/mailbox"
)

// Strategy implements the broker's interface strategy for leaderless, owner and local. It connects the [replication]
// state machine to the clients, the logs and the disk.
type Strategy struct {
	config      Config `eddy:"-"`
	node        *node.Node
	peers       *exchange.Peers
	forwarder   *exchange.Forwarder
	disk        *disk
	offsets     *offsets
	replica     *replica
	assigner    assigner
	replication *replication
	arbiter     *arbiter
	startup     *startup
	saver       *saver
	watchdog    *watchdog

	held           heldSends // sends that wait for all peers; used with --acks all
	conflicts      conflictDetector
	sampler        sampler
	loggedOverlong bool // an entry that is too long for a message has been logged
	writing        int  // number of sends and commits that wait for the journal
	stop           stopState

	foreignError    *node.Error // the reply to all requests once the node's standing is foreign
	loggedRejection string      // the text of the last historyError that was logged
}

// timerRetryTransfer continues the transfer to a peer after a failed read.
type timerRetryTransfer struct{ peer int }

func (timerRetryTransfer) MessageType() string { return "kafka.timerRetryTransfer" }
func (timerRetryTransfer) ForBroker()          {}

// New returns a strategy that takes over the state in s. It calls started, possibly more than once, when the handshake
// with the peers has finished or timed out.
func New(
	c *mailbox.Context, n *node.Node, s *Storage, p *exchange.Peers, f *exchange.Forwarder, started func(),
) *Strategy {
	config := s.config
	d := s.disk
	restored := s.restored

	r := &Strategy{
		config:    config,
		node:      n,
		peers:     p,
		forwarder: f,
		disk:      d,
		offsets:   restored.offsets,
		replica:   newReplica(config, n.Log(), d, restored),
		stop:      stopState{ledger: handover.NewLedger(n.ID(), n.IDs())},
		sampler:   newSampler(d, restored.offsets),
	}
	r.replica.declareInvariants(c)

	switch config.Strategy {
	case Local:
		r.assigner = localAssigner{r.offsets}
	case Owner:
		r.assigner = ownerAssigner{exchange.NewOwnership(n.ID(), p.IDs()), r.offsets}
	default:
		self, _ := n.Place(n.ID())
		r.assigner = leaderlessAssigner{
			offsets:        r.offsets,
			self:           int64(self),
			nodes:          int64(len(n.IDs())),
			closedTooEarly: config.Bugs.ClosedTooEarly,
		}
	}
	r.replication = newReplication(config, p, n.ID(), p.IDs(), r.offsets, r.assigner)
	r.replication.history = d.history

	var incarnation int64
	if d.history != nil {
		incarnation = 1 + c.Rand().Int64N(history.MaxID)
	}
	r.arbiter = newArbiter(p, n.ID(), len(p.IDs()), d.history, incarnation)
	r.arbiter.loadedWrites = d.loadedWrites

	r.startup = &startup{logger: n.Log(), replication: r.replication, started: started}
	r.saver = newSaver(config.Strategy, n.IDs(), d, r.replication, restored.promises)
	r.watchdog = newWatchdog(config, n.Log(), p, r.replication)

	if len(n.IDs()) > 1 {
		c.After(handshakeDelay, timerGreet{})
	}
	return r
}

func (r *Strategy) Clock() int64   { return r.offsets.clock }
func (r *Strategy) Keys() []string { return slices.Sorted(maps.Keys(r.replica.logs)) }

func (r *Strategy) EndWindow(c *mailbox.Context) {
	r.replication.endWindow()
	r.watchdog.watch(c)
}

func (r *Strategy) CheckSize(key string, value []byte) error {
	return cluster.CheckSize(r.node, exchange.ItemSize(r.node.ID(), key, value))
}

func (r *Strategy) Handle(c *mailbox.Context, m mailbox.Message) {
	switch m := m.(type) {
	case timerGreet:
		r.prepare(c)
	case timerHandshake:
		if r.arbiter.keepsHistory() {
			r.arbiter.overdue = true
			r.arbitrate(c)
		}
		r.startup.expireHandshake()
	case timerDelayed:
		r.startup.expireDelayed(c)
	case timerWatchdog:
		r.watchdog.expire(c)
	case timerHeldSend:
		r.held.expire(c)
	case timerRetrySave:
		r.disk.writer.Retry(c)
	case timerRetryTransfer:
		r.transfer(c, m.peer)
	case fetched:
		r.replica.finishRead(c, m)
	default:
		panic(fmt.Sprintf("kafka: the broker has no handler for %T", m))
	}
}

// prepare starts the handshake if necessary, and renews the reservation. It is called for every message from a client
// or a peer.
func (r *Strategy) prepare(c *mailbox.Context) {
	if !r.replication.recovery.started {
		r.arbiter.announceToAll()
		r.saveHistory(c)
	}
	r.startup.begin(c)
	r.saver.reserve(c)
}
