package node

import "time"

// edgeSlot passes the edge of a live node, and with it the ingress and the ledger, from one goroutine to the next. A
// goroutine gets the edge only by receiving it here, and must drop its reference when it lends it.
//
// The input's goroutine lends the edge whenever it blocks. A read cannot be interrupted, so this is how the check of
// the ledger and an exit get their turns.
type edgeSlot struct {
	idle   chan *edge      // holds the edge while no goroutine uses it
	exited <-chan struct{} // closed when Run returns
}

func newEdgeSlot(exited <-chan struct{}) edgeSlot {
	return edgeSlot{idle: make(chan *edge, 1), exited: exited}
}

func (s edgeSlot) hasExited() bool { return isClosed(s.exited) }

// take waits until no other goroutine uses the edge. It returns nil if the node exits first.
func (s edgeSlot) take() *edge {
	select {
	case e := <-s.idle:
		if s.hasExited() {
			return nil
		}
		return e
	case <-s.exited:
		return nil
	}
}

// lend lets another goroutine take the edge. It keeps the ledger checked even if no more input arrives.
func (s edgeSlot) lend(e *edge) {
	if !e.awaitsCheck && !e.in.ledger.isEmpty() {
		e.awaitsCheck = true
		time.AfterFunc(ledgerInterval, s.checkLedger)
	}
	s.idle <- e
}

// checkLedger runs in the goroutine of a timer.
func (s edgeSlot) checkLedger() {
	e := s.take()
	if e == nil {
		return
	}

	e.in.ledger.check()
	e.awaitsCheck = false
	s.lend(e)
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
