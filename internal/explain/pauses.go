package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster/network"
	"eddy/internal/findings/goroutines"
	"eddy/testbench"
	"eddy/workload"
)

// exchange is a message that a node sent or received.
type exchange struct {
	at      time.Duration
	sent    bool
	other   string
	typ     string
	isReply bool
}

// Exchanges is a [testbench.Recorder] that records each node's messages, so
// that a goroutine's pause can be described by the messages before and after
// it.
type Exchanges struct {
	testbench.Discard
	of map[string][]exchange
}

// Paused returns a clause for each pause, such as "n0 paused for 1.2 ms at
// main.go:31, between its read and its write".
func (e *Exchanges) Paused(all []goroutines.Pause) (texts []string) {
	for _, p := range all {
		at := ""
		if p.Place != "" { // A pause in library code may have no source position.
			at = " at " + p.Place
		}

		length := p.For.Round(10 * time.Microsecond)
		texts = append(texts, fmt.Sprintf("%s paused for %v%s%s", p.Node, length, at, e.around(p)))
	}
	return texts
}

func (e *Exchanges) add(node, other string, at time.Duration, m *network.Message, sent bool) {
	if e.of == nil {
		e.of = make(map[string][]exchange)
	}

	r := workload.ParseReply(m.Body)
	if !sent && r.Answers && r.Type == "error" { // Name an error reply after the node's last request to its sender.
		for _, x := range slices.Backward(e.of[node]) {
			if x.sent && x.other == other {
				r.Type = x.typ
				break
			}
		}
	}

	e.of[node] = append(e.of[node], exchange{at: at, sent: sent, other: other, typ: r.Type, isReply: r.Answers})
}

// Sent records that a message was sent.
func (e *Exchanges) Sent(at time.Duration, m *network.Message) { e.add(m.Src, m.Dest, at, m, true) }

// Received records that a message was received.
func (e *Exchanges) Received(at time.Duration, m *network.Message) {
	e.add(m.Dest, m.Src, at, m, false)
}

// around returns a phrase that names the node's messages before and after a
// pause. It assumes that the paused goroutine sent the node's next message. If
// that message is a reply, its request must have arrived before the pause;
// otherwise the reply belongs to another goroutine.
func (e *Exchanges) around(p goroutines.Pause) (text string) {
	all := e.of[p.Node]
	for i, after := range all {
		if !after.sent || after.at < p.At+p.For {
			continue
		}

		for _, x := range slices.Backward(all[:i]) {
			// A reply follows a message from its destination. Any other message follows one from before the pause.
			mayBeCause := x.at <= p.At
			if after.isReply {
				mayBeCause = x.other == after.other
			}
			if x.sent || !mayBeCause {
				continue
			}

			if x.at <= p.At {
				return ", between " + x.words() + " and " + after.words()
			}
			break
		}

		if text == "" {
			text = ", before " + after.words()
		}
	}
	return text
}

// words names a message from the point of view of the node's author. The node's
// own request and the reply to it get the same name, such as "its read".
func (x exchange) words() string {
	requested := strings.TrimSuffix(x.typ, "_ok")
	switch {
	case !x.sent && !x.isReply:
		return fmt.Sprintf("%s from %s", x.typ, x.other)
	case x.sent && x.isReply:
		return fmt.Sprintf("its %s to %s", x.typ, x.other)
	}
	return "its " + requested
}
