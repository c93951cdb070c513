package kvstore

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node/wire"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/varint"
)

// Batch is the data of a log entry for a [stateful.Machine]: transactions from one incarnation of one replica.
//
// These transactions are deduplicated by the serial numbers of their proposer, not by the sessions of clients. A client
// may therefore have any number of requests in flight and reuse its message IDs, and it leaves no state behind.
type Batch struct {
	Floor    uint64    // the proposer no longer waits for any request with a lower serial number
	Commands []Command // never empty; all have the same Origin and Incarnation
}

// batchMark is the first byte of an encoded batch. Other entries are JSON lists. It is followed by varints for
// the origin, the incarnation and the floor, and then by the serial number, length and text of each transaction.
const batchMark = 'p'

func isBatch(data []byte) bool { return len(data) > 0 && data[0] == batchMark }

// Encode returns the data of the batch's log entry.
func (b Batch) Encode() []byte {
	size := 1 + 3*binary.MaxVarintLen64
	for i := range b.Commands {
		size += binary.MaxVarintLen64 + len(b.Commands[i].To)
	}

	data := append(make([]byte, 0, size), batchMark)
	data = varint.Append(data, b.Commands[0].Origin, b.Commands[0].Incarnation, b.Floor)
	for i := range b.Commands {
		c := &b.Commands[i]
		data = append(varint.Append(data, c.Serial, uint64(len(c.To))), c.To...)
	}
	return data
}

// decodeBatch decodes a batch. Its transactions alias data.
func decodeBatch(data []byte) (Batch, error) {
	in := varint.Reader{Rest: data[1:]}
	origin := in.Number()
	incarnation := in.Number()
	b := Batch{Floor: in.Number()}

	count := 0
	for ahead := in; len(ahead.Rest) > 0; count++ {
		ahead.Number()
		ahead.Bytes()
	}

	b.Commands = make([]Command, 0, count)
	for len(b.Commands) == 0 || len(in.Rest) > 0 {
		c := Command{Op: OpTxn, Origin: origin, Incarnation: incarnation, Serial: in.Number(), To: in.Bytes()}
		b.Commands = append(b.Commands, c)
	}
	return b, in.Err
}

// DescribeEntry returns the data of an ordinary entry as text.
func DescribeEntry(data []byte) string {
	if !isBatch(data) {
		return string(data)
	}
	b, err := decodeBatch(data)
	if err != nil {
		return err.Error()
	}

	var parts []string
	for _, c := range b.Commands {
		parts = append(parts, fmt.Sprintf("%s (request %d of node %d)", c.To, c.Serial, raftid.NodeIndex(c.Origin)+1))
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
	return slices.BinarySearchFunc(p.results, serial, func(e executed, s uint64) int {
		return cmp.Compare(e.serial, s)
	})
}

// proposerOf returns the proposer of a command, and adds it if necessary.
func (s *Store) proposerOf(c *Command) *proposer {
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
func (s *Store) applyBatch(b Batch, bug Bug) []Result {
	p := s.proposerOf(&b.Commands[0])
	p.floor = max(p.floor, b.Floor)
	obsolete, _ := p.find(p.floor)
	p.results = p.results[obsolete:]

	results := make([]Result, len(b.Commands))
	for i := range b.Commands {
		c := &b.Commands[i]
		at, duplicate := p.find(c.Serial)
		reads, _ := s.StateMachine.Check(c.To)
		switch {
		case reads || bug == casTwice:
			results[i] = s.Perform(c)
		case duplicate:
			results[i].Value = p.results[at].value
		case c.Serial < p.floor:
			results[i] = Failure(maelstrom.Timeout, "the request has expired")
		default:
			results[i] = s.Perform(c)
			p.results = slices.Insert(p.results, at, executed{c.Serial, results[i].Value})
		}
	}
	return results
}

// AppendProposers encodes the only part of a store that the snapshot of a stateful machine needs.
func (s *Store) AppendProposers(data []byte) []byte {
	for _, p := range s.proposers {
		data = varint.Append(data, p.origin, p.incarnation, p.floor, uint64(len(p.results)))
		for _, e := range p.results {
			data = append(varint.Append(data, e.serial, uint64(len(e.value))), e.value...)
		}
	}
	return data
}

// RestoreProposers returns a store with the proposers that AppendProposers has encoded.
func RestoreProposers(data []byte) (*Store, error) {
	s := New()
	in := varint.Reader{Rest: data}
	for len(in.Rest) > 0 {
		p := &proposer{origin: in.Number(), incarnation: in.Number(), floor: in.Number()}
		for left := in.Number(); left > 0 && in.Err == nil; left-- {
			p.results = append(p.results, executed{in.Number(), in.Bytes()})
		}
		s.proposers = append(s.proposers, p)
	}
	return s, in.Err
}
