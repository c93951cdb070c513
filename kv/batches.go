package kv

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node/wire"
)

// batch is the data of a log entry for a [stateful.Machine]: transactions from one incarnation of one replica.
//
// These transactions are deduplicated by the serial numbers of their proposer, not by the sessions of clients. A client
// may therefore have any number of requests in flight and reuse its message IDs, and it leaves no state behind.
type batch struct {
	floor    uint64    // the proposer no longer waits for any request with a lower serial number
	commands []command // never empty; all have the same Origin and Incarnation
}

// batchMark is the first byte of an encoded batch. Other entries are JSON lists. It is followed by varints for
// the origin, the incarnation and the floor, and then by the serial number, length and text of each transaction.
const batchMark = 'p'

func isBatch(data []byte) bool { return len(data) > 0 && data[0] == batchMark }

func (b batch) encode() []byte {
	size := 1 + 3*binary.MaxVarintLen64
	for i := range b.commands {
		size += binary.MaxVarintLen64 + len(b.commands[i].To)
	}
	data := append(make([]byte, 0, size), batchMark)
	data = appendVarints(data, b.commands[0].Origin, b.commands[0].Incarnation, b.floor)
	for i := range b.commands {
		c := &b.commands[i]
		data = append(appendVarints(data, c.Serial, uint64(len(c.To))), c.To...)
	}
	return data
}

// decodeBatch decodes a batch. Its transactions alias data.
func decodeBatch(data []byte) (batch, error) {
	in := varintReader{rest: data[1:]}
	origin, incarnation := in.number(), in.number()
	b := batch{floor: in.number()}
	count := 0
	for ahead := in; len(ahead.rest) > 0; count++ {
		ahead.number()
		ahead.bytes()
	}
	b.commands = make([]command, 0, count)
	for len(b.commands) == 0 || len(in.rest) > 0 {
		c := command{Op: opTxn, Origin: origin, Incarnation: incarnation, Serial: in.number(), To: in.bytes()}
		b.commands = append(b.commands, c)
	}
	return b, in.err
}

// describeEntry returns the data of an ordinary entry as text.
func describeEntry(data []byte) string {
	if !isBatch(data) {
		return string(data)
	}
	b, err := decodeBatch(data)
	if err != nil {
		return err.Error()
	}
	var parts []string
	for _, c := range b.commands {
		parts = append(parts, fmt.Sprintf("%s (request %d of node %d)", c.To, c.Serial, placeOf(c.Origin)+1))
	}
	return strings.Join(parts, ", ")
}

// proposer holds the results for which one incarnation of a replica may still be waiting. It is part of the replicated
// state.
type proposer struct {
	origin, incarnation uint64
	floor               uint64     // transactions with lower serial numbers are no longer executed
	results             []executed // ordered by serial number; none is below floor
}

type executed struct {
	serial uint64
	value  wire.Raw
}

func (p *proposer) find(serial uint64) (index int, found bool) {
	return slices.BinarySearchFunc(p.results, serial, func(e executed, s uint64) int { return cmp.Compare(e.serial, s) })
}

// proposerOf returns the proposer of a command, and adds it if necessary.
func (s *store) proposerOf(c *command) *proposer {
	for _, p := range slices.Backward(s.proposers) {
		if p.origin == c.Origin && p.incarnation == c.Incarnation {
			return p
		}
	}
	p := &proposer{origin: c.Origin, incarnation: c.Incarnation}
	s.proposers = append(s.proposers, p)
	return p
}

// applyBatch executes the transactions that have not been executed before, and returns the results of all.
func (s *store) applyBatch(b batch, bug Bug) []result {
	by := s.proposerOf(&b.commands[0])
	by.floor = max(by.floor, b.floor)
	obsolete, _ := by.find(by.floor)
	by.results = by.results[obsolete:]
	results := make([]result, len(b.commands))
	for i := range b.commands {
		c := &b.commands[i]
		at, duplicate := by.find(c.Serial)
		reads, _ := s.stateMachine.Check(c.To)
		switch {
		case reads || bug == CASTwice:
			results[i] = s.perform(c)
		case duplicate:
			results[i].Value = by.results[at].value
		case c.Serial < by.floor:
			results[i] = failed(maelstrom.Timeout, "the request has expired")
		default:
			results[i] = s.perform(c)
			by.results = slices.Insert(by.results, at, executed{c.Serial, results[i].Value})
		}
	}
	return results
}

func appendProposers(data []byte, all []*proposer) []byte {
	for _, p := range all {
		data = appendVarints(data, p.origin, p.incarnation, p.floor, uint64(len(p.results)))
		for _, e := range p.results {
			data = append(appendVarints(data, e.serial, uint64(len(e.value))), e.value...)
		}
	}
	return data
}

func decodeProposers(data []byte) ([]*proposer, error) {
	var all []*proposer
	in := varintReader{rest: data}
	for len(in.rest) > 0 {
		p := &proposer{origin: in.number(), incarnation: in.number(), floor: in.number()}
		for left := in.number(); left > 0 && in.err == nil; left-- {
			p.results = append(p.results, executed{in.number(), in.bytes()})
		}
		all = append(all, p)
	}
	return all, in.err
}

func appendVarints(data []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		data = binary.AppendUvarint(data, n)
	}
	return data
}

// varintReader reads varints, and byte strings that are preceded by their length. After an error, rest is empty.
type varintReader struct {
	rest []byte
	err  error
}

var errTruncated = errors.New("the data ends in the middle of a field")

func (r *varintReader) number() uint64 {
	n, size := binary.Uvarint(r.rest)
	if size <= 0 {
		*r = varintReader{err: errTruncated}
		return 0
	}
	r.rest = r.rest[size:]
	return n
}

func (r *varintReader) bytes() []byte {
	size := r.number()
	if size > uint64(len(r.rest)) {
		*r = varintReader{err: errTruncated}
		return nil
	}
	field := r.rest[:size:size]
	r.rest = r.rest[size:]
	return field
}
