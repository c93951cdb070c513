// Package picture forwards to the package that has replaced it.
//
// Deprecated: Use eddy/testbench/show/picture.
package picture

import (
	"eddy/testbench/show/picture"
)

// These types have moved.
//
// Deprecated: Use eddy/testbench/show/picture.
type (
	Event   = picture.Event
	Hop     = picture.Hop
	Lane    = picture.Lane
	Message = picture.Message
	Page    = picture.Page
	Shade   = picture.Shade
	Verdict = picture.Verdict
)

// These constants have moved.
//
// Deprecated: Use eddy/testbench/show/picture.
const (
	Clients = picture.Clients
)
