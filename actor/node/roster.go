package node

import (
	"bytes"
	"fmt"
	"slices"

	"eddy/actor/node/wire"
)

// roster is the list of nodes in a cluster, from init. It never changes.
type roster struct {
	ids       []string
	positions map[string]int // index in ids
}

func readRoster(text wire.Raw) (*roster, error) {
	var list struct {
		IDs []string `json:"node_ids" wire:"required"`
	}
	if err := wire.Unmarshal(slices.Concat([]byte(`{"node_ids":`), text, []byte{'}'}), &list); err != nil {
		return nil, err
	}
	positions := make(map[string]int, len(list.IDs))
	for i, id := range list.IDs {
		if _, twice := positions[id]; twice {
			return nil, fmt.Errorf("node_ids contains a duplicate ID")
		}
		positions[id] = i
	}
	if _, empty := positions[""]; empty {
		return nil, fmt.Errorf("a node ID is empty")
	}
	return &roster{list.IDs, positions}, nil
}

// Reader decodes input. The nodes of a Simulator can share one (see [Options]). They all receive the same list of nodes
// and the same topology, and the Reader keeps only one copy, because ten thousand copies of ten thousand IDs would
// exhaust memory. A Reader belongs to one goroutine. The zero value is ready to use.
type Reader struct {
	decoder wire.Decoder
	text    wire.Raw // JSON text of the most recent list of nodes
	roster  *roster
}

// init decodes an init. It does not parse a list of nodes that is the same as the previous one.
func (r *Reader) init(body wire.Raw) (b initBody, err error) {
	if len(r.text) > 0 {
		list, _, _ := r.decoder.Member(body, "node_ids")
		id, named, _ := r.decoder.Member(body, "node_id")
		if named && bytes.Equal(list, r.text) {
			err = wire.Unmarshal(slices.Concat([]byte(`{"node_ids":[],"node_id":`), id, []byte{'}'}), &b)
			b.NodeIDs = list
			return b, err
		}
	}
	err = wire.Unmarshal(body, &b)
	return b, err
}

// list decodes a list of nodes. It returns the previous one if the text is the same.
func (r *Reader) list(text wire.Raw) (*roster, error) {
	if len(text) > 0 && bytes.Equal(text, r.text) {
		return r.roster, nil
	}
	list, err := readRoster(text)
	if err == nil {
		r.text, r.roster = bytes.Clone(text), list
	}
	return list, err
}
