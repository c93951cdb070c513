// Package saturate computes with the times of a run without overflow. A flag may ask for an interval of centuries, and
// a time that has wrapped around would be due immediately instead of never.
package saturate

import "time"

// End is the latest time that this package returns, about 292 years. It leaves 47 minutes for a run's last timeouts.
const End = 2_562_047 * time.Hour

// Add returns the sum of a time and a duration that is not negative, or [End] if that is earlier.
func Add(at, d time.Duration) time.Duration {
	if at > End-d {
		return End
	}
	return at + d
}

// Times returns the product of two numbers that are not negative, or [End] if that is less.
func Times(d time.Duration, n int64) time.Duration {
	if n > 0 && d > End/time.Duration(n) {
		return End
	}
	return d * time.Duration(n)
}

// Nanoseconds converts a number that is not negative to a duration of at most [End].
func Nanoseconds(n float64) time.Duration { return time.Duration(min(n, float64(End))) }
