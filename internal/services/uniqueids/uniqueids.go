// Package uniqueids generates IDs that are unique across nodes and restarts. [Service] returns the service for a
// [Config], which selects the [Strategy]. Nodes send each other no messages, so the service stays available in any
// partition.
//
// The actors have message types instead of the methods of actor.Own, because both strategies handle the same types of
// request.
//
// There are two strategies:
//
//   - [Counter] generates strings that consist of the node's ID, a random 64-bit number that identifies the
//     incarnation, and a sequence number: n3-5f0c9a3e17b2d844-17.
//   - [Snowflake] generates positive 63-bit integers that sort by time. They consist of the milliseconds since 2025 (41
//     bits, enough until 2094), the node's index (10 bits), a random number that identifies the incarnation (4 bits)
//     and a sequence number (8 bits). This is the layout of Twitter's Snowflake (2010), except that 4 bits of its
//     sequence number identify the incarnation.
//
// The snowflake IDs of a node increase monotonically. If the clock steps back, the generator stays at the last
// millisecond that it used, and if that millisecond's sequence numbers run out, it advances to the next one. A reply
// waits for up to two seconds until the clock has reached the time in its ID. With a correct clock, a node therefore
// repeats no ID even if its disk is replaced or restored from a backup.
//
// With a journal, IDs keep increasing across kills even if the clock is wrong afterwards: the journal records an upper
// bound for the times in IDs, and a restarted node continues from that bound. If a node restarts with its clock set
// back and without its latest journal, only 4 random bits separate the IDs of the two incarnations. If that can happen,
// use the counter strategy.
//
// # State
//
// Each entry lists a piece of state, its owner, the owner's actor path, and the messages that wake that actor.
//
//	last ID     the value from which the next ID is derived
//	            counter, or generator for snowflakes
//	            ids
//	            client requests, a timer when an ID is ahead of the clock
//
//	journal     with --data: the upper bound for the times in snowflake IDs
//	            package journal; generator
//	            journal, ids
//	            IDs that approach the bound, completed journal writes
package uniqueids

import (
	"fmt"
	"strconv"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
)

// Strategy selects how IDs are generated.
type Strategy string

// The strategies, which the package comment describes.
const (
	Counter   Strategy = "counter"
	Snowflake Strategy = "snowflake"
)

type reply struct {
	ID any `json:"id"`
}

type request struct{ node.Request[node.None, reply] }

// handOver polls the service during an orderly stop. Neither strategy has data that another node could use.
type handOver struct {
	node.Request[node.None, handover.Status]
}

func (m handOver) handle(g *generator, _ *actor.Context[message]) {
	m.Reply(handover.Status{Busy: len(g.waiting) > 0})
}

// Config configures the service.
type Config struct {
	Strategy Strategy
	Journal  journal.Options // only for Snowflake; Holds and Format are ignored
	// Bug enables a deliberate bug, to verify that tests detect it.
	Bug Bug
}

// Bug names a deliberate bug, which tests are expected to detect.
type Bug string

// The deliberate bugs.
const (
	ForgetsStarts Bug = "forgets-starts" // counter: every incarnation generates the same sequence
	NoPlace       Bug = "no-place"       // snowflake: IDs omit the node's index
)

// Settings describes the fields of c as settings, from which flags are derived.
func (c *Config) Settings() setting.List {
	list := setting.List{
		{Name: "strategy", Field: &c.Strategy, Default: Counter, Choices: setting.Names(Counter, Snowflake)},
	}
	disk := journal.Settings(&c.Journal.Dir, &c.Journal.SyncLatency, "the time up to which snowflakes are reserved")
	return append(list, disk...)
}

// Check returns an error if the configuration is invalid.
func (c Config) Check() error {
	return c.Settings().Complete(func() error {
		if c.Strategy == Counter && c.Journal.Dir != "" {
			return setting.Errorf("{data} %s cannot be used with {strategy} counter: "+
				"it picks a new random number at each start, so it has nothing to persist", c.Journal.Dir)
		}
		return nil
	})
}

// Service returns the service for Maelstrom's unique-ids workload.
func Service(c Config) node.Service { return c.serve }

func (c Config) serve(n *node.Node) error {
	if err := c.Check(); err != nil {
		return err
	}

	nodestate.Announce(n, "unique-ids", func() setting.List {
		filled := c
		filled.Settings().Fill()
		return filled.Settings()
	})
	if c.Strategy == Snowflake {
		return serveSnowflakes(n, c)
	}

	to := actor.Spawn(n, "ids", func(ctx *actor.Context[counterMessage]) actor.Actor[counterMessage] {
		start := ctx.Rand().Uint64()
		if c.Bug == ForgetsStarts {
			start = 0
		}
		return &counter{prefix: fmt.Sprintf("%s-%016x-", n.ID(), start)}
	}, actor.Capacity(mailbox), actor.WhenFull(actor.Reject))
	node.Route[request](n, "generate", to)
	node.Route[handOver](n, handover.Type, to)
	return nil
}

const mailbox = 256

// counter is the actor that generates IDs under the counter strategy.
type counter struct {
	prefix string
	count  int64
}

// counterMessage is a message for the counter.
type counterMessage interface{ applyToCounter(*counter) }

func (g *counter) Receive(_ *actor.Context[counterMessage], m counterMessage) { m.applyToCounter(g) }

func (m handOver) applyToCounter(*counter) { m.Reply(handover.Status{}) }

func (r request) applyToCounter(g *counter) {
	g.count++
	r.Reply(reply{g.prefix + strconv.FormatInt(g.count, 10)})
}

// View describes the actor's state; see [actor.Viewer].
func (g *counter) View() string { return fmt.Sprintf("%d ids generated", g.count) }
