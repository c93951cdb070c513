package node

import "eddy/actor/node/internal/admission"

// This file has all the ways in which actors reach the owner of the admitter. Any goroutine may use them, and none
// blocks.

// replyListener is notified when a request is no longer in progress, or a late reply has arrived. It is an
// [*inputSignals] in a live node, and a [*simInput] in a simulated one, where everything runs on one goroutine.
type replyListener interface{ replied(admission.Reply) }

// inputSignals carries events to the goroutine that reads the input of a live node.
type inputSignals struct {
	woken       chan struct{} // holds a token if a queue that the admitter watches has become shorter
	replies     chan admission.Reply
	lostReplies chan struct{} // holds a token if replies was full
}

// replyCapacity is the number of replies that may be reported while the input's goroutine does not run.
const replyCapacity = 4096

func newInputSignals() *inputSignals {
	return &inputSignals{
		woken:       make(chan struct{}, 1),
		replies:     make(chan admission.Reply, replyCapacity),
		lostReplies: make(chan struct{}, 1),
	}
}

// wake makes the input's goroutine serve the admitter soon.
func (s *inputSignals) wake() { raise(s.woken) }

// replied implements [replyListener].
func (s *inputSignals) replied(r admission.Reply) {
	select {
	case s.replies <- r:
	default:
		raise(s.lostReplies)
	}
}

// raise puts a token into a channel with one slot, unless it holds one.
func raise(signal chan<- struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}

// takeWakeUp reports whether wake has been called. Only the input's goroutine may call it.
func (s *inputSignals) takeWakeUp() bool {
	if len(s.woken) == 0 {
		return false
	}
	<-s.woken
	return true
}

// passReplies passes the replies that the actors have reported to the admission controller, and reports whether there
// were any. It never blocks. The caller must own the admitter: it is the input's goroutine, or an orderly stop that has
// taken the admitter from the slot.
func (s *inputSignals) passReplies(a *admitter) (passed bool) {
	for range len(s.replies) {
		select {
		case r := <-s.replies:
			a.controller.Replied(r)
			passed = true
		default:
			// The channel has a second receiver. While an orderly stop runs this loop, the input's goroutine may be
			// waiting for a reply in serveWhile, and take one of those that len has counted. Waiting for that one could
			// block the stop.
		}
	}

	// The requests whose replies were lost would count as in progress until their timeouts, and fill the windows. It is
	// not known which they are, so the controller forgets all. Only the admitter's owner takes this token.
	if len(s.lostReplies) > 0 {
		<-s.lostReplies
		a.controller.ForgetRequests()
	}
	return passed
}

// repliedRequests carries the requests that have had their replies to the [ledger]. It is nil in a replay.
type repliedRequests chan []entryID

// report takes ownership of the slice. If the ledger has not collected the last report, it combines the two.
func (a repliedRequests) report(replied []entryID) {
	// The channel has one slot, so one of the cases is always ready, and the reporting actor never blocks.
	for a != nil {
		select {
		case a <- replied:
			return
		case earlier := <-a:
			replied = append(earlier, replied...)
		}
	}
}
