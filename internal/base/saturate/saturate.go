// Package saturate computes with the times of a run without overflow. A flag may ask for an interval of centuries, and
// a time that has wrapped around would be due immediately instead of never.
package saturate

import "time"

// end is the latest time that this package returns, about 292 years. It leaves 47 minutes for a run's last timeouts.
const end = 2_562_047 * time.Hour

// Add returns the sum of a time and a duration that is not negative, or [end] if that is earlier.
func Add(at, d time.Duration) time.Duration {
	if at > end-d {
		return end
	}
	return at + d
}

// Times returns the product of two numbers that are not negative, or [end] if that is less.
func Times(d time.Duration, n int64) time.Duration {
	if n > 0 && d > end/time.Duration(n) {
		return end
	}
	return d * time.Duration(n)
}

// Nanoseconds converts a number that is not negative to a duration of at most [end].
func Nanoseconds(n float64) time.Duration { return time.Duration(min(n, float64(end))) }
