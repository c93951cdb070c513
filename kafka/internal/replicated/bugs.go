package replicated

import (
	"eddy/actor/node/wire"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
)

// Bugs selects deliberate bugs. The constants of the same names in package kafka describe them.
type Bugs struct {
	CommitGoesBack, ClosedTooEarly, EagerStart, AckOneForAll, ForwardedTwice, PromiseInTransfer bool
}

// forwardAgainAfterFailure returns the reply function for the bug ForwardedTwice. It repeats the message, because a
// link hardly ever delivers one to two incarnations.
func (r *Strategy) forwardAgainAfterFailure(
	c *mailbox.Context, owner int, m mailbox.Send, w exchange.Write,
) func(wire.Appender, error) {
	return func(offset wire.Appender, err error) {
		if err != nil {
			r.forwarder.Send(c, owner, m, w, forwardedDelay, m.Finish)
			return
		}
		m.Finish(offset, nil)
	}
}
