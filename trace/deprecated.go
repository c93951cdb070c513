package trace

import (
	"eddy/internal/text/jsontext"
)

// Field returns a field of a JSON object, or nil.
//
// Deprecated: Use encoding/json.
func Field(body []byte, name string) []byte { return jsontext.Field(body, name) }
