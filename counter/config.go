package counter

import (
	"time"

	"eddy/actor/node/journal"
	"eddy/internal/base/setting"
)

// Strategy selects where the shards are kept.
type Strategy string

// These are the available strategies.
const (
	CRDT  Strategy = "crdt"   // on every node, exchanged by gossip
	Store Strategy = "seq-kv" // in Maelstrom's seq-kv, one key per node
)

// Writing is the write policy (write-through or write-behind). It selects when a shard is written to the store.
type Writing string

// These are the available write modes.
const (
	Through Writing = "through" // before the add is acknowledged
	Behind  Writing = "behind"  // periodically, after the add is acknowledged
)

// Reading is the read policy. It selects where a read gets the other nodes' shards.
type Reading string

// These are the available read modes.
const (
	FromStore  Reading = "store"  // from seq-kv
	FromOwners Reading = "owners" // from the nodes themselves
)

// Config selects and tunes a strategy. Fields with the zero value take their defaults. [Config.Settings] lists the
// meaning, default and limits of each field.
type Config struct {
	Strategy Strategy
	Topology string // Star or Mesh; used only with CRDT
	Write    Writing
	Read     Reading
	Interval time.Duration // time between gossip messages, or between writes with Behind
	// MaxAge is how long reads may use cached shards. If it is 0, every read fetches the other nodes' shards. If Write
	// is Behind, 0 selects the default instead, unless AgeGiven is set.
	MaxAge     time.Duration
	AgeGiven   bool          // MaxAge was set explicitly, so 0 does not select the default
	Patience   time.Duration // how long a read waits for other nodes (FromOwners, or the CRDT handshake)
	Retry      time.Duration // timeout before a request is retried
	WaitingMax int           // maximum number of requests waiting for seq-kv or other nodes
	// Journal configures where a node keeps its shards. Only Dir, SyncLatency and Bug are used. It
	// cannot be combined with Through, which acknowledges an add only when the store has it.
	Journal journal.Options
	// Bug deliberately breaks the service, to check that tests notice.
	Bug Bug

	signed bool // negative deltas are allowed, as in a pn-counter
}

// journalLabel returns the name of the service and strategy, for the journal's header.
func (c Config) journalLabel() string {
	name := "g-counter"
	if c.signed {
		name = "pn-counter"
	}
	if c.Strategy == Store {
		return name + " --strategy seq-kv --write behind"
	}
	return name + " --strategy " + string(c.Strategy)
}

// These are the topologies of the CRDT strategy.
const (
	Star = "star" // the first node is the neighbour of all others
	Mesh = "mesh" // every node is a neighbour of every other node
)

const hub = 0 // index of the hub of a star

// Settings describes the fields of c. Each setting is listed after the settings that its default depends on.
func (c *Config) Settings() setting.List {
	strategy := strategyTable.Setting(&c.Strategy, CRDT)
	strategy.Resolve = func(int) { *c, _ = c.withDefaults() }
	strategy = setting.WithConvergence(strategy, c.convergence)

	return append(setting.List{
		strategy,
		{Name: "topology", Field: &c.Topology, Default: Star, Choices: []string{Star, Mesh},
			Help: "which nodes gossip with each other"},
		{Name: "write", Field: &c.Write, Default: Through, Choices: setting.Names(Through, Behind),
			Help: "when adds are written to the store"},
		{Name: "read", Field: &c.Read, Default: FromStore,
			Choices: setting.Names(FromStore, FromOwners),
			Help:    "where reads get the other nodes' shards"},
		{Name: "interval", Field: &c.Interval,
			Help:    "interval between messages to a neighbour, or between writes with {write} behind",
			Applies: func() bool { return c.Strategy != Store || c.Write == Behind },
			Default: setting.Rule(strategyTable.Describe(func(r row) any { return r.interval }),
				func() time.Duration { return c.row().interval })},
		{Name: "max-age", Field: &c.MaxAge,
			Help: "how long reads may use cached shards; by default 0, or {interval} with {write} behind"},
		{Name: "patience", Field: &c.Patience, Default: time.Second,
			Applies: func() bool { return c.Strategy != Store || c.Read == FromOwners },
			Help:    "how long a read waits for unresponsive nodes before it uses the stored or last known shards"},
		{Name: "retry", Field: &c.Retry, Default: 500 * time.Millisecond, Common: true,
			Help: "timeout before a request is retried"},
		{Name: "waiting-max", Field: &c.WaitingMax, Default: 4096, Common: true,
			Help: "maximum number of requests waiting for seq-kv or other nodes"},
	}, journal.Settings(&c.Journal.Dir, &c.Journal.SyncLatency, "the shards")...)
}

// Check returns an error if c is invalid.
func (c Config) Check() error {
	_, err := c.withDefaults()
	return err
}

// withDefaults returns c with its defaults filled in, or an error if c is invalid.
func (c Config) withDefaults() (Config, error) {
	err := c.Settings().Complete(c.checkCombination)
	if c.Write == Behind && !c.AgeGiven && c.MaxAge == 0 {
		c.MaxAge = c.Interval
	}
	return c, err
}

// checkCombination rejects combinations of fields that are each valid on their own.
func (c *Config) checkCombination() error {
	switch {
	case c.AgeGiven && !c.row().Accepts("max-age"):
		return setting.Errorf("{max-age} %v cannot be used with {strategy} %s: staleness is set by {interval}",
			c.MaxAge, c.Strategy)
	case c.Strategy == Store && c.Write != Behind && c.Journal.Dir != "":
		return setting.Errorf("{data} %s cannot be used with {write} through: "+
			"an add is stored in seq-kv before it is acknowledged, so the node has nothing to persist", c.Journal.Dir)
	case c.Strategy == Store && c.Write != Behind && c.Interval != 0:
		return setting.Errorf("{interval} %v cannot be used with {write} through: "+
			"every add is written before it is acknowledged", c.Interval)
	case c.Strategy == Store && c.Read != FromOwners && c.Patience != 0:
		return setting.Errorf("{patience} %v cannot be used with {read} store: reads do not wait for other nodes",
			c.Patience)
	}
	return nil
}
