// Package raftid creates and interprets the IDs by which the Raft library knows replicas.
//
// A raft ID combines a node's index with a number for its incarnation. A node draws a new number whenever
// it has forgotten votes or entries: at each start if it has no disk, and otherwise if its journal turns out to be
// empty or outdated. From Raft's point of view, the old ID has then failed permanently, and the new ID is a different
// replica. Initial members with a disk have the number 0.
package raftid

import (
	"slices"
	"strings"
)

const indexBits = 20 // enough for a million nodes, and leaves 44 bits for the incarnation

// New returns the raft ID of an incarnation of the node with the given index.
func New(index int, incarnation uint64) uint64 { return incarnation<<indexBits | uint64(index+1) }

// Random returns a new raft ID for a node, given a random number.
func Random(index int, random uint64) uint64 { return New(index, max(random>>indexBits, 1)) }

// NodeIndex returns the zero-based index of the node that a raft ID belongs to.
func NodeIndex(id uint64) int { return int(id&(1<<indexBits-1)) - 1 }

// At returns the IDs that belong to the node with the given index.
func At(ids []uint64, index int) []uint64 {
	return slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return NodeIndex(id) != index })
}

// Names lists the names of the nodes with the given indexes, for display.
func Names(nodes []string, indexes ...int) string {
	names := make([]string, len(indexes))
	for i, index := range indexes {
		names[i] = "none"
		if index >= 0 && index < len(nodes) {
			names[i] = nodes[index]
		}
	}
	return strings.Join(names, ", ")
}
