package timeline

import (
	"bytes"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/payload"
	"eddy/trace"
)

// This file finds out where the messages of an unknown program hold the clients' values. These values are small
// numbers, so a sequence number or a count of hops often equals one of them.

// A path names a position in a message by the steps that lead to it, as in ".batch[].value". Fields that are named
// after a number or a node all have the same step, because such names are data.
const (
	elementStep = "[]"
	dataStep    = ".*"
	nameStep    = "{}" // the name of such a field, rather than its value
)

// eachScalar calls f with the path of each scalar in a body, except those in the protocol's own fields. The path is
// valid only during the call.
func eachScalar(body []byte, f func(path, scalar []byte)) {
	var walk func(path, text []byte)
	walk = func(path, text []byte) {
		if !payload.IsContainer(text) {
			f(path, text)
			return
		}
		for part := jsontext.In(text); part.Next(); {
			switch name := string(part.Name); {
			case part.Name == nil:
				walk(append(path, elementStep...), part.Value)
			case len(path) == 0 && trace.IsProtocolField(part.Name):
			case isNumber(strings.TrimPrefix(name, "n")):
				f(append(path, nameStep...), part.Name)
				walk(append(path, dataStep...), part.Value)
			default:
				walk(append(append(path, '.'), name...), part.Value)
			}
		}
	}
	walk(make([]byte, 0, 64), body)
}

// These constants limit the values and the paths that valuePaths compares.
const (
	sampleValuesMax = 200
	pathsMax        = 1000
)

// valuePaths returns the paths at which nodes pass on the values that they get from clients. A path counts if it has
// nearly as many of these values as the best one. A counter matches only the few values that it passes at the right
// node and time.
func valuePaths(r *trace.Run) (map[string]bool, error) {
	origins := make(map[string]string)        // the node that got each value from a client
	found := make(map[string]map[string]bool) // the values that their origins sent, keyed by path
	err := r.EachMessage(func(m *trace.Message) error {
		switch {
		case m.Kind != trace.MessageSent || !wire.IsNode(m.Dest):
		case wire.IsClient(m.Src):
			for _, field := range r.Values {
				if value := jsontext.Field(m.Body, field); value != nil && len(origins) < sampleValuesMax {
					origins[string(bytes.Trim(value, `"`))] = m.Dest
				}
			}
		case wire.IsNode(m.Src):
			eachScalar(m.Body, func(path, scalar []byte) {
				if scalar = bytes.Trim(scalar, `"`); origins[string(scalar)] != m.Src {
					return
				}
				if found[string(path)] == nil && len(found) < pathsMax {
					found[string(path)] = make(map[string]bool)
				}
				if values := found[string(path)]; values != nil {
					values[string(scalar)] = true
				}
			})
		}
		return nil
	})
	most, paths := 0, make(map[string]bool)
	for _, values := range found {
		most = max(most, len(values))
	}
	for path, values := range found {
		if 4*len(values) >= 3*most {
			paths[path] = true
		}
	}
	return paths, err
}

// isName reports whether a path leads to the name of a field.
func isName(path []byte) bool { return bytes.HasSuffix(path, []byte(nameStep)) }

// hasAt reports whether a body has a value at a path that accept allows.
func hasAt(body []byte, value string, accept func(path []byte) bool) (found bool) {
	eachScalar(body, func(path, scalar []byte) {
		equal := string(scalar) == value || isName(path) && quote(string(scalar)) == value
		found = found || equal && accept(path)
	})
	return found
}
