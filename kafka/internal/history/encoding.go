package history

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// A history is encoded as a JSON object that has a list of rows for each node. A row holds the ID of an incarnation,
// its number of writes, and its state.
type row [3]int64

// The states of an incarnation in a row.
const (
	stateOpen = iota
	stateSealer
	stateSealed
)

// maxPartRows is the number of rows in a part. It keeps a part below any useful limit for the size of a message.
const maxPartRows = 16

func (l *lineage) rows() (rows []row) {
	for _, s := range l.sealed {
		rows = append(rows, row{s.Incarnation, s.Writes, stateSealed})
	}
	for _, s := range l.open {
		state := int64(stateOpen)
		if s.Incarnation == l.sealer {
			state = stateSealer
		}
		rows = append(rows, row{s.Incarnation, s.Writes, state})
	}
	return rows
}

// Encode returns the history as JSON.
func (h History) Encode() []byte {
	all := make(map[string][]row)
	for node, l := range h {
		all[node] = l.rows()
	}
	text, _ := json.Marshal(all) // cannot fail with strings and numbers
	return text
}

// EncodeParts is like Encode, but returns short parts, which must be decoded in order.
func (h History) EncodeParts() (parts [][]byte) {
	for _, node := range slices.Sorted(maps.Keys(h)) {
		for rows := range slices.Chunk(h[node].rows(), maxPartRows) {
			text, _ := json.Marshal(map[string][]row{node: rows})
			parts = append(parts, text)
		}
	}
	return parts
}

// Decode appends an encoded history, or a part of one, to h.
func (h History) Decode(text []byte) error {
	var all map[string][]row
	if err := json.Unmarshal(text, &all); err != nil {
		return fmt.Errorf("invalid history: %w", err)
	}

	for node, rows := range all {
		l := h.getOrCreate(node)
		for _, r := range rows {
			s := Stamp{Incarnation: r[0], Writes: r[1]}
			switch r[2] {
			case stateSealed:
				l.sealed = append(l.sealed, s)
			case stateSealer:
				l.open = append(l.open, s)
				l.sealer = s.Incarnation
			default:
				l.open = append(l.open, s)
			}
		}
	}
	return nil
}
