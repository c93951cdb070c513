package trace

import (
	"bytes"
	"encoding/json"

	"eddy/internal/base/jsontext"
)

// prefixBytesMax is the length of the longest prefix of a line that is skipped.
const prefixBytesMax = 256

// unwrap removes what log collectors add to a line: a prefix, as docker compose logs writes it, a code that resets the
// colour, or the JSON object in which Docker stores each line.
func unwrap(line []byte) []byte {
	if bytes.HasPrefix(line, []byte(`{"log":`)) && jsontext.Field(line, "stream") != nil {
		var stored struct{ Log string }
		if json.Unmarshal(line, &stored) == nil {
			line = bytes.TrimRight([]byte(stored.Log), "\r\n")
		}
	}

	if !beginsObject(line) {
		start := bytes.Index(line[:min(len(line), prefixBytesMax)], []byte(`{"`))
		line = line[max(0, start):]
	}
	return bytes.TrimSuffix(line, []byte("\x1b[0m"))
}

func beginsObject(line []byte) bool {
	if len(line) == 0 || line[0] != '{' {
		return false
	}
	i := jsontext.SkipSpace(line, 1)
	return i < len(line) && line[i] == '"'
}
