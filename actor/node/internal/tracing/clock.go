package tracing

// clockFeed carries an increasing Lamport clock from one goroutine to another, which needs only its latest value.
// Neither goroutine ever waits.
type clockFeed chan uint64

func newClockFeed() clockFeed { return make(clockFeed, 2) }

// publish replaces the previous value. It adds the new value first, so that the receiver cannot miss both.
func (f clockFeed) publish(clock uint64) {
	f <- clock
	select {
	case oldest := <-f:
		if oldest == clock { // The receiver has already taken the previous value.
			f <- clock
		}
	default:
	}
}

// latest returns the highest value that has been published since the last call, or 0.
func (f clockFeed) latest() (clock uint64) {
	for {
		select {
		case clock = <-f:
		default:
			return clock
		}
	}
}
