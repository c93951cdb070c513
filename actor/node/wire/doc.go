// Package wire is the codec of Maelstrom's protocol. Each line holds one message, a JSON object:
//
//	{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1,"echo":"hello"}}
//
// The package converts lines to messages and back, and defines when two JSON values are equal:
//
//   - [Decoder.Decode] splits a line into the fields needed for routing and the raw body.
//   - [Shape.Unmarshal] decodes the fields of a body into a struct. [Unmarshal] does the same for types that are rarely
//     used.
//   - [AppendMessage] encodes a message. Its fields come from a struct, a map, raw JSON, or an [Appender]. [Encode]
//     encodes fields once so that they can be sent many times.
//   - [Canonical] returns the canonical form of a value, by which values are compared. [AppendCompact] removes white
//     space.
//
// # Guarantees
//
//   - Decode validates every byte of a line against RFC 8259 and as UTF-8. No input causes a panic.
//   - A body means what it means to encoding/json. [Shape] and [AppendMessage] list the differences.
//   - Integers are never rounded. A [Raw] keeps its bytes.
//   - An error is one line that states what was found, what was expected, and where. Decode also returns the fields
//     that it read before the error, so that the sender can get a reply.
//   - Decode does not allocate for known names, and AppendMessage does not allocate for encoded fields.
//
// If an object has a duplicate key, the last value wins, as in Maelstrom's parser. That parser also accepts an escaped
// unpaired surrogate. This package accepts one in a Raw, but not in a Go string.
//
// # Limits
//
// The package rejects lines that nest deeper than [MaxDepth]; messages without src, dest, body or type; a msg_id or
// in_reply_to that is not a 64-bit integer; and bodies in which a required field is missing. It does not limit the
// length of a line.
//
// docs/decisions/codec.md explains, with measurements, why this package does not simply use a JSON library.
//
// # Differences from encoding/json
//
// See [Shape] for the differences in reading a body, and [AppendMessage] for the differences in writing one. These
// rarer cases apply too:
//
//   - In an any, an integer beyond ±2^53, or a number beyond the range of a float64, becomes a json.Number.
//   - Text that is not Unicode, such as "\ud800", is an error in a nested value even if the text is not stored.
//   - For an embedded struct of an unexported type whose tag has a name, null is an error, and duplicate keys may be
//     one. Export the type to avoid that.
//   - [Unmarshal] resets its variable first, so the result has only what the JSON has.
//   - U+2028 and U+2029 are written without an escape, like the characters of HTML.
//
// As for encoding/json, a struct with the tag option format can be neither read nor written, and the option string also
// reads numbers such as "+1", "NaN" and "Inf".
//
// Some options of the JSON library slow down every value, so nested fields are first decoded without them. They are
// decoded again after a duplicate key, an integer that a float64 might round, or a flaw in the Go type, such as a
// malformed tag. An UnmarshalJSON method may therefore be called more than once.
package wire
