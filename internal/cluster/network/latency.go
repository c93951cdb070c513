package network

import (
	"math"
	"math/rand/v2"
	"time"
)

// Distribution is the probability distribution of the latencies between
// servers.
type Distribution string

// These are the distributions that Maelstrom's --latency-dist accepts.
const (
	Constant    Distribution = "constant"    // always the mean
	Uniform     Distribution = "uniform"     // whole milliseconds, uniform in [0, 2*mean)
	Exponential Distribution = "exponential" // truncated to whole milliseconds
)

// Distributions returns all distributions.
func Distributions() []Distribution { return []Distribution{Constant, Uniform, Exponential} }

// Latency describes how long messages between servers take. The zero value
// means no delay.
type Latency struct {
	MeanMs       int64
	Distribution Distribution // empty means Constant
	// Jitter is the median delay that processes and the operating system add to
	// each latency. It never lets a message overtake an earlier one on its link.
	Jitter time.Duration
}

// draw returns a latency in whole milliseconds. It returns 0 for a mean of 0, for which Maelstrom's uniform and
// exponential distributions are not defined.
func (l Latency) draw(rng *rand.Rand) time.Duration {
	if l.MeanMs <= 0 {
		return 0
	}

	ms := l.MeanMs
	switch l.Distribution {
	case Uniform:
		ms = rng.Int64N(2 * l.MeanMs)
	case Exponential:
		ms = int64(rng.ExpFloat64() * float64(l.MeanMs))
	}
	return time.Duration(ms) * time.Millisecond
}

// jitterSigma is the shape parameter of the jitter's log-normal distribution.
// With this value, one message in 100 is delayed by at least 20 times the
// median, as happens between processes on a busy machine.
const jitterSigma = 1.3

// drawJitter returns a random extra delay. If Jitter is 0, it draws no random
// number.
func (l Latency) drawJitter(rng *rand.Rand) time.Duration {
	if l.Jitter <= 0 {
		return 0
	}
	return time.Duration(float64(l.Jitter) * math.Exp(jitterSigma*rng.NormFloat64()))
}
