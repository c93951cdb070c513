package kernel

import "math"

// counter is a number that any goroutine may change and read. It is the length of a channel of empty tokens, which take
// no memory. It stops at the largest int.
type counter chan struct{}

func newCounter() counter { return make(counter, math.MaxInt) }

func (c counter) increment() {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (c counter) decrement() { <-c }

// flag is a condition that any goroutine may change and read. It is a channel with one slot.
type flag chan struct{}

func newFlag() flag { return make(flag, 1) }

func (f flag) isSet() bool { return len(f) > 0 }

// set reports whether it has changed the flag.
func (f flag) set() bool {
	select {
	case f <- struct{}{}:
		return true
	default:
		return false
	}
}

func (f flag) clear() {
	select {
	case <-f:
	default:
	}
}

func (f flag) setTo(on bool) {
	if on {
		f.set()
	} else {
		f.clear()
	}
}

// isClosed reports whether a channel on which nothing is sent has been closed.
func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// neverReady is a channel on which nothing is ever sent.
var neverReady = make(chan struct{})

// orderNextRead keeps the caller's next reading of a length from passing its last change of another channel, on
// processors where unlocking a channel is no full barrier (docs/decisions/channels.md).
func orderNextRead() {
	select {
	case <-neverReady: // The runtime performs an atomic load here.
	default:
	}
}
