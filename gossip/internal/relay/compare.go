package relay

import (
	"math"
	"time"

	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/rtt"
	"eddy/internal/servicekit/sketch"
)

// comparison finds out which values of the log the peer is missing, when acknowledgements cannot tell: either node may
// have restarted with any part of its data. It relies only on the contents of the two sets.
//
// It requests a sketch of the peer's set, and a larger one if the sets differ too much to decode it. If that would not
// fit into a message, it compares each half of the keys separately. One query is outstanding at a time.
//
// Both nodes sketch only as many values as the shorter log has. Nodes learn values in a similar order, so those parts
// differ little, however much one node has missed. The rest of the longer log counts as missing. If a restarted peer
// has learned many values since its start, the parts are cut further, to the values that it had on its disk.
//
// If the peer has lost much, each of its neighbours would send it the same values. So a first pass finds only the
// values that the link carries anyway, and a second pass finds the others that are still missing after settleTime.
type comparison struct {
	env    Env
	config *Config `eddy:"-"`
	sender sender  `eddy:"-"` // measures the round trips

	upTo    int     // the comparison covers the log before this position
	queries []Query // the remaining queries of this pass; the last one is current
	lastID  int64   // ID of the current query
	sends   int     // number of times that the current query has been sent

	peerRestarted bool // the comparison was caused by a restart of the peer
	auditing      bool // it was started by audit
	postponed     bool // the first pass has left values for a second one
	secondPass    bool

	missing []int32 `eddy:"-"` // positions of missing values that the link has not queued yet
}

const (
	wholeLog     = math.MaxInt
	initialCells = 16
	maxCells     = 4096
	// growth is the factor by which a sketch grows if it cannot be decoded.
	growth = 4
	// queryRetry is the first timeout of a query. It doubles with every second attempt, up to RetryMax.
	queryRetry = 400 * time.Millisecond
	// slowBytesPerSecond is the bandwidth down to which a reply arrives before its query times out.
	slowBytesPerSecond = 16 << 10
	// settleTime is the pause between the two passes.
	settleTime = 750 * time.Millisecond
	// postponeBytes is the size of values above which a second pass is cheaper than sending them.
	postponeBytes = 2 * initialCells * sketch.CellBytes
)

// The timers of a comparison.
type (
	timerRetryQuery struct{}
	timerSecondPass struct{}
)

// start begins to compare the log before a position. It replaces a comparison that is in progress.
func (c *comparison) start(upTo int, peerRestarted bool) {
	if upTo == 0 {
		return
	}

	c.upTo = upTo
	c.peerRestarted = peerRestarted
	c.auditing = false
	c.missing = nil
	c.env.StopTimer(timerSecondPass{})
	c.startPass(false, upTo)
}

// audit is like start, for a peer that is probably missing nothing. Whole logs then differ less than their beginnings.
func (c *comparison) audit(upTo int) {
	c.upTo = upTo
	c.peerRestarted = false
	c.auditing = true
	c.startPass(false, wholeLog)
}

// startPass starts a pass that sketches at most count values.
func (c *comparison) startPass(second bool, count int) {
	c.queries = []Query{{Count: count, Cells: initialCells}}
	c.postponed = false
	c.secondPass = second
	c.endQuery()
}

// endQuery stops waiting for the reply to the query that was sent last.
func (c *comparison) endQuery() {
	c.lastID++
	c.sends = 0
	c.env.StopTimer(timerRetryQuery{})
}

func (c *comparison) querying() bool { return len(c.queries) > 0 }
func (c *comparison) finished() bool { return !c.querying() && !c.postponed && len(c.missing) == 0 }

// sendQuery sends the current query.
func (c *comparison) sendQuery(logLen int) {
	q := c.queries[len(c.queries)-1]
	q.ID = c.lastID
	q.Count = min(q.Count, logLen)
	c.env.Send(QueryType, q)
	c.retryLater()
}

func (c *comparison) retryLater() {
	// The peer replies to every copy of a query, so a large sketch gets time to cross a slow link.
	sketchBytes := c.queries[len(c.queries)-1].Cells * sketch.CellBytes
	transmission := time.Duration(sketchBytes/slowBytesPerSecond) * time.Second
	timeout := max(rtt.Backoff(queryRetry, c.sends/2, c.config.RetryMax), c.sender.roundTrip())

	c.env.SetTimer(timerRetryQuery{}, timeout+transmission)
	c.sends++
}

// receive handles the reply to a query. carries reports whether the link ordinarily sends values of an origin.
func (c *comparison) receive(m ReceivedSummary, carries func(set.Origin) bool) {
	count := m.Summary.Count
	table, err := sketch.Parse(m.Summary.Sketch)
	isValid := err == nil && 0 <= count && count <= len(m.Keys)
	isAwaited := c.sends != 0 && m.Summary.ID == c.lastID
	if !isValid || !isAwaited {
		return
	}

	q := c.queries[len(c.queries)-1]
	c.queries = c.queries[:len(c.queries)-1]
	c.endQuery()

	sketchedBytes := 0
	for i, key := range m.Keys[:count] {
		if q.covers(key) {
			table.Toggle(key)
			sketchedBytes += len(m.Log.At(i)) + len(",")
		}
	}
	differs, decoded := table.Decode()
	if !decoded && sketchedBytes > q.Cells*sketch.CellBytes && q.Bits < keyBits {
		c.refine(q, m.Summary)
		return
	}

	// If the sketch was not decoded, it is cheaper to send all its values than to request a larger one.
	var missing []int32
	for i, key := range m.Keys[:c.upTo] {
		sketched := i < count
		peerHas := decoded && sketched != differs[key]
		if q.covers(key) && !peerHas {
			missing = append(missing, int32(i))
		}
	}

	c.collect(m.Log, missing, carries)
	if c.postponed && !c.querying() {
		c.env.SetTimer(timerSecondPass{}, settleTime)
	}
}

// refine replaces a query whose sketch was too small.
func (c *comparison) refine(q Query, s Summary) {
	if c.peerRestarted && !c.secondPass && s.Restored < s.Count {
		q.Count = s.Restored
		c.queries = append(c.queries, q)
		return
	}

	if growth*q.Cells <= min(maxCells, c.config.MessageBytes/sketch.CellBytes) {
		q.Cells *= growth
		c.queries = append(c.queries, q)
		return
	}

	for half := range int64(2) {
		part := Query{Count: q.Count, Bits: q.Bits + 1, Prefix: q.Prefix<<1 | half, Cells: q.Cells}
		c.queries = append(c.queries, part)
	}
}

// collect adds those of the missing values to c.missing that the current pass sends.
func (c *comparison) collect(log set.Log, missing []int32, carries func(set.Origin) bool) {
	var others []int32
	otherBytes := 0
	for _, i := range missing {
		switch {
		case !carries(log.Origin(int(i))):
			others = append(others, i)
			otherBytes += len(log.At(int(i))) + len(",")
		case c.auditing && c.sender.awaitsReply(): // The sender still holds the value; see [Link].
		case !c.secondPass:
			c.missing = append(c.missing, i)
		}
	}

	if !c.secondPass && otherBytes > postponeBytes {
		c.postponed = true
		return
	}
	c.missing = append(c.missing, others...)
}

// Keys holds the sketch key of each value in a log. It is append-only, like the log.
type Keys []uint64

// Extend returns k with the keys of the values that have been added to the log since the last call.
func (k Keys) Extend(log set.Log) Keys {
	for i := len(k); i < log.Len(); i++ {
		canonical, _ := wire.Canonical(log.At(i)) // cannot fail: a log holds only valid JSON
		k = append(k, sketch.Key(canonical))
	}
	return k
}

// Summarize returns the reply to a peer's query. restored is len(k) unless the node has just started.
func (k Keys) Summarize(q Query, restored int) Summary {
	count := min(max(q.Count, 0), len(k))
	table := sketch.New(min(q.Cells, maxCells))
	for _, key := range k[:count] {
		if q.covers(key) {
			table.Toggle(key)
		}
	}
	return Summary{ID: q.ID, Count: count, Restored: restored, Sketch: table.String()}
}
