// Package handlers gives package task access to parts of a node, so that package node need not export them. Package
// node sets the functions.
package handlers

import (
	"fmt"

	"eddy/actor"
)

// ErrInputEnded is the error of calls that cannot get a reply because the node's input has ended. The outcome is
// indefinite: the request may have taken effect.
var ErrInputEnded = fmt.Errorf("the input has ended: %w", actor.ErrTimeout)

// Closed is the value in a node's [Slot] once its service has returned.
type Closed struct{}

var (
	// Slot returns the variable in which a *node.Node keeps the Ref of the actor that runs its handlers.
	Slot func(node any) *any
	// Store returns the name of the service that a node.KV calls.
	Store func(kv any) string
)
