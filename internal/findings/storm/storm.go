// Package storm stops simulated runs that would take too long to finish. It counts work rather than CPU time, so a seed
// always stops at the same message.
//
// Work is measured in five ways: the number of messages between nodes and services, their size in bytes, the number of
// simulator steps, the number of spins, which are loops that the simulator had to interrupt, and the number of
// statements that native Go programs execute. For each measure, a phase of a run has a fixed reserve, plus an allowance
// for every operation and every second of virtual time. The allowances for messages grow with the number of links, so
// that flooding a full mesh stays within them.
//
// While a run is exceeding its allowance, the [Detector] also examines the messages. If they are merely repetitions,
// and their rate would use up the reserve before the end of the run, it stops the run immediately. Requests to
// stores that are repeated at most once per operation are exempt. Fewer repetitions suffice if the nodes log a lot
// meanwhile. Outside faults, every retry of a request that is always rejected counts as a repetition. The detector
// also stops a run whose messages or statements keep growing so fast that they would use up their reserve.
//
// A run whose history is already invalid is stopped once it is expensive, or sooner with [Config.StopEarly]. The
// clients' messages count towards that cost, but not towards any reserve.
//
// The detector sees only part of the messages in detail, so the counts in its descriptions are lower bounds.
//
// Eddy samples one statement in a million, and names the busiest line. In the standard library, only slices.Contains,
// slices.Index and slices.Sort count: one statement for eight elements searched, or for two elements sorted.
package storm

import (
	"fmt"
	"time"

	"eddy/internal/cluster/network"
	"eddy/workload/report"
)

// These constants index the measures of work.
const (
	messages   = iota
	extraBytes // bytes in excess of plainBytes per message
	steps
	spins
	statements
)

type work [statements + 1]float64

// These constants define the reserve of a phase and the allowances.
const (
	reserveMessages = 600_000
	reserveBytes    = 256 << 20
	reserveSteps    = 2_000_000
	reserveSpins    = 100

	// The reserve of statements takes minutes of CPU time. It is that large because some correct programs are slow, for
	// example those that search a list for every value in a message.
	reserveStatements      = 1e10
	statementsPerSecond    = 1e8
	statementsPerOperation = 1e5

	// spinsPerNode adds enough spins to the reserve for the engine to recognise a loop that never waits on every node.
	spinsPerNode   = 50
	spinsPerSecond = 1

	plainBytes      = 256 // bytes per message that do not count towards extraBytes
	stateBytesPerOp = 32  // bytes that an operation may add to a message that holds a node's whole state
	stepsPerMessage = 4

	// watchFrom is the fraction of a reserve by which a run must exceed its allowance before its messages are examined.
	watchFrom = 0.005

	// spinsAfterExit replaces the reserve of spins once a node has exited. Each spin takes up to 300 ms of CPU
	// time, and the run already has its verdict.
	spinsAfterExit = 20
)

// Config describes a run.
type Config struct {
	Nodes int
	// Speed is the number of messages or steps that the engine handles in the time that a separate program needs for
	// one. If it is 0, the detector stops only runs in which virtual time does not advance.
	Speed float64
	// Factor multiplies all bounds.
	Factor float64
	// NoLatency is set if messages have no latency, apart from jitter.
	NoLatency bool
	// Calm reports whether no fault has been active since the given time. It may be nil.
	Calm func(since time.Duration) bool
	// Remaining returns the virtual time that the run is still expected to take.
	Remaining func() time.Duration
	// Loading returns for how much longer the clients will begin operations, or 0 if they do not now. It may be nil.
	Loading func() time.Duration
	// Recovery is the time for which the nodes keep running after the operations, before the final reads.
	Recovery time.Duration
	// Invalid reports whether the history is invalid in a way that no later operation can repair. It may be nil.
	Invalid func() bool
	// StopEarly is set if an invalid run may be stopped before it has become expensive.
	StopEarly bool
	// Exited reports whether a node has exited or violated the protocol, which makes the run invalid. It may be nil.
	Exited func() bool
}

// Storm describes why a run must stop.
type Storm struct {
	Text    string // a clause that describes what was observed
	Summary string // a clause without counts and times; empty if no activity stands out
	Node    string // the node that exchanged the most messages; empty if there were hardly any messages
	Example string // the repeated message, if there is one
	// Instant is set if many messages like Example were sent without virtual time passing between them.
	Instant bool
	// PerOperation is set if no message had many more copies than there were operations, none circulated, and few were
	// rejected.
	PerOperation bool
	// Spins is set if the work consisted of loops that did not wait. Node is then the node that ran the last one.
	Spins bool
	// Computes is set if the work consisted of statements. Node is then the node that executed the most.
	Computes bool
	// Decided is set if the run is within its bound, and stops only because its history is already invalid.
	Decided bool
	// Early is set, in addition to Decided, if the run stops only because of [Config.StopEarly].
	Early bool
}

// size holds the number of some messages, the bytes of their bodies, and the bytes that were logged meanwhile.
type size struct{ messages, bytes, logged int }

func (s *size) add(more size) {
	s.messages += more.messages
	s.bytes += more.bytes
	s.logged += more.logged
}

// Detector accounts for the work of one run.
type Detector struct {
	config  Config
	reserve work

	now        time.Duration
	operations float64 // number of operations in all phases

	began  time.Duration // when the phase began
	used   work          // work done in this phase
	excess work          // used minus the allowances of this phase
	recent work          // like excess, but unused allowances do not accumulate
	tally  *tally        // nil unless the run is overspending

	phase, run size    // totals of this phase and of all phases, without the clients' messages
	clients    size    // total of the messages from and to clients
	checked    checked // the state of the run when Config.Invalid was called

	writes  writes
	profile profile
	growth  growth
}

// New returns a detector for a run that is in its first phase.
func New(c Config) *Detector {
	n := float64(c.Nodes)
	scale := c.Factor * max(1, c.Speed)
	handshakes := 4 * n * n // At the start, or after a fault, every node may contact every other node.
	return &Detector{config: c, reserve: work{
		messages:   scale * (reserveMessages + handshakes),
		extraBytes: c.Factor * reserveBytes,
		steps:      scale * (reserveSteps + stepsPerMessage*handshakes),
		spins:      c.Factor * (reserveSpins + spinsPerNode*n),
		statements: c.Factor * reserveStatements,
	}}
}

// NextPhase starts a phase, which has a reserve of its own.
func (d *Detector) NextPhase(now time.Duration) {
	d.advance(now)
	d.beginPhase(now)
}

// beginPhase forgets the work of the current phase.
func (d *Detector) beginPhase(now time.Duration) {
	d.began = now
	d.used = work{}
	d.excess = work{}
	d.phase = size{}
	d.profile = profile{}
	d.growth = growth{}
}

// Operation grants the allowance of an operation: enough to pass it over every link twice, with replies.
func (d *Detector) Operation() {
	d.operations++
	if d.tally != nil {
		d.tally.operations++
	}
	links := float64(d.config.Nodes) * float64(d.config.Nodes)
	d.grant(d.messagesPerOperation(), 16+4*links, 0, statementsPerOperation)
}

func (d *Detector) messagesPerOperation() float64 {
	n := float64(d.config.Nodes)
	return 200 + 4*n*n
}

// messagesPerSecond returns the allowance for timers. It covers a message and a reply on every link every 10 ms, and
// another pair on every node every millisecond.
func (d *Detector) messagesPerSecond() float64 {
	n := float64(d.config.Nodes)
	return 200*n*n + 2000*n
}

// advance grants the allowance for the virtual time that has passed.
func (d *Detector) advance(now time.Duration) {
	if now <= d.now {
		return
	}

	seconds := (now - d.now).Seconds()
	messages := d.messagesPerSecond()
	d.now = now

	if d.config.Speed == 0 { // Only the work within one instant counts.
		d.beginPhase(now)
		d.recent = work{}
		d.tally = nil
		d.run = size{}
		d.clients = size{}
		d.checked.cost = 0
		return
	}
	d.grant(seconds*messages, seconds*messages/10, seconds*spinsPerSecond, seconds*statementsPerSecond)
}

// grant adds an allowance for the given numbers of ordinary messages, transfers of a node's whole state, spins, and
// statements.
func (d *Detector) grant(plain, states, loops, executed float64) {
	plain *= max(1, d.config.Speed)
	stateBytes := states * (plainBytes + stateBytesPerOp*d.operations)
	allowed := work{plain, stateBytes, plain * stepsPerMessage, loops, executed}
	for i, amount := range allowed {
		d.excess[i] -= d.config.Factor * amount
		d.recent[i] = max(0, d.recent[i]-d.config.Factor*amount)
	}

	if d.recent == (work{}) && d.growth.since == 0 {
		d.tally = nil
	}
}

// spend adds work, and reports whether the reserve is used up.
func (d *Detector) spend(measure int, amount float64) (exhausted bool) {
	d.used[measure] += amount
	d.excess[measure] += amount
	d.recent[measure] += amount
	if d.tally == nil && d.recent[measure] > watchFrom*d.reserve[measure] {
		d.tally = newTally(d.now, &d.writes)
	}
	return d.excess[measure] > d.reserve[measure]
}

// Sent accounts for a message that is neither from nor to a client. It returns nil if the run may continue.
func (d *Detector) Sent(now time.Duration, m *network.Message) *Storm {
	m = withoutMark(m)
	d.advance(now)
	d.writes.sent(now, m)
	d.count(size{messages: 1, bytes: len(m.Body)})

	tooMany := d.spend(messages, 1)
	tooLarge := d.spend(extraBytes, float64(max(0, len(m.Body)-plainBytes)))
	if s := d.notWorthFinishing(); s != nil {
		return s
	}

	outgrows := d.outgrows()
	if d.tally == nil {
		return nil
	}
	d.tally.add(now, m)
	if !d.isCalm(now) {
		d.tally.excused = d.tally.futile // During a fault, a correct node may be rejected for a while.
	}

	switch {
	case d.isLooping(tooMany), d.tally.keepsRetrying(d.config.Factor) && d.willExhaust():
		return d.tally.repetition(d.config.NoLatency)
	case tooLarge:
		return d.exhausted("the nodes and services sent each other "+d.phase.String(), extraBytes)
	// A loop that guesses the old value of a key sends a different cas each time, but makes no progress either.
	case tooMany, float64(d.tally.stuck) >= d.config.Factor*repeatsMin && d.willExhaust():
		return d.exhausted("the nodes and services sent each other "+d.phase.String(), messages)
	case outgrows:
		return d.outgrown()
	}
	return nil
}

// isLooping reports whether the run must stop because its traffic is mere repetition. tooMany is set if the reserve of
// messages is already used up.
func (d *Detector) isLooping(tooMany bool) bool {
	if !d.repeats() {
		return false
	}
	if tooMany {
		return true
	}
	return !d.tally.servesOperations() && d.willExhaust()
}

// isCalm reports whether no fault has been active since the given time.
func (d *Detector) isCalm(since time.Duration) bool {
	return d.config.Calm == nil || d.config.Calm(since)
}

func (d *Detector) count(more size) {
	d.phase.add(more)
	d.run.add(more)
}

// Received notes the delivery of a message. A service must send its reply before the next message is delivered.
func (d *Detector) Received(m *network.Message) { d.writes.received(m) }

// Logged accounts for n bytes that a node has logged. They can stop the run only at a later message.
func (d *Detector) Logged(n int) {
	d.count(size{logged: n})
	if d.tally != nil {
		d.tally.logged += n
	}
}

// Stepped accounts for n steps of the simulator. It returns nil if the run may continue.
func (d *Detector) Stepped(now time.Duration, n int) *Storm {
	d.advance(now)
	if !d.spend(steps, float64(n)) {
		return nil
	}
	return d.exhausted(fmt.Sprintf("the simulator took about %s steps", report.Grouped(int(d.used[steps]))), steps)
}

// Spun accounts for a loop of a node that ran until the simulator interrupted it. It returns nil if the run may
// continue.
func (d *Detector) Spun(now time.Duration, node string) *Storm {
	d.advance(now)
	exhausted := d.spend(spins, 1)
	if !exhausted && (d.used[spins] < d.config.Factor*spinsAfterExit || d.config.Exited == nil || !d.config.Exited()) {
		return nil
	}

	text := fmt.Sprintf("a goroutine of %s kept running without waiting. "+
		"The simulator interrupted such loops of the nodes at least %s times %s",
		node, report.Grouped(int(d.used[spins])), span{d.began, now})
	summary := "a goroutine of " + node + " kept running without waiting"
	return &Storm{Node: node, Spins: true, Summary: summary, Text: text}
}

// repeats reports whether the traffic is mere repetition. Verbose logs let it decide sooner, except during a fault,
// when a correct node may retry for a while.
func (d *Detector) repeats() bool {
	t := d.tally
	factor := d.config.Factor
	soon := t.isVerbose(factor) && d.isCalm(t.since)
	return (soon || float64(t.repeats) >= factor*repeatsMin) && 4*t.repeats >= 3*t.compared
}

// willExhaust reports whether the reserve would be used up if messages continued at their current rate until the end of
// the run.
func (d *Detector) willExhaust() bool {
	seconds := (d.now - d.tally.since).Seconds()
	if seconds == 0 {
		return true
	}

	allowed := d.config.Factor * max(1, d.config.Speed) * d.messagesPerSecond()
	excessRate := float64(d.tally.sent)/seconds - allowed
	return d.excess[messages]+excessRate*d.config.Remaining().Seconds() > d.reserve[messages]
}

// exhausted describes a phase that has used up its reserve of a measure. what is a clause about that work.
func (d *Detector) exhausted(what string, measure int) *Storm {
	s := &Storm{Text: fmt.Sprintf("%s %s", what, span{d.began, d.now})}
	top := d.tally.busiest(measure == extraBytes)
	if top == nil {
		return s
	}

	s.Node = top.node()
	s.Summary = top.summary()
	s.Text += ". " + top.describe()
	if measure == extraBytes {
		s.Text += fmt.Sprintf(", one of them with a body of %s bytes", report.Grouped(top.largest))
	}

	rejected := d.tally.mostRejected(top.node(), top.count)
	if rejected == nil {
		s.Text += d.tally.updatesBeside(top)
		return s
	}

	s.Text += d.tally.rejectionsBeside(top, rejected)
	if loops := d.tally.retryLoops(); loops != nil {
		s.Example = loops.Example
		s.Instant = loops.Instant
	}
	return s
}
