package remote

import (
	"fmt"

	"github.com/nats-io/nats.go"
)

// A message between nodes that exceeds the server's payload limit is sent in parts on the same subject. The header
// Eddy-Part holds three numbers: the message's sequence number, the part's index, and the total number of parts. NATS
// preserves the order of a sender's messages, but may lose some.
const (
	partHeader    = "Eddy-Part"
	partHeaderMax = 128      // bytes reserved for the header, which counts as payload
	messageMax    = 64 << 20 // maximum message size, equal to a node's line limit
)

// split returns the messages that carry a body from one node to another.
func split(subject string, body []byte, payloadMax, number int) []*nats.Msg {
	if len(body) <= payloadMax {
		return []*nats.Msg{{Subject: subject, Data: body}}
	}

	size := max(1, payloadMax-partHeaderMax)
	parts := make([]*nats.Msg, (len(body)+size-1)/size)
	for i := range parts {
		parts[i] = &nats.Msg{
			Subject: subject,
			Data:    body[i*size : min(len(body), (i+1)*size)],
			Header:  nats.Header{partHeader: {fmt.Sprint(number, i, len(parts))}},
		}
	}
	return parts
}

// partial is a message whose first parts have arrived.
type partial struct {
	number, next int
	body         []byte
}

// add adds a part. It returns the body after the last part, and an error if a part before this one is missing.
func (p *partial) add(m *nats.Msg) (body []byte, err error) {
	var number, i, count int
	if _, err := fmt.Sscan(m.Header.Get(partHeader), &number, &i, &count); err != nil {
		return nil, fmt.Errorf("its header %s is invalid: %w", partHeader, err)
	}

	if i == 0 {
		*p = partial{number: number}
	}
	if number != p.number || i != p.next || len(p.body)+len(m.Data) > messageMax {
		*p = partial{next: -1}
		return nil, fmt.Errorf("NATS lost part of it, or it is larger than %d MiB", messageMax>>20)
	}

	p.next++
	p.body = append(p.body, m.Data...)
	if p.next < count {
		return nil, nil
	}

	body = p.body
	*p = partial{next: -1}
	return body, nil
}
