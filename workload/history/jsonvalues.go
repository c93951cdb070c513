package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"eddy/internal/text/jsontext"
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
	open := 0
	for i := 0; ; {
		for i < len(text) && (strings.IndexByte(blanks, text[i]) >= 0 || text[i] == '[' || open > 0 && text[i] == ']') {
			switch text[i] {
			case '[':
				open++
			case ']':
				open--
			}
			i++
		}
		if i == len(text) {
			if open > 0 {
				return fail(len(text), fmt.Errorf("unexpected end of input: expected ']'"))
			}
			return a.whole(h, name)
		}
		end := max(jsontext.SkipValue(text, i), i+1)
		raw := text[i:end]
		var any json.RawMessage
		if err := json.Unmarshal(raw, &any); err != nil {
			return fail(i, fmt.Errorf("the operation that starts here is not valid JSON (%w): expected an object such as {\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"value\":null}", err))
		}
		if err := appendOp(&h, any, &a); err != nil {
			return fail(i, err)
		}
		i = end
	}
}
