package set

import (
	"encoding/json"
	"fmt"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Unknown describes values that reads returned although no client added them. Maelstrom ignores them.
type Unknown struct {
	Count int               `json:"count"`
	Some  []json.RawMessage `json:"some"` // the first few
	First *checker.Event    `json:"first"`
	// Altered is set if Some[0] differs from an added value only in its type, such as "7" and 7. It holds the added
	// value.
	Altered json.RawMessage `json:"altered,omitempty"`
}

// unknownShown bounds the length of Some.
const unknownShown = 5

// unknown returns the values that no client added, in the order of the reads, or nil.
func (f *setFold) unknown(h history.History) *Unknown {
	var s *Unknown
	for id, at := range f.firstSeen {
		if f.added[id] != none || at == none {
			continue
		}
		if s == nil {
			s = &Unknown{First: checker.EventOf(h[at])}
			s.Altered = f.alteredFrom(f.values.Value(int32(id)))
		}
		if s.Count++; len(s.Some) < unknownShown {
			s.Some = append(s.Some, f.values.Value(int32(id)))
		}
	}
	return s
}

// alteredFrom returns the added value that equals value except for its type: 7 for "7", "7" for 7.
func (f *setFold) alteredFrom(value json.RawMessage) json.RawMessage {
	for _, id := range f.elements {
		added := f.values.Value(id)
		if string(value) != string(added) && strings.Trim(string(value), `"`) == strings.Trim(string(added), `"`) {
			return added
		}
	}
	return nil
}

// text returns the warning.
func (s *Unknown) text(loc report.Locator) string {
	text := fmt.Sprintf("Reads returned %s that no client added: %s, first to %s.", report.Plural(s.Count, "value", "values"), examples(s.Some), loc.Operation(s.First))
	if s.Altered != nil {
		text += fmt.Sprintf(" The client added %s: a node must not turn %s into %s.", s.Altered, report.TypeOf(s.Altered), report.TypeOf(s.Some[0]))
	}
	return text + " Maelstrom ignores this."
}
