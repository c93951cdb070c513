package uniqueids

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/handover"
	"eddy/internal/servicekit/durable"
)

const (
	nodeBits        = 10
	incarnationBits = 4
	countBits       = 8
	nodesMax        = 1 << nodeBits
	countMax        = 1 << countBits
)

var epoch = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()

// snowflake generates IDs. It holds the millisecond and the sequence number of the last one.
type snowflake struct {
	place       int64 // index of this node
	incarnation int64
	millis      int64
	count       int64
}

// next returns the next ID, given the current time in milliseconds since the epoch.
func (g *snowflake) next(now int64) int64 {
	switch {
	case now > g.millis:
		g.millis = now
		g.count = 0
	case g.count+1 < countMax:
		g.count++
	default:
		g.millis++
		g.count = 0
	}

	id := g.millis<<nodeBits | g.place
	id = id<<incarnationBits | g.incarnation
	return id<<countBits | g.count
}

const (
	// reserve is how far a reservation runs ahead of the IDs, in milliseconds. A restart skips at most this much time.
	reserve = 500
	// leadMax is the longest time that a reply waits for the clock, in milliseconds. It covers the reservations of
	// earlier releases. If an ID is further ahead, the clock has been set back, and waiting would be an outage.
	leadMax = 2000
)

// reservation is a journal record. No ID may carry a time at or after Until before a later record is durable.
type reservation struct {
	Until int64 `json:"until"` // milliseconds since 2025
}

func (r reservation) record() []byte {
	text, err := json.Marshal(r)
	if err != nil {
		panic("uniqueids: " + err.Error()) // cannot happen: the record holds only a number
	}
	return text
}

type generator struct {
	snowflake
	journal  *journal.Journal[message]
	writer   *durable.Writer[message]
	until    int64 // the durable reservation; the times in issued IDs stay below it
	reserved int64 // the last reservation, which may not be durable yet
	waiting  []pending
	sleeping bool // timerClock is set
}

// message is a message for the generator. Its handle method runs on the actor's goroutine.
type message interface {
	handle(*generator, *actor.Context[message])
}

// pending is a generated ID whose reply waits until its time has come and is reserved.
type pending struct {
	request
	id, millis int64
}

// serveSnowflakes starts the generator, and routes messages to it.
func serveSnowflakes(n *node.Node, config Config) error {
	index := slices.Index(n.IDs(), n.ID())
	if index >= nodesMax {
		return setting.Errorf("{strategy} snowflake: %s is node %d, but an ID supports only %d nodes",
			n.ID(), index+1, nodesMax)
	}
	if config.Bug == NoPlace {
		index = 0
	}

	j, until, err := loadReservation(n, config.Journal)
	if err != nil {
		return err
	}

	to := actor.Spawn(n, "ids", func(c *actor.Context[message]) actor.Actor[message] {
		return newGenerator(c, index, j, until)
	}, actor.Capacity(mailbox), actor.WhenFull(actor.Reject))
	node.Route[request](n, "generate", to)
	node.Route[handOver](n, handover.Type, to)
	return nil
}

// loadReservation opens the node's journal, and returns it with the latest reservation that it contains. The journal
// is nil if the node has no disk.
func loadReservation(n *node.Node, options journal.Options) (j *journal.Journal[message], until int64, err error) {
	options.Holds = "unique-ids --strategy snowflake"
	options.Format = 1

	j, err = journal.Load[message](n, options, func(_ journal.Position, text []byte) error {
		var r reservation
		if err := json.Unmarshal(text, &r); err != nil || r.Until <= 0 {
			return fmt.Errorf("%.80s is not a valid time reservation", text)
		}
		until = max(until, r.Until)
		return nil
	})
	return j, until, err
}

// newGenerator returns a generator for the node with the given index, which continues after the reservation until.
func newGenerator(c *actor.Context[message], index int, j *journal.Journal[message], until int64) *generator {
	// The previous incarnation may have used the current millisecond.
	first := max(until, c.Now().UnixMilli()-epoch+1)
	g := &generator{
		snowflake: snowflake{place: int64(index), incarnation: c.Rand().Int64N(1 << incarnationBits), millis: first},
		journal:   j,
		writer:    durable.NewWriter(j, nil),
		until:     until,
		reserved:  until,
	}

	if j == nil {
		g.until = math.MaxInt64
	}
	j.SnapshotBy(func() [][]byte { return [][]byte{reservation{g.until}.record()} })
	return g
}

func (g *generator) Receive(c *actor.Context[message], m message) { m.handle(g, c) }

func (m request) handle(g *generator, c *actor.Context[message]) {
	id := g.next(c.Now().UnixMilli() - epoch)
	g.waiting = append(g.waiting, pending{m, id, g.millis})
	g.serve(c)
}

// timerClock fires when the time of the first waiting ID has come.
type timerClock struct{}

func (timerClock) View() string { return "the time of the first waiting ID has come" }

func (timerClock) handle(g *generator, c *actor.Context[message]) {
	g.sleeping = false
	g.serve(c)
}

// serve replies with the IDs whose time has come and is reserved, and starts the next reservation before the current
// one runs out. An ID from the future could be generated again by a node that has lost its latest reservation.
func (g *generator) serve(c *actor.Context[message]) {
	if g.sleeping {
		return
	}

	for len(g.waiting) > 0 {
		lead := time.UnixMilli(epoch + g.waiting[0].millis).Sub(c.Now())
		if lead > 0 && lead <= leadMax*time.Millisecond {
			g.sleeping = true
			c.After(lead, timerClock{})
			return
		}

		if g.waiting[0].millis >= g.until {
			break
		}
		g.waiting[0].Reply(reply{g.waiting[0].id})
		g.waiting = g.waiting[1:]
	}

	g.renewReservation(c)
}

// renewReservation saves the next reservation once half of the current one is used, unless one is being saved. If the
// write fails, so do all waiting requests.
func (g *generator) renewReservation(c *actor.Context[message]) {
	if g.journal == nil || g.reserved > g.until || g.millis+reserve/2 < g.until {
		return
	}

	g.reserved = g.millis + reserve
	g.writer.Append(c, reservation{g.reserved}.record(), func(_ journal.Position, err error) {
		if err == nil {
			g.until = g.reserved
			g.serve(c)
			return
		}

		g.reserved = g.until
		waiting := g.waiting
		g.waiting = nil
		for _, p := range waiting {
			p.Fail(err)
		}
	})
}
