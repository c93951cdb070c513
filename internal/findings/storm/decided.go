package storm

import (
	"fmt"

	"eddy/internal/cluster/network"
	"eddy/internal/logformat/tracemark"
	"eddy/workload/report"
)

const (
	// A run is expensive once its cost exceeds these fractions of the reserve and of its operations' allowance of
	// messages. In that cost, bytesPerMessage bytes of messages or logs count as one more message, because a Go program
	// needs about as much CPU time to encode and decode them.
	expensiveReserve = 1.0 / 3
	expensiveShare   = 1.0 / 16
	bytesPerMessage  = 512

	// The contents of the clients' messages cost more, because they are also stored in the history, and checked.
	clientBytesPerMessage = 64

	// With Config.StopEarly, the history is also checked after earlyOperations, and whenever their number has grown by
	// the factor earlyGrowth. Each check reads the whole history, so frequent checks would slow down a correct run.
	earlyOperations = 1000
	earlyGrowth     = 5
)

// checked holds the cost of a run at its last check as an expensive run, and its operations at the last early check.
type checked struct{ cost, operations float64 }

// Requested accounts for a message from a client.
func (d *Detector) Requested(m *network.Message) {
	d.clients.add(size{messages: 1, bytes: len(m.Body)})
}

// Replied accounts for a message to a client. It returns nil if the run may continue.
func (d *Detector) Replied(m *network.Message) *Storm {
	d.clients.add(size{messages: 1, bytes: len(withoutMark(m).Body)})
	return d.notWorthFinishing()
}

// withoutMark returns m without the mark of a trace, which must change neither a limit nor the diagnosis.
func withoutMark(m *network.Message) *network.Message {
	mark, found := tracemark.Find(m.Body)
	if !found {
		return m
	}
	m = new(*m)
	m.Body = mark.Cut(m.Body)
	return m
}

// notWorthFinishing returns a storm if a check of the history is due, and shows that the run already has its verdict.
// Otherwise it returns nil.
func (d *Detector) notWorthFinishing() *Storm {
	if d.config.Invalid == nil {
		return nil
	}

	early := d.earlyCheckIsDue()
	switch {
	case early:
		d.checked.operations = d.operations
	case d.expensiveCheckIsDue():
		d.checked.cost = d.cost()
	default:
		return nil
	}
	if !d.config.Invalid() {
		return nil
	}

	operations := report.Grouped(int(d.operations))
	if early {
		text := fmt.Sprintf("the history was already invalid after %s operations", operations)
		return &Storm{Decided: true, Early: true, Text: text}
	}

	all := d.run
	all.add(d.clients)
	text := fmt.Sprintf("the history was already invalid, "+
		"and the clients, nodes and services had sent each other %s for %s operations", all, operations)
	return &Storm{Decided: true, Text: text}
}

// earlyCheckIsDue depends only on the operations, so that a rerun with more logs stops at the same message.
func (d *Detector) earlyCheckIsDue() bool {
	return d.config.StopEarly && d.operations >= max(earlyOperations, earlyGrowth*d.checked.operations)
}

// expensiveCheckIsDue reports whether the run has become expensive, or has doubled its cost since then.
func (d *Detector) expensiveCheckIsDue() bool {
	ordinary := expensiveShare * d.config.Factor * d.operations * d.messagesPerOperation()
	isWasteful := d.nodesCost()+d.clientsCost() >= ordinary
	return isWasteful && d.cost() > max(expensiveReserve*d.reserve[messages], 2*d.checked.cost)
}

// cost returns the cost of the run in the unit of the reserve, which is a message between nodes. A faster engine does
// not speed up the clients.
func (d *Detector) cost() float64 { return d.nodesCost() + max(1, d.config.Speed)*d.clientsCost() }

func (d *Detector) nodesCost() float64 {
	return float64(d.run.messages) + float64(d.run.bytes+d.run.logged)/bytesPerMessage
}

func (d *Detector) clientsCost() float64 {
	return float64(d.clients.messages) + float64(d.clients.bytes)/clientBytesPerMessage
}
