// Package handlers gives package task access to parts of a node, so that package node need not export them. Package
// node sets the functions.
package handlers

import "time"

var (
	// Slot returns the variable in which a *node.Node keeps the Ref of the actor that runs its handlers.
	Slot func(node any) *any
	// ReplyTimeout returns the age of a client's request from which a *node.Node drops the reply.
	ReplyTimeout func(node any) time.Duration
	// Store returns the name of the service that a node.KV calls.
	Store func(kv any) string
)
