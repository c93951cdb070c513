package kv

import (
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
)

// pacer decides when a replica may next send messages to its peers: immediately after an idle period, and otherwise one
// interval after the last flush.
//
// For the store, the interval is Config.Batch. For a [stateful.Machine] the pacer is adaptive: it shortens the wait
// wherever that adds few messages per command. While replies lag, the interval grows up to a heartbeat, so that a
// saturated leader or link gets fewer messages.
type pacer struct {
	config   Config        `eddy:"-"`
	flushAt  time.Duration // earliest time of the next flush
	timerAt  time.Duration // time of the pending timerFlush; 0 if there is none
	commands int           // commands applied since the last tick
	rate     int           // moving average of the commands per tick, times rateTicks
	repairs  int           // remaining ticks of a repair; see isRepairing
}

const (
	rateTicks = 4
	// commandsPerFlush is the number of commands beyond which a larger batch is not worth waiting for.
	commandsPerFlush = 16
	// flushesPerLag must exceed the four flushes that a request waits for, or a longer interval would sustain the lag.
	flushesPerLag = 8
	// repairTimeouts is the number of election timeouts after a rejected append for which the network counts as faulty.
	repairTimeouts = 10
)

func (p *pacer) isAdaptive() bool { return p.config.statefulMachine() != nil }

func (p *pacer) tick() {
	p.rate += p.commands - (p.rate+rateTicks-1)/rateTicks
	p.commands = 0
	p.repairs = max(p.repairs-1, 0)
}

// noteRejection must be called for each message that the replica sends or receives. It ignores the rejection
// of a new leader's first appends, because overload can cause an election too.
func (p *pacer) noteRejection(m *pb.Message) {
	if m.GetType() == pb.MsgAppResp && m.GetReject() && m.GetLogTerm() == m.GetTerm() {
		p.repairs = repairTimeouts * p.config.Election
	}
}

// isRepairing reports whether an append has been rejected recently. A lag then comes from lost or reordered messages
// instead of a queue, so the replica ignores it: the repair needs quick round trips and retries.
func (p *pacer) isRepairing() bool { return p.repairs > 0 }

func (p *pacer) interval() time.Duration {
	if !p.isAdaptive() || p.rate == 0 {
		return p.config.Batch
	}
	return min(p.config.Batch, p.config.Latency*rateTicks*commandsPerFlush/time.Duration(p.rate))
}

// flushed begins an interval. lag is how long queues have delayed the replica's oldest proposal or read.
func (p *pacer) flushed(now, lag time.Duration) {
	if p.isRepairing() {
		lag = 0
	}
	heartbeat := time.Duration(p.config.Heartbeat) * p.config.Latency
	p.flushAt = now + max(p.interval(), min(lag/flushesPerLag, heartbeat))
}

// leaderWaits moves a follower's next flush to between two of the leader's. If both flushed at the same moment, their
// messages would cross, and each round trip would take two intervals. The short delay lets the clients that the
// leader's message has served add their next requests to the reply.
func (p *pacer) leaderWaits(now time.Duration) {
	if p.isAdaptive() {
		p.flushAt = min(p.flushAt, now+p.interval()/4)
	}
}

// needsTimer reports whether no pending timer fires by the time of the next flush.
func (p *pacer) needsTimer() bool { return p.timerAt == 0 || p.flushAt < p.timerAt }

func (p *pacer) timerFired(at time.Duration) {
	if at == p.timerAt {
		p.timerAt = 0
	}
}
