package kv

import "time"

// pacer decides when a replica may next send messages to its peers: immediately after an idle period, and otherwise one
// interval after the last flush.
//
// For the store, the interval is always Config.Batch. For a [stateful.Machine] the pacer is adaptive: it shortens the
// wait wherever that adds few messages per command.
type pacer struct {
	config   Config        `eddy:"-"`
	flushAt  time.Duration // earliest time of the next flush
	timerAt  time.Duration // time of the pending timerFlush; 0 if there is none
	commands int           // commands applied since the last tick
	rate     int           // moving average of the commands per tick, times rateTicks
}

const (
	rateTicks = 4
	// commandsPerFlush is the number of commands beyond which a larger batch is not worth waiting for.
	commandsPerFlush = 16
)

func (p *pacer) isAdaptive() bool { return p.config.statefulMachine() != nil }

func (p *pacer) tick() {
	p.rate += p.commands - (p.rate+rateTicks-1)/rateTicks
	p.commands = 0
}

func (p *pacer) interval() time.Duration {
	if !p.isAdaptive() || p.rate == 0 {
		return p.config.Batch
	}
	return min(p.config.Batch, p.config.Latency*rateTicks*commandsPerFlush/time.Duration(p.rate))
}

func (p *pacer) flushed(now time.Duration) { p.flushAt = now + p.interval() }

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
