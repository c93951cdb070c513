package checker

import (
	"fmt"
)

// Verdict states whether a history is valid.
type Verdict uint8

// The verdicts are listed in order of increasing precedence; see [Merge]. NotJudged is the zero value.
const (
	NotJudged Verdict = iota
	Valid
	Unknown
	Invalid
)

// String returns the name of the verdict, such as "valid".
func (v Verdict) String() string {
	switch v {
	case Valid:
		return "valid"
	case Unknown:
		return "unknown"
	case Invalid:
		return "invalid"
	}
	return "not judged"
}

// MarshalJSON encodes the verdict like Maelstrom: true, false or "unknown", and null for NotJudged.
func (v Verdict) MarshalJSON() ([]byte, error) {
	switch v {
	case Valid:
		return []byte("true"), nil
	case Unknown:
		return []byte(`"unknown"`), nil
	case Invalid:
		return []byte("false"), nil
	}
	return []byte("null"), nil
}

// UnmarshalJSON decodes the output of MarshalJSON.
func (v *Verdict) UnmarshalJSON(data []byte) error {
	switch string(data) {
	case "true":
		*v = Valid
	case "false":
		*v = Invalid
	case `"unknown"`:
		*v = Unknown
	case "null":
		*v = NotJudged
	default:
		return fmt.Errorf("invalid verdict %s: expected true, false or \"unknown\"", data)
	}
	return nil
}

// Merge combines several verdicts into one. Invalid takes precedence over Unknown, and Unknown over Valid.
func Merge(parts ...Verdict) Verdict {
	whole := Valid
	for _, part := range parts {
		whole = max(whole, part)
	}
	return whole
}

// VerdictOf converts a bool to Valid or Invalid.
func VerdictOf(valid bool) Verdict {
	if valid {
		return Valid
	}
	return Invalid
}
