// Package histogram records the distribution of durations.
package histogram

import (
	"math/bits"
	"time"
)

// Histogram counts durations in buckets whose width is a sixteenth of their size, so quantiles are right within 6 %.
// The zero value is empty.
type Histogram struct {
	Count   int64
	Sum     time.Duration
	Max     time.Duration
	buckets []uint32 // grows on demand
}

// subBits is how many bits below the highest one select the bucket.
const subBits = 4

func bucketOf(d time.Duration) int {
	n := uint64(d)
	if n < 1<<subBits {
		return int(n)
	}
	shift := bits.Len64(n) - 1 - subBits
	return (shift+1)<<subBits + int(n>>shift)&(1<<subBits-1)
}

// floorOf returns the shortest duration in a bucket.
func floorOf(bucket int) time.Duration {
	if bucket < 1<<subBits {
		return time.Duration(bucket)
	}
	shift := bucket>>subBits - 1
	return time.Duration((1<<subBits + bucket&(1<<subBits-1)) << shift)
}

// grow makes sure that there are at least n buckets.
func (h *Histogram) grow(n int) {
	if n > len(h.buckets) {
		h.buckets = append(h.buckets, make([]uint32, n-len(h.buckets))...)
	}
}

// Add counts a duration. A negative one counts as 0.
func (h *Histogram) Add(d time.Duration) { h.AddN(d, 1) }

// AddN counts a duration n times.
func (h *Histogram) AddN(d time.Duration, n int) {
	d = max(d, 0)
	b := bucketOf(d)
	h.grow(b + 1)
	h.buckets[b] += uint32(n)
	h.Count += int64(n)
	h.Sum += d * time.Duration(n)
	h.Max = max(h.Max, d)
}

// Merge adds the durations of another histogram.
func (h *Histogram) Merge(other *Histogram) {
	h.grow(len(other.buckets))
	for b, n := range other.buckets {
		h.buckets[b] += n
	}
	h.Count += other.Count
	h.Sum += other.Sum
	h.Max = max(h.Max, other.Max)
}

// Quantile returns the duration that a fraction q of all durations does not exceed.
func (h *Histogram) Quantile(q float64) time.Duration {
	rank := uint64(float64(h.Count) * q)
	for b, n := range h.buckets {
		if uint64(n) > rank {
			return floorOf(b)
		}
		rank -= uint64(n)
	}
	return h.Max
}
