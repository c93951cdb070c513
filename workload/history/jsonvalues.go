package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"eddy/internal/base/jsontext"
)

// readJSONValues reads a history whose operations are JSON objects that may span several lines. The objects may simply
// follow each other, or be elements of arrays. An error gives the line on which the faulty object begins.
func readJSONValues(src io.Reader, name string) (h History, assumed []string, err error) {
	text, err := io.ReadAll(src)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}

	var a assumptions
	fail := func(at int, err error) (History, []string, error) {
		return h, nil, fmt.Errorf("%s, line %d: %w", name, 1+bytes.Count(text[:at], []byte{'\n'}), err)
	}

	open := 0 // number of arrays that are still open
	for i := 0; i < len(text); {
		switch c := text[i]; {
		case strings.IndexByte(blanks, c) >= 0:
			i++
		case c == '[':
			open++
			i++
		case c == ']' && open > 0:
			open--
			i++
		default:
			end := max(jsontext.SkipValue(text, i), i+1)
			if err := appendJSONOp(&h, text[i:end], &a); err != nil {
				return fail(i, err)
			}
			i = end
		}
	}

	if open > 0 {
		return fail(len(text), fmt.Errorf("unexpected end of input: expected ']'"))
	}
	return a.whole(h, name)
}

// appendJSONOp is like appendOp for a text that may not be valid JSON.
func appendJSONOp(h *History, text []byte, a *assumptions) error {
	var value json.RawMessage
	if err := json.Unmarshal(text, &value); err != nil {
		return fmt.Errorf("the operation that starts here is not valid JSON (%w): "+
			"expected an object such as {\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"value\":null}", err)
	}
	return appendOp(h, value, a)
}
