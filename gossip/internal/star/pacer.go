package star

import (
	"slices"
	"time"
)

// pacer times a leaf's batches so that each arrives at the hub just before the hub's window closes. A value then waits
// for one window instead of two.
//
// The nodes share no clock. The hub reports, by its own clock, when its window closes and when the leaf's last batch
// arrived. From these times the leaf computes how long before the end of the window it must send.
type pacer struct {
	window      time.Duration // length of the hub's windows
	closes      time.Duration // end of a recent window, by the hub's clock
	lastHeardAt time.Duration // when the last message from the hub arrived

	// Recent delays to and from the hub: the receiver's clock on arrival minus the sender's clock on sending. They
	// include the unknown offset between the two clocks.
	upDelays, downDelays []time.Duration
}

const (
	// The pacer estimates the variation of latencies from at least minSamples and at most maxSamples samples.
	minSamples = 2
	maxSamples = 16
	// Only the newest recentSamples samples are kept if the older samples vary outlierFactor times as much, because
	// such variation comes from a past fault or a single slow message.
	recentSamples = 5
	outlierFactor = 8
	// minAllowance is the minimum safety margin between a batch's arrival and the end of the hub's window.
	minAllowance = 12 * time.Millisecond
	// staleWindows is the number of windows without a message from the hub after which its schedule counts as unknown.
	staleWindows = 4
)

// observeHub records a message from the hub: when it was sent, when the hub's window closes, and how long it is.
func (p *pacer) observeHub(now, sent, closes, window time.Duration) {
	p.downDelays = appendRecent(p.downDelays, now-sent)
	p.lastHeardAt = now
	p.closes = closes
	p.window = window
}

// observeArrival records when a message was sent, by this node's clock, and when it arrived, by the hub's.
func (p *pacer) observeArrival(sent, arrived time.Duration) {
	p.upDelays = appendRecent(p.upDelays, arrived-sent)
}

func appendRecent(recent []time.Duration, d time.Duration) []time.Duration {
	if len(recent) == maxSamples {
		recent = slices.Delete(recent, 0, 1)
	}
	recent = append(recent, d)

	if last := recent[max(0, len(recent)-recentSamples):]; spread(last)*outlierFactor < spread(recent) {
		recent = slices.Clone(last)
	}
	return recent
}

func spread(recent []time.Duration) time.Duration { return slices.Max(recent) - slices.Min(recent) }

// allowance returns the safety margin for jitter: how long before the end of the hub's window a batch with the lowest
// recent latency should arrive. The margin is slightly larger than the range of recent latencies.
func (p *pacer) allowance() time.Duration {
	return spread(p.upDelays)*5/4 + minAllowance
}

// wait returns the time until the next batch should be sent, which is less than a window. It returns 0 while the hub's
// schedule is unknown.
func (p *pacer) wait(now time.Duration) time.Duration {
	if !p.synchronized(now) {
		return 0
	}
	return (p.untilClose(now) + p.window) % p.window
}

// aim returns the end, by the hub's clock, of the window that a batch sent now should arrive in. It returns 0 while the
// hub's schedule is unknown.
func (p *pacer) aim(now time.Duration) time.Duration {
	if !p.synchronized(now) {
		return 0
	}
	return now + slices.Min(p.upDelays) + p.allowance() + p.untilClose(now)
}

// ackWait returns how long a batch that is sent now waits at the hub for the end of a window, which acknowledges it. If
// the hub's schedule is unknown, it returns the given window.
func (p *pacer) ackWait(now, window time.Duration) time.Duration {
	if !p.synchronized(now - p.window) { // the batch may have been scheduled a window ago
		return max(window, p.window)
	}

	wait := p.untilClose(now) + p.allowance()
	if wait < p.allowance()/2 {
		// With less than half of its safety margin left, the batch may miss this window and wait for the next.
		wait += p.window
	}
	return min(wait, p.window*3/2)
}

func (p *pacer) synchronized(now time.Duration) bool {
	return len(p.upDelays) > 0 && len(p.downDelays) > 0 && now-p.lastHeardAt <= staleWindows*p.window
}

// untilClose returns the time from the planned arrival of a batch sent now to the nearest end of a window. The result
// is at most half a window, and negative if that window ends before the batch arrives.
func (p *pacer) untilClose(now time.Duration) time.Duration {
	d := (p.closes - now - slices.Min(p.upDelays) - p.allowance()) % p.window
	switch {
	case d > p.window/2:
		d -= p.window
	case d < -p.window/2:
		d += p.window
	}
	return d
}

// lead returns how long before the end of the hub's window a value must be at this node to reach the hub in time, or 0
// if that is unknown. It assumes that the fastest messages take equally long in both directions, and adds a sixth of
// the allowance for batches that are late nevertheless.
func (p *pacer) lead() time.Duration {
	if len(p.upDelays) < minSamples || len(p.downDelays) == 0 {
		return 0
	}
	return (slices.Min(p.upDelays)+slices.Min(p.downDelays))/2 + p.allowance()*7/6
}
