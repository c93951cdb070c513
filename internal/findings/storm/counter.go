package storm

import (
	"fmt"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/cluster/network"
	"eddy/workload/report"
)

// A Counter finds the repeated messages of a run that was not stopped. It counts copies in the same way as a
// [Detector], but sets no bound.
type Counter struct{ tally *tally }

// NewCounter returns a counter that has seen no messages.
func NewCounter() *Counter { return &Counter{newTally(0, nil)} }

// Sent counts a message. Messages must be passed in the order in which they were sent.
func (c *Counter) Sent(at time.Duration, m *network.Message) {
	switch {
	case wire.IsClient(m.Src):
		c.tally.operations++
	case !wire.IsClient(m.Dest):
		c.tally.add(at, m)
	}
}

// futileMin is the number of rejections in a row from which the retries of a request are worth mentioning.
const futileMin = 100

// Futile describes the earliest request that a node kept repeating although it was rejected, and that has not succeeded
// since. It returns the time of the first copy and complete sentences, which are empty if there is no such request.
// Reads do not count, because nodes poll keys that do not exist yet.
func (c *Counter) Futile() (first time.Duration, text string) {
	var found *content
	for _, r := range c.tally.contents {
		if r.typ != "read" && r.failing >= futileMin && (found == nil || r.order < found.order) {
			found = r
		}
	}
	if found == nil {
		return 0, ""
	}

	text = c.tally.describe(found)
	if found.mixed {
		text += fmt.Sprintf(", and at least %s in a row were rejected", report.Grouped(found.failing))
	}
	return found.span.first, text + ". The repeated message is " + found.quote() + "."
}

// MostCopied returns sentences about the message that has the most copies on one link. It returns "" unless that
// message has more copies than the clients sent requests, because each copy may otherwise serve a different request.
func (c *Counter) MostCopied() string {
	top := c.tally.leader()
	if top == nil || top.count < copiesMin || top.count <= c.tally.operations {
		return ""
	}
	top = c.tally.driver(top)
	return c.tally.describe(top) + ". The repeated message is " + top.quote() + "."
}
