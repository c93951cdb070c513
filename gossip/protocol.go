package gossip

import "eddy/actor/node/wire"

// The bodies of client requests; see broadcast and g-set in Maelstrom's doc/workloads.md.

type broadcastBody struct {
	Message wire.Raw `json:"message" wire:"required"`
}

type addBody struct {
	Element wire.Raw `json:"element" wire:"required"`
}

type topologyBody struct {
	Topology wire.Raw `json:"topology" wire:"required"` // the neighbours of every node
}
