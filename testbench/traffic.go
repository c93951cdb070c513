package testbench

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/cluster/network"
	"eddy/internal/cluster/partitions"
	"eddy/trace"
	"eddy/workload"
)

// traffic counts the messages in each second of the run, and detects clusters that never stop sending.
type traffic struct {
	seconds []second // only those with a message or an operation, because a recovery may last for years
	sent    int64    // total number of messages between nodes

	// quietFrom and quietTo delimit the recovery period, in which there are no client requests. Each is 0 until
	// that time is reached.
	quietFrom time.Duration
	quietTo   time.Duration

	cutOff map[string][]time.Duration // by node, the times at which partitions lost its messages

	talked     bool // a node has sent a message to another node, rather than to a service
	noRecovery bool // the run ended without a recovery period
	suspended  bool // messages are not counted, because the cluster is idle for maintenance
}

// second counts the inter-node messages and the operations in one second of the run.
type second struct {
	number     int // whole seconds since the start of the run
	messages   int64
	operations int64
	types      map[string]int64 // number of sampled messages of each type
}

// One message in every trafficSampled is parsed to find its type. The number is prime because, if nodes reply to
// every message, an even number would sample only requests or only replies.
const trafficSampled = 61

// A cluster is considered never to stop sending if it has sent more than runawayPerOp messages per operation and
// one of the following holds:
//
//   - After runawayQuiet without client requests, it still sends more than runawayPerSecond messages per second per
//     node.
//   - The number of messages per operation in the last quarter of the run is at least runawayGrowth times the number in
//     the first quarter, at least runawayPerOp, and at least 10 per node.
//   - The workload has no recovery period, and the cluster averages more than half of runawayPerSecond per node over
//     the whole run. Such workloads, for example echo, need few messages between nodes.
const (
	runawayPerOp     = 100
	runawayPerSecond = 500
	runawayQuiet     = time.Second
	runawayGrowth    = 4
	runawayOpsMin    = 8 // minimum number of operations for a quarter to be considered
)

func (t *traffic) at(now time.Duration) *second {
	if number := int(now / time.Second); number >= t.length() {
		t.seconds = append(t.seconds, second{number: number})
	}
	return &t.seconds[len(t.seconds)-1]
}

// length returns the number of seconds up to the last message or operation.
func (t *traffic) length() int {
	if len(t.seconds) == 0 {
		return 0
	}
	return t.seconds[len(t.seconds)-1].number + 1
}

// between returns the seconds whose numbers are at least from, and less than to.
func (t *traffic) between(from, to int) []second {
	index := func(number int) int {
		i, _ := slices.BinarySearchFunc(t.seconds, number, func(s second, number int) int { return s.number - number })
		return i
	}
	return t.seconds[index(from):index(to)]
}

func (t *traffic) message(now time.Duration, body []byte) {
	s := t.at(now)
	s.messages++
	if t.sent%trafficSampled == 0 {
		if s.types == nil {
			s.types = make(map[string]int64)
		}
		s.types[workload.ParseReply(body).Type]++
	}
	t.sent++
}

// types returns the number of sampled messages of each type.
func (t *traffic) types() map[string]int64 {
	all := make(map[string]int64)
	for _, s := range t.seconds {
		for kind, n := range s.types {
			all[kind] += n
		}
	}
	return all
}

// finding returns a clause that describes the traffic if the cluster never stops sending, and "" otherwise.
func (t *traffic) finding(nodes int, started, stopped time.Duration) string {
	_, operations, kind := total(t.seconds)
	if operations == 0 || t.sent <= runawayPerOp*operations {
		return ""
	}

	if text := t.withoutEnd(nodes); text != "" {
		return text
	}
	if text := t.growing(nodes, started, stopped); text != "" || !t.noRecovery {
		return text
	}

	rate := t.sent / int64(t.length())
	if rate <= int64(nodes)*runawayPerSecond/2 {
		return ""
	}
	// Without a recovery the clients are never idle, so the run does not show whether the nodes would stop.
	return fmt.Sprintf("nodes send very many messages: %d per second, and %d per operation, mostly of type %s",
		rate, t.sent/operations, kind)
}

// withoutEnd returns a description of the traffic if the nodes keep sending in the absence of client requests.
func (t *traffic) withoutEnd(nodes int) string {
	from := int((t.quietFrom+runawayQuiet)/time.Second) + 1
	to := int(t.quietTo / time.Second)
	if t.quietFrom == 0 || from >= to || to > t.length() {
		return ""
	}

	sum, _, kind := total(t.between(from, to))
	rate := sum / int64(to-from)
	if rate <= int64(nodes)*runawayPerSecond {
		return ""
	}

	began := to
	for _, s := range slices.Backward(t.between(0, to)) {
		if s.number != began-1 || s.messages < rate/2 {
			break
		}
		began--
	}
	return fmt.Sprintf("nodes never stop sending: %d messages per second without a client request for %v, "+
		"mostly of type %s, and at least half that rate since second %d of the run", rate, runawayQuiet, kind, began)
}

// growing returns a description of the traffic if the number of messages per operation grows over time.
func (t *traffic) growing(nodes int, started, stopped time.Duration) string {
	first := int(started / time.Second)
	last := int(stopped / time.Second)
	quarter := (last - first) / 4
	if quarter < 1 || last > t.length() {
		return ""
	}

	perOp := func(seconds []second) (ratio float64, kind string) {
		messages, operations, kind := total(seconds)
		if operations < runawayOpsMin {
			return 0, kind
		}
		return float64(messages) / float64(operations), kind
	}

	before, _ := perOp(t.between(first, first+quarter))
	after, kind := perOp(t.between(last-quarter, last))
	if before == 0 || after < runawayGrowth*before || after < runawayPerOp || after < float64(10*nodes) {
		return ""
	}
	return fmt.Sprintf("messages per operation grow over time: %.0f in the first quarter of the run, "+
		"%.0f in the last, mostly of type %s", before, after, kind)
}

// total returns the numbers of messages and operations in the given seconds, and the most frequent message type.
func total(seconds []second) (messages, operations int64, kind string) {
	kinds := make(map[string]int64)
	for _, s := range seconds {
		messages += s.messages
		operations += s.operations
		for kind, n := range s.types {
			kinds[kind] += n
		}
	}

	var best string
	for kind, n := range kinds {
		winsTie := n == kinds[best] && kind < best
		if n > kinds[best] || winsTie {
			best = kind
		}
	}
	return messages, operations, fmt.Sprintf("%q", best)
}

// counted is a network observer that counts inter-node messages and forwards all events to another observer.
type counted struct {
	network.Observer
	traffic *traffic
	work    *workBound
}

func (c counted) Sent(at time.Duration, m *network.Message) {
	c.Observer.Sent(at, m)
	if !m.InvolvesClient() {
		c.traffic.talked = c.traffic.talked || partitions.CanCut(m)
		if !m.Packet && !c.traffic.suspended {
			c.traffic.message(at, m.Body)
		}
	}
	c.work.sent(at, m)
}

func (c counted) Received(at time.Duration, m *network.Message) {
	c.Observer.Received(at, m)
	c.work.detector.Received(m)
}

func (c counted) Lost(at time.Duration, m *network.Message, why string) {
	c.Observer.Lost(at, m, why)
	if why != trace.LostInPartition {
		return
	}

	if c.traffic.cutOff == nil {
		c.traffic.cutOff = make(map[string][]time.Duration)
	}
	for _, node := range [...]string{m.Src, m.Dest} {
		c.traffic.cutOff[node] = append(c.traffic.cutOff[node], at)
	}
}

// lostInPartition returns the value of [Run.LostInPartition], which is nil if no partition has lost a message.
func (t *traffic) lostInPartition() func(node string, from, until time.Duration) bool {
	cutOff := t.cutOff
	if cutOff == nil {
		return nil
	}
	return func(node string, from, until time.Duration) bool {
		i, _ := slices.BinarySearch(cutOff[node], from)
		return i < len(cutOff[node]) && cutOff[node][i] <= until
	}
}
