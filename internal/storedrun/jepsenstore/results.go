package jepsenstore

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Thrown is an exception in one of Maelstrom's checkers.
type Thrown struct {
	Checker string
	Message string // the start of its first line
	Result  string // the checker's whole result, as JSON
}

// DecodeResults decodes the JSON form of [ResultsFile], which has the result of each of Maelstrom's checkers. Jepsen
// turns an exception in any of them, even in one that only draws plots, into an unknown verdict for the whole run.
// DecodeResults leaves such checkers out of the results and the verdict. If the workload's checker is among them, the
// field Workload is nil.
func DecodeResults(w *workload.Workload, text []byte) (r checker.Results, thrown []Thrown, err error) {
	var parts map[string]json.RawMessage
	if err := json.Unmarshal(text, &parts); err != nil {
		return r, nil, err
	}

	verdict := checker.Valid
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		var part struct {
			Valid checker.Verdict `json:"valid?"`
		}
		_ = json.Unmarshal(parts[name], &part) // A value that is not a checker's result has no verdict.
		if part.Valid == checker.Unknown {
			if message, threw := exceptionIn(parts[name]); threw {
				thrown = append(thrown, Thrown{name, message, string(parts[name])})
				delete(parts, name)
				continue
			}
		}
		verdict = checker.Merge(verdict, part.Valid)
	}

	text, err = json.Marshal(parts)
	if err != nil {
		return r, nil, err
	}
	r, err = w.Decode(text)
	if thrown != nil {
		r.Valid = verdict
	}
	if parts["workload"] == nil {
		r.Workload = nil
	}
	return r, thrown, err
}

// exceptionIn returns the message of the first exception in the result of a checker, which may consist of the results
// of other checkers. Older versions of Jepsen store an exception as a stack trace, and newer ones as a map.
func exceptionIn(result json.RawMessage) (message string, threw bool) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(result, &fields) != nil {
		return "", false
	}
	if thrown := fields["error"]; thrown != nil && string(fields["valid?"]) == `"unknown"` {
		var chain struct {
			Via []struct{ Type, Message string }
		}
		if json.Unmarshal(thrown, &chain) == nil && len(chain.Via) > 0 {
			message = cmp.Or(chain.Via[0].Message, chain.Via[0].Type)
		} else if json.Unmarshal(thrown, &message) != nil {
			message = string(thrown)
		}
		message, _, _ = strings.Cut(strings.TrimSpace(message), "\n")
		return report.ClipRunes(message, exceptionRunesMax), true
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if message, threw = exceptionIn(fields[name]); threw {
			break
		}
	}
	return message, threw
}

// exceptionRunesMax limits the length of an exception's message in a warning.
const exceptionRunesMax = 200
