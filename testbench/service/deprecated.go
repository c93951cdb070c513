// Package service forwards to the package that has replaced it.
//
// Deprecated: Use eddy/testbench/cluster/service.
package service

import (
	"eddy/testbench/cluster/service"
)

// These types have moved.
//
// Deprecated: Use eddy/testbench/cluster/service.
type (
	Outcome = service.Outcome
	Request = service.Request
	Service = service.Service
	Value   = service.Value
)

// Is has moved.
//
// Deprecated: Use [service.Is].
func Is(id string) bool { return service.Is(id) }

// Names has moved.
//
// Deprecated: Use [service.Names].
func Names() []string { return service.Names() }

// New has moved.
//
// Deprecated: Use [service.New].
func New(name string) service.Service { return service.New(name) }

// Parse has moved.
//
// Deprecated: Use [service.Parse].
func Parse(body []byte, known ...string) (service.Request, error) {
	return service.Parse(body, known...)
}

// ParseKV has moved.
//
// Deprecated: Use [service.ParseKV].
func ParseKV(body []byte) (service.Request, error) { return service.ParseKV(body) }

// ValueOf has moved.
//
// Deprecated: Use [service.ValueOf].
func ValueOf(text []byte) service.Value { return service.ValueOf(text) }
