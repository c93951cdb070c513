package node

import (
	"bytes"
	"fmt"
	"slices"

	"eddy/actor/node/wire"
	"eddy/internal/nodekit/peers"
)

// roster is the list of the cluster's nodes, as given in the init message. It is immutable.
type roster struct {
	ids         []string
	positions   map[string]int // maps a node ID to its index in ids
	fingerprint string         // hash of ids
}

// maxCopiedIDs is the size of a cluster up to which each node has its own list of IDs. The copies of a simulation then
// take 64 MB, which grows with the square of the size.
const maxCopiedIDs = 2000

// forNode returns the roster for one node. [Node.IDs] hands out its list, and a service that modifies the list by
// mistake must not affect the other nodes of a simulation, as it would not affect other processes.
func (r *roster) forNode() *roster {
	if len(r.ids) > maxCopiedIDs {
		return r
	}
	return &roster{slices.Clip(slices.Clone(r.ids)), r.positions, r.fingerprint}
}

// parseRoster decodes and validates the node_ids of an init message.
func parseRoster(text wire.Raw) (*roster, error) {
	var list struct {
		IDs []string `json:"node_ids" wire:"required"`
	}
	// Decoding the list as a field makes an error name it.
	if err := wire.Unmarshal(slices.Concat([]byte(`{"node_ids":`), text, []byte{'}'}), &list); err != nil {
		return nil, err
	}

	positions := make(map[string]int, len(list.IDs))
	for i, id := range list.IDs {
		if _, duplicate := positions[id]; duplicate {
			return nil, fmt.Errorf("node_ids contains a duplicate ID")
		}
		positions[id] = i
	}
	if _, empty := positions[""]; empty {
		return nil, fmt.Errorf("node_ids contains an empty ID")
	}
	return &roster{list.IDs, positions, peers.Fingerprint(list.IDs)}, nil
}

// Reader decodes a node's input lines. The nodes of a Simulator can share one (see [Options]). They all receive the
// same list of nodes and the same topology, and the Reader decodes only one copy, because ten thousand copies of ten
// thousand IDs would exhaust memory. A Reader belongs to one goroutine. The zero value is ready to use.
type Reader struct {
	decoder    wire.Decoder
	rosterJSON wire.Raw // JSON text of the most recent list of nodes
	roster     *roster  // rosterJSON, decoded
}

// decodeInit decodes an init message. It skips parsing node_ids if the list is the same as in the previous init
// message.
func (r *Reader) decodeInit(body wire.Raw) (b initBody, err error) {
	if len(r.rosterJSON) > 0 {
		list, _, _ := r.decoder.Member(body, "node_ids")
		id, found, _ := r.decoder.Member(body, "node_id")
		if found && bytes.Equal(list, r.rosterJSON) {
			err = wire.Unmarshal(slices.Concat([]byte(`{"node_ids":[],"node_id":`), id, []byte{'}'}), &b)
			b.NodeIDs = list
			return b, err
		}
	}

	err = wire.Unmarshal(body, &b)
	return b, err
}

// decodeRoster decodes a list of nodes. It returns the cached roster if text is the same as in the previous call.
func (r *Reader) decodeRoster(text wire.Raw) (*roster, error) {
	if len(text) > 0 && bytes.Equal(text, r.rosterJSON) {
		return r.roster, nil
	}

	list, err := parseRoster(text)
	if err == nil {
		r.rosterJSON = bytes.Clone(text)
		r.roster = list
	}
	return list, err
}
