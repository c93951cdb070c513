package txn

import (
	"math"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/limits"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/servicekit/link"
)

// Strategy selects how writes are replicated between nodes.
type Strategy string

// These are the strategies, which the package comment describes.
const (
	Transactions Strategy = "transactions"
	Writes       Strategy = "writes"
	Local        Strategy = "local"
)

// Config selects a strategy and its parameters. Fields with a zero value take their defaults. [Config.Settings]
// describes each field's meaning, default and limits.
type Config struct {
	Strategy   Strategy
	Interval   time.Duration
	AckDelay   time.Duration
	Retry      time.Duration // retransmission timeout; should exceed AckDelay plus a round trip
	BatchBytes int           // maximum batch size; a single transaction or a part of a catch-up may exceed it
	QueueMax   int
	Mailbox    int
	Overflow   node.Overflow   // overflow policy of a full mailbox
	Journal    journal.Options // only Dir, SyncLatency and Bug are used
	Bug        Bug             // enables a deliberate bug, to verify that tests detect it
}

func (c Config) link() link.Config {
	l := link.Config{
		Retry:      c.Retry,
		RetryMax:   c.Retry,
		AckDelay:   c.AckDelay,
		Bytes:      c.BatchBytes,
		QueueMax:   min(c.QueueMax, math.MaxInt-controlItems) + controlItems,
		QueueBytes: limits.TxnQueueBytes.Get(),
		Bug:        link.Bug(c.Bug),
	}
	if c.Strategy == Writes {
		l.Bytes = 1 // send each write in its own message
	}
	return l
}

const defaultInterval = 50 * time.Millisecond

// row describes a strategy.
type row struct {
	setting.Strategy
	// convergence estimates how long a write can take to reach every node that it is sent to.
	convergence func(c *Config, in setting.Cluster) time.Duration
}

var strategyTable = setting.Table[row]{
	{setting.Strategy{Name: string(Transactions)}, oneHop},
	{setting.Strategy{Name: string(Writes), Ignores: "batch-bytes"}, oneHop},
	{setting.Strategy{Name: string(Local), Ignores: "batch-bytes queue-max"}, noHop},
}

func oneHop(c *Config, in setting.Cluster) time.Duration { return c.Interval + in.Latency }
func noHop(*Config, setting.Cluster) time.Duration       { return 0 }

// convergence returns the estimate of the selected strategy, if its row has one; see [setting.Convergence].
func (c *Config) convergence(in setting.Cluster) (needed time.Duration, known bool) {
	if estimate := strategyTable.Row(string(c.Strategy)).convergence; estimate != nil {
		return estimate(c, in), true
	}
	return 0, false
}

// Settings describes the fields of c as settings, from which flags are derived. A setting whose default depends on
// other settings is listed after them.
func (c *Config) Settings() setting.List {
	list := setting.List{
		setting.WithConvergence(strategyTable.Setting(&c.Strategy, Transactions), c.convergence),
		{Name: "interval", Field: &c.Interval, Default: defaultInterval, Help: "interval between messages to a node"},
		{
			Name:    "ack-delay",
			Field:   &c.AckDelay,
			Default: setting.Rule("4 intervals", func() time.Duration { return 4 * c.Interval }),
			Help:    "how long an acknowledgement waits to be piggybacked on another message",
		},
		{
			Name:    "retry",
			Field:   &c.Retry,
			Default: setting.Rule("1s plus {ack-delay}", func() time.Duration { return time.Second + c.AckDelay }),
			Help:    "timeout before unacknowledged writes are retransmitted",
		},
		{
			Name:    "batch-bytes",
			Field:   &c.BatchBytes,
			Default: 64 << 10,
			Common:  true,
			Help:    "maximum bytes of writes per message",
		},
		{
			Name:    "queue-max",
			Field:   &c.QueueMax,
			Default: 1 << 16,
			Common:  true,
			Help: "number of transactions to queue for an unresponsive node; " +
				"beyond that or 8 MiB, it is later sent the registers that it is missing",
		},
		{
			Name:    "mailbox",
			Field:   &c.Mailbox,
			Default: 256,
			Max:     overrides.MailboxMax,
			Help:    "capacity of each actor's mailbox, in messages",
		},
		{
			Name:    "overflow",
			Field:   &c.Overflow,
			Default: node.Reject,
			Choices: setting.Names(node.Reject, node.DropNewest, node.DropOldest, node.Grow),
			Help:    "overflow policy of a full mailbox",
		},
	}

	return append(list, journal.Settings(&c.Journal.Dir, &c.Journal.SyncLatency, "the registers")...)
}

// filled returns c with its defaults filled in, and an error if it is invalid.
func (c Config) filled() (Config, error) {
	err := c.Settings().Complete(func() error {
		for _, s := range c.Settings()[1:4] { // interval, ack-delay and retry
			if c.Strategy == Local && !s.IsZero() {
				return setting.Errorf("{"+s.Name+"} %v cannot be used with {strategy} local, which sends no messages",
					*s.Field.(*time.Duration))
			}
		}
		return nil
	})
	return c, err
}

// Check returns an error if the configuration is invalid.
func (c Config) Check() error {
	_, err := c.filled()
	return err
}
