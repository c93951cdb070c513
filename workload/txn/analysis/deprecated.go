package analysis

import (
	"encoding/json"
)

// PartsOf returns the three parts of a micro-operation. It returns ok = false if mop is not a list of three values.
//
// Deprecated: Use encoding/json.
func PartsOf(mop json.RawMessage) (f, key, value json.RawMessage, ok bool) {
	var parts []json.RawMessage
	if json.Unmarshal(mop, &parts) != nil || len(parts) != 3 {
		return nil, nil, nil, false
	}
	return parts[0], parts[1], parts[2], true
}
