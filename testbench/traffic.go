package testbench

import (
	"fmt"
	"slices"
	"time"

	"eddy/testbench/cluster/network"
	"eddy/workload"
)

// traffic counts messages per second of the run, and finds clusters that never stop sending.
type traffic struct {
	seconds []second // only those with a message or an operation, because a recovery may last for years
	sent    int64    // in total

	quietFrom time.Duration // start and end of the recovery, without client requests; 0: not yet
	quietTo   time.Duration

	noRecovery bool // the run ended with the last client requests
}

// second counts the messages between nodes and the operations in one second of the run.
type second struct {
	number     int // from 0 on
	messages   int64
	operations int64
	types      map[string]int64 // of sampled messages
}

// One in trafficSampled messages is parsed for its type. It is a prime: where nodes answer every message, an even number
// would always meet requests, or always replies.
const trafficSampled = 61

// A cluster never stops sending if it sent more than runawayPerOp messages per operation, and either each node still
// sends more than runawayPerSecond messages per second runawayQuiet after the last client request, or the messages per
// operation in the last quarter of the run are runawayGrowth times those of the first, and more than runawayPerOp and
// 10 per node. Workloads without a recovery, such as echo, need few messages between nodes: there, half of
// runawayPerSecond over the whole run is enough.
const (
	runawayPerOp     = 100
	runawayPerSecond = 500
	runawayQuiet     = time.Second
	runawayGrowth    = 4
	runawayOpsMin    = 8 // operations in a quarter that counts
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

// types counts the types of the sampled messages.
func (t *traffic) types() map[string]int64 {
	all := make(map[string]int64)
	for _, s := range t.seconds {
		for kind, n := range s.types {
			all[kind] += n
		}
	}
	return all
}

// finding describes a cluster that never stops sending, in a clause. It is empty for others.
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
	return fmt.Sprintf("nodes never stop sending: %d messages per second, and %d per operation, most of type %s", rate, t.sent/operations, kind)
}

// withoutEnd describes nodes that send although there are no client requests.
func (t *traffic) withoutEnd(nodes int) string {
	from, to := int((t.quietFrom+runawayQuiet)/time.Second)+1, int(t.quietTo/time.Second)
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
	return fmt.Sprintf("nodes never stop sending: %d messages per second without a client request for %v, most of type %s, and at least half that rate since second %d of the run",
		rate, runawayQuiet, kind, began)
}

// growing describes messages per operation that grow over time.
func (t *traffic) growing(nodes int, started, stopped time.Duration) string {
	first, last := int(started/time.Second), int(stopped/time.Second)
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
	return fmt.Sprintf("messages per operation grow over time: %.0f in the first quarter of the run, %.0f in the last, most of type %s",
		before, after, kind)
}

// total returns the sums of some seconds, and the most frequent type of message.
func total(seconds []second) (messages, operations int64, kind string) {
	kinds, best := make(map[string]int64), ""
	for _, s := range seconds {
		messages, operations = messages+s.messages, operations+s.operations
		for kind, n := range s.types {
			kinds[kind] += n
		}
	}
	for kind, n := range kinds {
		if n > kinds[best] || n == kinds[best] && kind < best {
			best = kind
		}
	}
	return messages, operations, fmt.Sprintf("%q", best)
}

// counted counts messages on their way to another observer.
type counted struct {
	network.Observer
	traffic *traffic
	work    *workBound
}

func (c counted) Sent(at time.Duration, m *network.Message) {
	c.Observer.Sent(at, m)
	if m.InvolvesClient() {
		return
	}
	if !m.Packet {
		c.traffic.message(at, m.Body)
	}
	c.work.sent(at, m)
}
