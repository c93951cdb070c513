package checker

import (
	"encoding/json"
	"slices"

	"eddy/workload/history"
)

// Interner assigns consecutive IDs, starting at 0, to distinct JSON values, so that checkers can use slices instead of
// maps and parse each value only once. Two values are equal if they have the same canonical form.
type Interner struct {
	dense  []int32 // ID+1 for each small integer, the most common kind of value; 0 if not seen
	others map[string]int32
	Texts  []string // canonical form of each value, indexed by ID
}

// ID returns the ID of a value, assigning a new one if necessary.
func (t *Interner) ID(raw json.RawMessage) int32 {
	n, small := smallIndex(raw)
	if small && n < len(t.dense) && t.dense[n] > 0 {
		return t.dense[n] - 1
	}
	if id, known := t.others[string(raw)]; known {
		return id
	}

	text := history.Canonical(raw)
	if text != string(raw) { // raw is a non-canonical spelling, such as -0
		return t.ID(json.RawMessage(text))
	}

	id := int32(len(t.Texts))
	t.Texts = append(t.Texts, text)
	if small && n < 2*len(t.Texts)+denseMin { // generated values count up from 0, so the table stays dense
		if n >= len(t.dense) {
			t.dense = slices.Grow(t.dense, n+1-len(t.dense))[:n+1]
		}
		t.dense[n] = id + 1
		return id
	}

	if t.others == nil {
		t.others = map[string]int32{}
	}
	t.others[text] = id
	return id
}

// denseMin is the length to which the table of small integers may always grow.
const denseMin = 16

// Value returns the canonical form of the value with the given ID.
func (t *Interner) Value(id int32) json.RawMessage { return json.RawMessage(t.Texts[id]) }

// Sort sorts ids by value.
func (t *Interner) Sort(ids []int32) {
	slices.SortFunc(ids, func(a, b int32) int { return history.Compare(t.Texts[a], t.Texts[b]) })
}

// smallIndex parses an integer of at most 7 digits without leading zeros.
func smallIndex(raw []byte) (int, bool) {
	if len(raw) == 0 || len(raw) > 7 {
		return 0, false
	}
	if raw[0] == '0' && len(raw) > 1 {
		return 0, false
	}

	n := 0
	for _, c := range raw {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + int(c-'0')
	}
	return n, true
}
