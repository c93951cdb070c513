package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/internal/explain/claim"
	"eddy/internal/findings/storm"
	"eddy/trace"
	"eddy/workload/report"
)

// This file describes repetition in runs that were not stopped for it: messages that nodes send again and again, and a
// client's value that they keep passing to each other, as they do if they forward duplicates.

// valueFields are the fields in which clients send the values that nodes forward.
var valueFields = []string{"message", "element", "delta"}

const (
	// A value circulates if a node has received circulationCopies copies of it from one node for each client request
	// with that value, and has sent as many on one link.
	circulationCopies = 10
	// Once a copy has been lost, a correct node may keep resending the value for a while, so more copies are needed.
	circulationCopiesAfterLoss = 100

	// searchedEvents is the number of events at the start of a journal that are searched for repetitions.
	searchedEvents = 400_000

	// A run is not searched for other causes if a value circulates in more than circulationMessagesMax messages, or if
	// the nodes never stop sending and have sent more than runawayMessagesMax. Each cause would read all of them again.
	// A lost value is followed in a run of any size, because more messages do not explain why one is missing.
	circulationMessagesMax = 100_000
	runawayMessagesMax     = 1_000_000
)

// circulation describes a value that circulates.
type circulation struct {
	at      time.Duration // when a client first sent the value
	request string        // the name of that request
	text    string        // complete sentences
}

// copies counts the deliveries of one value between nodes.
type copies struct {
	first    trace.Message // the first client request with the value
	requests int
	lost     bool              // whether a copy has been lost
	onLink   map[[2]string]int // keyed by sender and receiver
	mostTo   map[string]int    // for each receiver, the highest count of any link
	example  string            // the body of a message between nodes
}

// newCopies starts counting at the first client request with a value.
func newCopies(request *trace.Message) *copies {
	c := &copies{first: *request, requests: 1, onLink: make(map[[2]string]int), mostTo: make(map[string]int)}
	c.first.Body = slices.Clone(request.Body)
	return c
}

// needed returns the number of copies on one link from which the value counts as circulating.
func (c *copies) needed() int {
	if c.lost {
		return circulationCopiesAfterLoss * c.requests
	}
	return circulationCopies * c.requests
}

// findCirculation returns the first value that circulates, or nil.
func findCirculation(r *claim.Recording) *circulation {
	values := make(map[string]*copies)  // keyed by the result of valueIn
	inFlight := make(map[int64]*copies) // keyed by network ID
	var (
		found    *copies
		link     [2]string     // the link on which found first had enough copies
		until    time.Duration // when the last copy arrived on that link
		requests int           // the number of client requests with the value until then
		events   int
	)

	for m := range r.Messages(0, claim.Forever) {
		events++
		if events > searchedEvents {
			break
		}

		c := inFlight[m.ID]
		delete(inFlight, m.ID)
		switch {
		case m.Kind == trace.MessageLost && c != nil:
			c.lost = true
		case m.Kind == trace.MessageReceived && c != nil:
			on := [2]string{m.Src, m.Dest}
			c.onLink[on]++
			c.mostTo[m.Dest] = max(c.mostTo[m.Dest], c.onLink[on])
			if found == nil && min(c.onLink[on], c.mostTo[m.Src]) >= c.needed() {
				found = c
				link = on
			}
			if c == found && on == link {
				until = m.At
				requests = c.requests
			}
		case m.Kind == trace.MessageSent && wire.IsNode(m.Dest) && m.Src != m.Dest:
			value := valueIn(m.Body)
			switch c = values[value]; {
			case value == "":
			case wire.IsClient(m.Src) && c == nil:
				values[value] = newCopies(m)
			case wire.IsClient(m.Src):
				c.requests++
			case wire.IsNode(m.Src) && c != nil:
				inFlight[m.ID] = c
				if c.example == "" {
					c.example = jsontext.Abbreviate(m.Body, bodyBytesMax)
				}
			}
		}
	}

	if found == nil {
		return nil
	}

	first := &found.first
	text := fmt.Sprintf("%s was sent %s at %s, and the nodes kept passing that value on, in messages such as %s."+
		" By %s, %s had received it %s times from %s alone, although clients had sent it in only %s.",
		first.Dest, jsontext.Abbreviate(first.Body, bodyBytesMax), report.Seconds(first.At), found.example,
		report.Seconds(until), link[1], report.Grouped(found.onLink[link]), link[0],
		report.Plural(requests, "request", "requests"))
	return &circulation{at: first.At, request: first.Name(), text: text}
}

// valueIn returns the name and the content of the value field of a message, or "" if it has none or is a reply.
func valueIn(body []byte) string {
	for _, field := range valueFields {
		if value := jsontext.NonNull(body, field); value != nil && jsontext.NonNull(body, "in_reply_to") == nil {
			return field + " " + string(value)
		}
	}
	return ""
}

// flood describes the traffic of a run that has too many messages to be searched for other causes. It returns nil for
// other runs, and for a lost value.
func (d *diagnosis) flood() *claim.Claim {
	switch net := d.out.Results.Net; {
	case net == nil, d.isLoss():
	case d.circulation != nil && net.Servers.MsgCount > circulationMessagesMax:
		return &d.circulatingValue()[0]
	case d.out.Run.Runaway != "" && net.Servers.MsgCount > runawayMessagesMax:
		text := fmt.Sprintf("the nodes and services sent each other %s messages, too many to search for other causes;"+
			" %s The checker found: %s", report.Grouped(net.Servers.MsgCount), d.runaway(), d.failure)
		return &claim.Claim{Mechanism: claim.Miscounted, Events: []claim.Event{{Kind: claim.Sent}}, Text: text}
	}
	return nil
}

// runaway returns sentences about nodes that never stop sending, and about the message that they repeat the most.
func (d *diagnosis) runaway() string {
	return strings.TrimSpace(d.out.Run.Runaway + ". " + d.repeats().MostCopied())
}

// repeats counts the copies of the first messages of the run. It counts none if the run was stopped as a storm, whose
// description already names the repeated message, or if the journal does not show the contents of all messages.
func (d *diagnosis) repeats() *storm.Counter {
	if d.counter != nil {
		return d.counter
	}

	d.counter = storm.NewCounter()
	if d.out.Results.Stopped || d.usesSockets() {
		return d.counter
	}

	events := 0
	for m := range d.Messages(0, claim.Forever) {
		events++
		if events > searchedEvents {
			break
		}
		if m.Kind == trace.MessageSent {
			d.counter.Sent(m.At, &network.Message{Src: m.Src, Dest: m.Dest, Body: trace.WithoutMark(m.Body)})
		}
	}
	return d.counter
}

// circulatingValue proposes a circulating value as the cause of a failure.
func (d *diagnosis) circulatingValue() []claim.Claim {
	c := d.circulation
	if c == nil {
		return nil
	}

	return []claim.Claim{{
		Mechanism: claim.Miscounted,
		Request:   c.request,
		Effect:    claim.Effect{Sign: 1},
		Events:    []claim.Event{{Kind: claim.Sent, At: c.at}},
		Text:      c.text + " The checker found: " + d.failure,
	}}
}
