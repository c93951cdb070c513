//go:build check

package stability

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/gossip"
	"eddy/internal/base/setting"
	"eddy/internal/cluster/network"
	"eddy/internal/test/strategies"
	"eddy/internal/test/testscale"
	"eddy/kafka"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

var runs = flag.Uint64("runs", 0, "number of drawn runs; 0 for a sample")

// After the last fault and request, a cluster must fall silent within settleTime plus settleLatencies times the mean
// latency. It is then observed for the duration silence.
const (
	settleTime      = 30 * time.Second
	settleLatencies = 40
	silence         = 30 * time.Second
)

func TestDrawnRunsAreValidCheapAndFallSilent(t *testing.T) {
	count := *runs
	if count == 0 {
		count = testscale.Size(10, 10, 25, 1000)
	}
	for i := range count {
		seed := testscale.Offset() + 1 + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) { check(t, draw(seed).allowingFalseAbsences()) })
	}
}

// A random choice may miss a strategy, so each row that claims to survive network faults also gets runs of its own.
func TestClaims(t *testing.T) {
	for _, row := range strategies.Surviving(setting.NetworkFaults) {
		if row.IsRaft() { // See TestRaftAtTheLimitsIsValid.
			continue
		}
		s := strategyOf(row)
		t.Run(row.Workload+"/"+row.Name, func(t *testing.T) {
			for i := range cmp.Or(*runs, testscale.Size(2, 4, 4, 30)) {
				seed := testscale.Offset() + 1 + i
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					check(t, drawFor(s, rand.New(rand.NewPCG(seed, 0)), seed, row.Durable).allowingFalseAbsences())
				})
			}
		})
	}
}

// In this run, a node receives nothing for minutes, and then replies to all requests that have piled up.
func TestPushPullBacksOffFromASilentPeer(t *testing.T) {
	row := strategies.Row{Name: "push-pull", Config: gossip.Config{Dissemination: gossip.PushPull}}
	check(t, drawFor(strategyOf(row), rand.New(rand.NewPCG(280, 0)), 280, true))
}

// In this run, a hub is paused for minutes, and then reads more than a thousand probes.
func TestResumedHubDoesNotReplyToEveryProbe(t *testing.T) { check(t, draw(873)) }

// In this run, the mailbox of a link drops the command for every pong that would bring a leaf back to the hub.
func TestLeafReturnsAlthoughAMailboxDropsItsPongs(t *testing.T) { check(t, draw(700)) }

// In these runs, long latencies make the pings and probes of many seconds arrive together.
func TestBacklogOfPingsCausesOnlyPongs(t *testing.T) {
	for _, seed := range []uint64{840061, 840100, 840501, 840126, 840293, 840964}[:testscale.Size(1, 1, 3, 6)] {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { check(t, draw(seed)) })
	}
}

// In this run, the mailbox of a link drops the command for every pong that has the hub's versions.
func TestLinkSynchronizesAlthoughAMailboxDropsItsPongs(t *testing.T) { check(t, draw(840335)) }

// In these runs, nodes are paused for minutes, and then reply to every retransmission and query that has piled up.
func TestBacklogOfAPausedNodeCausesOnlyReplies(t *testing.T) {
	for _, seed := range []uint64{2410827, 2410173}[:testscale.Size(1, 1, 1, 2)] {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { check(t, draw(seed)) })
	}
}

// In this run, the first message to a node of flood takes 44 s. It holds up 5,500 others, which are mostly
// retransmissions, and the node acknowledges them all in one second.
func TestBacklogBehindASlowMessageCausesOnlyAcknowledgements(t *testing.T) {
	row := strategies.Row{Name: "flood", Config: gossip.Config{Dissemination: gossip.Flood}}
	check(t, drawFor(strategyOf(row), rand.New(rand.NewPCG(2900004, 0)), 2900004, true))
}

// In this run, half of a mesh of counters is paused for minutes before its first contact, and then reads all hellos.
func TestResumedCounterDoesNotReplyToEveryHello(t *testing.T) { check(t, draw(5230932)) }

// In this run, loss leaves dozens of gaps in the values on a link whose round trip takes more than two seconds.
func TestLinkWithManyGapsFallsSilent(t *testing.T) { check(t, draw(2790892)) }

// withTinyMailboxes returns a run without latency. A reply then reaches a link at the same instant as its next command,
// so one of them is always dropped.
func withTinyMailboxes(strategy strategy, seed uint64, overflow string, kills bool) scenario {
	s := scenario{strategy: strategy}
	service, load := s.start(rand.New(rand.NewPCG(seed, 0)), kills)
	o := testbench.Defaults(workload.Workloads{load})
	o.Seed, o.NodeCount, o.Rate, o.TimeLimit, o.Stalls = seed, min(s.maxNodes, 25), 3, 5*time.Second, "off"
	o.Nemesis, o.NemesisInterval, o.Recovery = []string{"pause"}, time.Second, settleTime+silence
	if kills {
		o.Nemesis = append(o.Nemesis, "kill")
	}
	o.Overrides, o.NoActorChecks = []string{"**:mailbox=1,overflow=" + overflow}, true
	s.service, s.options = service, o
	return s
}

func TestIdleClusterFallsSilentWithTinyMailboxes(t *testing.T) {
	run := func(s strategy, name string, kills bool) {
		for _, overflow := range []string{"drop-oldest", "drop-newest", "reject"} {
			for i := range cmp.Or(*runs, testscale.Size(1, 1, 1, 5)) {
				seed := testscale.Offset() + 1 + i
				t.Run(fmt.Sprint(name, "/", overflow, "/", seed), func(t *testing.T) { check(t, withTinyMailboxes(s, seed, overflow, kills)) })
			}
		}
	}
	for _, s := range slices.Concat(routed, testscale.Cases(fixed, 3)) {
		run(s, s.name, true)
	}
	for _, row := range testscale.Cases(strategies.Surviving(setting.NetworkFaults), 0) {
		isListed := slices.ContainsFunc(slices.Concat(routed, fixed), func(s strategy) bool { return s.name == row.Name })
		if !row.IsRaft() && !isListed {
			run(strategyOf(row), row.Workload+" "+row.Name, row.Durable)
		}
	}
}

// In this run, the links of twenty counters miss the command for every pong of their hub.
func TestCounterKeepsItsHubAlthoughAMailboxDropsItsPongs(t *testing.T) {
	crdt := routed[slices.IndexFunc(routed, func(s strategy) bool { return s.name == "crdt" })]
	check(t, withTinyMailboxes(crdt, 1730001, "drop-oldest", true))
}

// In this run, sixteen owners start together, and each pair of them compares its histories.
func TestStartOfAllOwnersCostsOneHandshakePerPair(t *testing.T) { check(t, draw(1730832)) }

// In this run, five of eight leaderless nodes restart together. Their handshakes are half of that second's messages.
func TestRestartOfMostLeaderlessNodesCostsOneHandshakePerPair(t *testing.T) {
	acks := fixed[slices.IndexFunc(fixed, func(s strategy) bool { return s.name == "leaderless, acks" })]
	check(t, withTinyMailboxes(acks, 9100005, "reject", true))
}

// In this run, kafka's round trips are so long that its nodes keep taking each other to be absent.
func TestSlowPeersCauseNoEndlessTransfers(t *testing.T) { check(t, draw(30)) }

// drawLeaderless returns the run that TestClaims draws for leaderless kafka.
func drawLeaderless(seed uint64) scenario {
	row := strategies.Row{Name: "leaderless", Config: kafka.Config{}}
	return drawFor(strategyOf(row), rand.New(rand.NewPCG(seed, 0)), seed, true)
}

// In this run, each transfer makes a kafka node take a further peer to be absent.
func TestFalseAbsencesDoNotCascade(t *testing.T) { check(t, drawLeaderless(2)) }

// In these runs, false absences keep thirteen kafka nodes busy for longer than the usual recovery.
func TestFalseAbsencesEndWithinTheirLimit(t *testing.T) {
	for _, seed := range []uint64{3170016, 4190013} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { check(t, drawLeaderless(seed).allowingFalseAbsences()) })
	}
}

// In this run, the batches of sixteen busy kafka nodes keep overtaking each other.
func TestOvertakenBatchesAtMostDoubleTheMessages(t *testing.T) { check(t, draw(4190122)) }

// The drawn faults end before the recovery. This loss does not, so suspicions keep being false.
func TestIdleClusterFallsSilentDespiteSteadyLoss(t *testing.T) {
	for _, strategy := range routed {
		for seed := range testscale.Size(1, 1, 1, 3) {
			s := scenario{strategy: strategy}
			service, load := s.start(rand.New(rand.NewPCG(seed, 0)), false)
			o := testbench.Defaults(workload.Workloads{load})
			o.Seed, o.NodeCount, o.Rate, o.TimeLimit, o.Stalls = seed, 25, 30, 5*time.Second, "off"
			o.LatencyMs, o.Loss, o.Recovery = 100, 0.3, 2*time.Minute
			s.service, s.options = service, o
			check(t, s)
		}
	}
}

func check(t *testing.T, s scenario) {
	o := s.options
	if err := o.Validate(); err != nil {
		t.Fatalf("%v: %v", s, err)
	}
	sim.CollectLess(&o)
	seen := &traffic{
		recovery: o.Recovery, perSecond: make(map[time.Duration]int), lastBody: make(map[[2]string][]byte),
		backlog: make(map[[2]string]int), heldUp: make(map[messageID][]time.Duration),
	}
	isRouted := slices.ContainsFunc(routed, func(r strategy) bool { return r.name == s.name })
	if isRouted {
		seen.pings = make(map[[2]string]int)
	}
	simulation := sim.Simulation{Options: o, Actors: sim.Actors{Service: s.service}}
	config := simulation.Config(nil)
	config.Recorder = seen
	out := sim.Run(o, config)
	t.Logf("%v: %d messages, at most %d per second", s, seen.total, seen.peak)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	// A run is vacuous if its faults let no operation of some kind succeed.
	if out.Results.Valid != checker.Valid && !sim.Vacuous(&out) || len(out.Run.Problems) > 0 || out.Run.Storm.Text != "" {
		t.Errorf("the run is not valid: %.300s", fmt.Sprintf("%+v %s %+v", out.Run.Problems, out.Run.Storm.Text, out.Results.Workload))
	}
	if !seen.recovered { // kafka has no final reads if no send has succeeded
		seen.silentFor = seen.lastRequestAt + o.Recovery - seen.lastServerAt
	}
	if seen.silentFor < silence {
		t.Errorf("after a recovery of %v, the cluster has been silent for %v, want %v", o.Recovery, seen.silentFor, silence)
	}
	if bound := s.maxPerSecond(); seen.peak > bound {
		t.Errorf("%d messages in one second, want at most %d", seen.peak, bound)
	}
	if isRouted {
		checkParents(t, s, seen)
	}
}

// checkParents checks that each node's last message to its usual parent names that node as its parent.
func checkParents(t *testing.T, s scenario, seen *traffic) {
	width := s.options.NodeCount
	if c, ok := s.config.(gossip.Config); ok && c.Topology != "" {
		width = 8
	}
	for i, id := range s.options.Nodes() {
		home := i - i%width
		if home == i {
			home = 0
		}
		last := seen.lastBody[[2]string{id, fmt.Sprint("n", home)}]
		if last == nil {
			continue
		}
		var body struct{ Hub, Parent int } // gossip sets the first, and the counter the second
		if err := json.Unmarshal(last, &body); err != nil {
			t.Fatal(err)
		}
		if parent := max(body.Hub, body.Parent); parent != home {
			t.Errorf("the parent of %s is n%d, want n%d", id, parent, home)
		}
	}
}

// traffic is a recorder that counts the messages between servers, up to the final reads.
type traffic struct {
	testbench.Discard
	recovery time.Duration

	total, peak int
	perSecond   map[time.Duration]int
	lastBody    map[[2]string][]byte // by sender and receiver
	pings       map[[2]string]int    // pings and probes without a pong, likewise; nil unless the strategy has a router
	backlog     map[[2]string]int    // messages with an ID that reached a paused node and have no reply, likewise
	paused      map[string]string    // by node, its state in the latest pause or resume

	heldUp map[messageID][]time.Duration // due times of the unacknowledged copies that waited behind other messages

	lastServerAt, lastRequestAt time.Duration
	recovered                   bool          // the final reads have begun
	silentFor                   time.Duration // time between the last message and the final reads
}

func (r *traffic) Sent(at time.Duration, m *network.Message) {
	switch {
	case r.recovered:
	case !m.InvolvesClient():
		second := r.countsAt(at, m).Truncate(time.Second)
		r.total++
		if !r.isOwedPong(m) && !r.isOwedByPausedNode(m) {
			r.perSecond[second]++
		}
		r.peak = max(r.peak, r.perSecond[second])
		r.lastServerAt, r.lastBody[[2]string{m.Src, m.Dest}] = at, m.Body
	case m.Src[0] != 'c':
	case at-r.lastRequestAt >= r.recovery:
		r.recovered, r.silentFor = true, at-r.lastServerAt
	default:
		r.lastRequestAt = at
	}
}

// isOwedPong reports whether a message is only the first reply to a ping or a probe.
//
// A router limits how often it pings and probes, but the network decides when those messages arrive. After a long
// latency or a pause, the ones from many seconds arrive together, so no protocol that replies promptly can bound its
// pongs per second. Their bound is one for each ping or probe, and any further pong counts as an ordinary message.
func (r *traffic) isOwedPong(m *network.Message) bool {
	has := func(field string) bool { return hasField(m, field) }
	switch back := [2]string{m.Dest, m.Src}; {
	case r.pings == nil:
	case has("ask") || has("ping") || has("probe"): // the first is gossip's field, and the others are the counter's
		r.pings[[2]string{m.Src, m.Dest}]++
	case (has("answer") || has("pong")) && !has("values") && r.pings[back] > 0:
		r.pings[back]--
		return true
	}
	return false
}

func hasField(m *network.Message, name string) bool {
	return bytes.Contains(m.Body, []byte(`"`+name+`":`))
}

func (r *traffic) Op(op history.Op) {
	if op.Process == history.Nemesis && (op.F == "pause" || op.F == "resume") {
		_ = json.Unmarshal(op.Value, &r.paused) // Only the fault's completion has the states.
	}
}

// messageID identifies a message and its copies.
type messageID struct {
	src, dest string
	id        int64
}

// countsAt returns the time at which a message that is sent at the given time counts against the bound.
//
// A node receives one message at a time, so one with a long latency holds up all later ones, as a pause does. Meanwhile
// the peers of a node with --ack each retransmit every unacknowledged message once in --retry-max, and the node then
// acknowledges all those copies together. Their number is the rate of retransmissions times the wait, and exponential
// latencies have no maximum, so no bound per second can hold for them. The protocol decides only how many messages
// become due in a second, so an acknowledgement counts in the second in which its message was due.
func (r *traffic) countsAt(at time.Duration, m *network.Message) time.Duration {
	if len(r.heldUp) == 0 || !hasField(m, "acked") {
		return at
	}

	var body struct{ Acked int64 }
	_ = json.Unmarshal(m.Body, &body) // A field of another type matches no ID.
	acknowledged := messageID{m.Dest, m.Src, body.Acked}
	due := r.heldUp[acknowledged]
	if len(due) == 0 {
		return at
	}
	r.heldUp[acknowledged] = due[1:]
	return due[0]
}

func (r *traffic) Received(at time.Duration, m *network.Message) {
	if at-m.Due >= time.Second && hasField(m, "id") {
		var body struct{ ID int64 }
		if json.Unmarshal(m.Body, &body) == nil && body.ID != 0 {
			held := messageID{m.Src, m.Dest, body.ID}
			r.heldUp[held] = append(r.heldUp[held], m.Due)
		}
	}
	if r.paused[m.Dest] == "paused" && hasField(m, "id") && !hasField(m, "sketch") {
		r.backlog[[2]string{m.Src, m.Dest}]++
	}
}

// isOwedByPausedNode reports whether a message is only the first reply to one that has waited for the end of a pause.
//
// Gossip acknowledges every copy of a message with --ack each, and replies to every copy of a query with a sketch. Its
// peers limit how often they retransmit, but a node that resumes reads all those copies together. So these replies have
// the same bound as pongs: one for each message.
func (r *traffic) isOwedByPausedNode(m *network.Message) bool {
	back := [2]string{m.Dest, m.Src}
	if r.backlog[back] == 0 || !hasField(m, "acked") && !hasField(m, "sketch") {
		return false
	}
	r.backlog[back]--
	return true
}
