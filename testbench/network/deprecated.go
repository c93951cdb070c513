// Package network forwards to the package that has replaced it.
//
// Deprecated: Use eddy/testbench/cluster/network.
package network

import (
	"bytes"
	"math/rand/v2"

	"eddy/internal/text/jsontext"
	"eddy/testbench/cluster/network"
	"eddy/trace"
)

// These types have moved.
//
// Deprecated: Use eddy/testbench/cluster/network.
type (
	Clock                = network.Clock
	Config               = network.Config
	Counts               = network.Counts
	Distribution         = network.Distribution
	Fate                 = network.Fate
	Faults               = network.Faults
	Harm                 = network.Harm
	Held                 = network.Held
	Hold                 = network.Hold
	Journal              = network.Observer
	Latency              = network.Latency
	Message              = network.Message
	Network              = network.Network
	Output               = network.Output
	Parsed               = network.Parsed
	Preemption           = network.Preemption
	Receiver             = network.Receiver
	Stats                = network.Stats
	UnknownEndpointError = network.UnknownEndpointError
)

// These constants have moved.
//
// Deprecated: Use eddy/testbench/cluster/network.
const (
	Constant      = network.Constant
	Exponential   = network.Exponential
	LineForm      = network.LineForm
	SecondMessage = network.SecondMessage
	Uniform       = network.Uniform
)

// Distributions has moved.
//
// Deprecated: Use [network.Distributions].
func Distributions() []network.Distribution { return network.Distributions() }

// Hash has moved.
//
// Deprecated: Use [network.Hash].
func Hash[T string | []byte](text T) uint64 { return network.Hash(text) }

// Line has moved.
//
// Deprecated: Use [network.Line].
func Line(m *network.Message) []byte { return network.Line(m) }

// New has moved.
//
// Deprecated: Use [network.New].
func New(config network.Config, clock network.Clock, rng *rand.Rand, journal network.Observer) *network.Network {
	return network.New(config, clock, rng, journal)
}

// ParseLine has moved.
//
// Deprecated: Use [network.ParseLine].
func ParseLine(line []byte) (network.Parsed, error) { return network.ParseLine(line) }

// These constants have moved.
//
// Deprecated: Use eddy/trace.
const (
	LostInPartition = trace.LostInPartition
	LostOnTheWay    = trace.LostOnTheWay
	LostWithNode    = trace.LostWithNode
)

// LossWords has moved.
//
// Deprecated: Use [trace.LossWords].
func LossWords(why string) string { return trace.LossWords(why) }

// Abbreviate returns at most limit bytes of a text as valid UTF-8, followed by its length if it is longer.
//
// Deprecated: There is no replacement.
func Abbreviate(text []byte, limit int) string { return jsontext.Abbreviate(text, limit) }

// Fields calls f for each field of a JSON object, and reports whether the text is an object.
//
// Deprecated: Use encoding/json.
func Fields(object []byte, f func(name string, value []byte)) bool {
	return jsontext.Fields(object, func(quoted, value []byte) bool {
		name, _ := jsontext.Text(quoted)
		f(name, value)
		return true
	})
}

// IsInteger reports whether a JSON value is an integer.
//
// Deprecated: Use encoding/json.
func IsInteger(value []byte) bool {
	digits := bytes.TrimPrefix(value, []byte("-"))
	return len(digits) > 0 && len(bytes.Trim(digits, "0123456789")) == 0
}

// Text returns the content of a JSON string, and false for other values.
//
// Deprecated: Use encoding/json.
func Text(value []byte) (string, bool) { return jsontext.Text(value) }
