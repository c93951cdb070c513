package histogram

import (
	"iter"
	"time"
)

// secondsMax limits the parts of a period, whose length may come from a damaged log.
const secondsMax = 3600

// BySecond splits a period at whole seconds. It yields the number of each second that the period touches, and the time
// within that second. After an hour, the last part holds all the rest.
func BySecond(start, length time.Duration) iter.Seq2[int, time.Duration] {
	return func(yield func(int, time.Duration) bool) {
		for parts := 1; length > 0; parts++ {
			second := start / time.Second
			part := min(length, (second+1)*time.Second-start)
			if parts == secondsMax || part <= 0 {
				part = length
			}
			if !yield(int(second), part) {
				return
			}
			start += part
			length -= part
		}
	}
}
