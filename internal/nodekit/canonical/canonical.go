// Package canonical gives equal JSON values the same text. Histories and Maelstrom's stores share this notion of
// equality, which eddy/workload/history.Canonical describes.
package canonical

import (
	"encoding/json"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// Of returns the canonical form of a value. Empty input is null, and input that is not JSON is returned unchanged.
func Of(raw []byte) string {
	if jsontext.IsPlainInteger(raw) {
		return string(raw)
	}
	if len(raw) == 0 {
		return "null"
	}
	if !IsJSON(raw) {
		return string(raw)
	}
	return string(jsontext.AppendCanonical(make([]byte, 0, len(raw)), raw))
}

// IsJSON is equivalent to json.Valid, but several times faster for input that the stricter wire.Valid accepts.
func IsJSON(text []byte) bool { return wire.Valid(text) || json.Valid(text) }
