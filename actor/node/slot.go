package node

import "time"

// admitterSlot passes the admitter of a live node, and with it the ingress and the ledger, from one goroutine to the
// next. A goroutine gets the admitter only by receiving it here, and must drop its reference when it lends it.
//
// The input's goroutine lends the admitter whenever it blocks. A read cannot be interrupted, so this is how the check
// of the ledger and an exit get their turns.
type admitterSlot struct {
	idle   chan *admitter  // holds the admitter while no goroutine uses it
	exited <-chan struct{} // closed when Run returns
}

func newAdmitterSlot(exited <-chan struct{}) admitterSlot {
	return admitterSlot{idle: make(chan *admitter, 1), exited: exited}
}

func (s admitterSlot) hasExited() bool { return isClosed(s.exited) }

// take waits until no other goroutine uses the admitter. It returns nil if the node exits first.
func (s admitterSlot) take() *admitter {
	select {
	case a := <-s.idle:
		if s.hasExited() { // If both cases are ready, select may choose either.
			return nil
		}
		return a
	case <-s.exited:
		return nil
	}
}

// lend lets another goroutine take the admitter. It keeps the ledger checked even if no more input arrives.
func (s admitterSlot) lend(a *admitter) {
	if !a.awaitsCheck && !a.in.ledger.isEmpty() {
		a.awaitsCheck = true
		time.AfterFunc(ledgerInterval, s.checkLedger)
	}
	s.idle <- a
}

// checkLedger runs in the goroutine of a timer.
func (s admitterSlot) checkLedger() {
	a := s.take()
	if a == nil {
		return
	}

	a.in.ledger.check()
	a.awaitsCheck = false
	s.lend(a)
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
