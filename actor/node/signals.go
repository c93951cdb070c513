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

// passReplies tells the admitter about the replies that the actors have sent, and reports whether there were any. It
// never waits for one: while the input's goroutine has lent the admitter, it may receive a reply too.
func (s *inputSignals) passReplies(a *admitter) (passed bool) {
	for range len(s.replies) {
		select {
		case r := <-s.replies:
			a.controller.Replied(r)
			passed = true
		default:
		}
	}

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
	for a != nil {
		select {
		case a <- replied:
			return
		case earlier := <-a:
			replied = append(earlier, replied...)
		}
	}
}
