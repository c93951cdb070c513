package inspect

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// Row is one field of a rendered value, for display as text.
type Row struct {
	Name  string // the path of the field, such as log.first
	Value string // JSON
}

// inlineBytes is the size up to which an object stays in one row.
const inlineBytes = 60

// Rows flattens the output of [Append] into a row for each field, in order. Small objects and maps of plain values stay in
// one row.
func Rows(rendered []byte) []Row { return appendRows(nil, "", rendered) }

func appendRows(rows []Row, name string, value []byte) []Row {
	members := membersOf(value)
	nested := slices.ContainsFunc(members, func(m Row) bool { return strings.HasPrefix(m.Value, "{") || strings.HasPrefix(m.Value, "[") })
	switch {
	case name == "" && string(value) == "null":
		return rows
	case name == "" && len(members) == 0:
		return append(rows, Row{"(value)", string(value)})
	case name != "" && (len(members) == 0 || len(value) <= inlineBytes || !nested && len(members) > 16):
		return append(rows, Row{name, string(value)})
	}
	for _, m := range members {
		rows = appendRows(rows, strings.TrimPrefix(name+"."+m.Name, "."), []byte(m.Value))
	}
	return rows
}

// membersOf returns the members of a JSON object in their order, and nil for any other value.
func membersOf(value []byte) (members []Row) {
	in := json.NewDecoder(bytes.NewReader(value))
	if open, _ := in.Token(); open != json.Delim('{') {
		return nil
	}
	for in.More() {
		var member json.RawMessage
		name, err := in.Token()
		if err != nil || in.Decode(&member) != nil {
			break
		}
		members = append(members, Row{name.(string), string(member)})
	}
	return members
}

// Changes returns a row for each field whose value differs, in the form "before → after".
func Changes(before, after []Row) (changed []Row) {
	const absent = "(none)"
	old := make(map[string]string)
	for _, r := range before {
		old[r.Name] = r.Value
	}
	for _, r := range after {
		was, existed := old[r.Name]
		if delete(old, r.Name); !existed {
			was = absent
		}
		if was != r.Value {
			changed = append(changed, Row{r.Name, was + " → " + r.Value})
		}
	}
	for _, r := range before {
		if _, gone := old[r.Name]; gone {
			changed = append(changed, Row{r.Name, r.Value + " → " + absent})
		}
	}
	return changed
}
