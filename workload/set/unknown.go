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
	Some  []json.RawMessage `json:"some"` // the first few of these values
	First *checker.Event    `json:"first"`
	// Altered is set if Some[0] differs from an added value only in its type, such as "7" and 7. It holds the added
	// value.
	Altered json.RawMessage `json:"altered,omitempty"`
}

// unknownShown limits the length of Unknown.Some.
const unknownShown = 5

// unknown collects the values that reads returned although no client added them, in order of first appearance. It
// returns nil if there are none.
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
		s.Count++
		if len(s.Some) < unknownShown {
			s.Some = append(s.Some, f.values.Value(int32(id)))
		}
	}
	return s
}

// alteredFrom returns an added value that differs from value only in its JSON type, such as 7 for "7" or "7" for 7. It
// returns nil if there is none.
func (f *setFold) alteredFrom(value json.RawMessage) json.RawMessage {
	for _, id := range f.elements {
		added := f.values.Value(id)
		if string(value) != string(added) && strings.Trim(string(value), `"`) == strings.Trim(string(added), `"`) {
			return added
		}
	}
	return nil
}

// text formats the finding as a warning for the report.
func (s *Unknown) text(loc report.Locator) string {
	text := fmt.Sprintf("Reads returned %s that no client added: %s. The first was returned to %s.",
		report.Plural(s.Count, "value", "values"), examples(s.Some), loc.Operation(s.First))
	if s.Altered != nil {
		text += fmt.Sprintf(" The client added %s: a node must not turn %s into %s.",
			s.Altered, report.TypeOf(s.Altered), report.TypeOf(s.Some[0]))
	}
	return text + " Maelstrom ignores this."
}
