package node

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"math/bits"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/nodestate"
)

// observations holds what a simulated node records about itself for the test bench's checks.
type observations struct {
	digest   uint64                     // checksum of the lines written so far
	open     map[requestKey]OpenRequest // client requests to which no actor has replied
	crcTable *crc32.Table
}

// requestKey identifies a client's request.
type requestKey struct {
	client string
	id     int64
}

func newObservations() *observations {
	return &observations{open: make(map[requestKey]OpenRequest), crcTable: crc32.MakeTable(crc32.Castagnoli)}
}

// OpenRequest is a client's request that a node has passed to an actor, and to which no actor has replied.
type OpenRequest struct {
	Client  string
	MsgID   int64
	Type    string
	Actor   string        // the path of the actor that received it
	Arrived time.Duration // virtual time at which the node read the request
}

// String returns the type and the id of the request, such as "broadcast c13/2".
func (r OpenRequest) String() string { return fmt.Sprintf("%s %s/%d", r.Type, r.Client, r.MsgID) }

// OpenRequests returns the requests of clients to which the node has not replied, oldest first. A reply that the node
// dropped because it was too late for the client counts as a reply.
func (s *Simulated) OpenRequests() []OpenRequest {
	return slices.SortedFunc(maps.Values(s.node.observations.open), func(a, b OpenRequest) int {
		return cmp.Or(cmp.Compare(a.Arrived, b.Arrived), cmp.Compare(a.Client, b.Client), cmp.Compare(a.MsgID, b.MsgID))
	})
}

// Digest returns a checksum of the lines that the node has written so far, and of their times. It does not depend on
// whether the node is traced.
func (s *Simulated) Digest() uint64 { return s.node.observations.digest }

// addRequest records that m was passed to an actor, if m is a client's request.
func (o *observations) addRequest(m *wire.Message, actor string, arrived time.Duration) {
	if o != nil && wantsReply(m) && wire.IsClient(m.Src) {
		o.open[requestKey{m.Src, m.MsgID}] = OpenRequest{m.Src, m.MsgID, m.Type, actor, arrived}
	}
}

// removeRequest records that the node has replied to a client's request.
func (o *observations) removeRequest(client string, id int64) {
	if o != nil {
		delete(o.open, requestKey{client, id})
	}
}

// listTailBytes is the number of bytes at the end of a long list that go into the digest. Hashing whole lists would
// make the cost of a run quadratic in its length.
const listTailBytes = 256

// addLine adds a line to the digest. If the line ends with a long list, the caller passes the list's elements, and may
// leave them out of the line.
func (o *observations) addLine(at time.Duration, line, list []byte) {
	if list != nil {
		line = list[max(0, len(list)-listTailBytes):]
	}

	sum := uint64(crc32.Checksum(line, o.crcTable)) | uint64(len(list))<<32
	mixed := bits.RotateLeft64(o.digest, 7) ^ sum
	o.digest = (mixed + uint64(at)) * 0x9e3779b97f4a7c15
}

// simObserver passes the events of a simulated node to its log, and to the test bench.
type simObserver struct {
	log  nodelog.Observer
	node *Simulated
}

func (o simObserver) Record(e *actor.Record) {
	if observe := nodestate.ObserversOf(o.node).Event; observe != nil && !o.node.killed {
		observe(e)
	}
	o.log.Record(e)
}
