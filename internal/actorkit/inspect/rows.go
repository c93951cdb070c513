package inspect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
)

// Row is one field of a rendered value, for display as text.
type Row struct {
	Parent string // the path of the struct that has the field, such as link.peer; empty for the value itself
	Name   string
	Value  string // JSON
}

// inlineBytes is the size up to which an object stays in one row.
const inlineBytes = 60

// Rows flattens the output of [Append] into a row for each field, in order. Small objects and maps of plain values stay
// in one row, and pointers back to an enclosing struct are left out.
func Rows(rendered []byte) []Row { return appendRows(nil, "", "", rendered) }

func appendRows(rows []Row, parent, name string, value []byte) []Row {
	members := membersOf(value)
	nested := slices.ContainsFunc(members, func(m Row) bool {
		return strings.HasPrefix(m.Value, "{") || strings.HasPrefix(m.Value, "[")
	})
	isPlainMap := !nested && len(members) > 16

	switch {
	case name == "" && string(value) == "null", string(value) == `"… (cycle)"`:
		return rows
	case name == "" && len(members) == 0:
		return append(rows, Row{"", "(value)", string(value)})
	case name != "" && (len(members) == 0 || len(value) <= inlineBytes || isPlainMap):
		return append(rows, Row{parent, name, string(value)})
	}

	for _, m := range members {
		rows = appendRows(rows, strings.TrimPrefix(parent+"."+name, "."), m.Name, []byte(m.Value))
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
		members = append(members, Row{"", name.(string), string(member)})
	}
	return members
}

// Changes returns a row for each field whose value differs, in the form "before → after".
func Changes(before, after []Row) (changed []Row) {
	const absent = "(none)"
	parentsBefore := parentsOf(before)
	parentsAfter := parentsOf(after)
	before = unfold(before, parentsAfter)
	after = unfold(after, parentsBefore)

	old := make(map[[2]string]string)
	for _, r := range before {
		old[r.key()] = r.Value
	}

	for _, r := range after {
		was, existed := old[r.key()]
		delete(old, r.key())
		if !existed {
			was = absent
		}
		if was != r.Value {
			changed = append(changed, Row{r.Parent, r.Name, change(was, r.Value)})
		}
	}

	for _, r := range before {
		if _, gone := old[r.key()]; gone {
			changed = append(changed, Row{r.Parent, r.Name, r.Value + " → " + absent})
		}
	}
	return changed
}

// parentsOf returns the paths of all objects whose members have rows of their own.
func parentsOf(rows []Row) map[string]bool {
	parents := make(map[string]bool)
	for _, r := range rows {
		for path := r.Parent; path != "" && !parents[path]; path = path[:max(0, strings.LastIndexByte(path, '.'))] {
			parents[path] = true
		}
	}
	return parents
}

// unfold replaces the row of each object that is among the parents with the rows of its members. An object that grows
// or shrinks may otherwise have different rows before and after a change.
func unfold(rows []Row, parents map[string]bool) (all []Row) {
	for _, r := range rows {
		path := strings.TrimPrefix(r.Parent+"."+r.Name, ".")
		if !parents[path] || !strings.HasPrefix(r.Value, "{") {
			all = append(all, r)
			continue
		}
		for _, m := range membersOf([]byte(r.Value)) {
			all = append(all, unfold(appendRows(nil, path, m.Name, []byte(m.Value)), parents)...)
		}
	}
	return all
}

// equalShown is the largest number of equal entries that the change of a list or a map repeats.
const equalShown = 10

// change returns "before → after". For a long list, it leaves out the equal entries at both ends, and for a long map
// all.
func change(before, after string) string {
	old := entriesOf(before)
	now := entriesOf(after)
	sameKind := len(old) > 0 && len(now) > 0 && before[0] == after[0]
	if !sameKind || !json.Valid([]byte(before)) { // A view is any text.
		return before + " → " + after
	}

	all := len(old)
	same := func(a, b string) bool { return a == b && !strings.HasPrefix(a, `"…`) }
	if before[0] == '{' {
		others := slices.Clone(old)
		old = slices.DeleteFunc(old, func(e string) bool { return same(e, e) && slices.Contains(now, e) })
		now = slices.DeleteFunc(now, func(e string) bool { return same(e, e) && slices.Contains(others, e) })
	}

	for len(old) > 0 && len(now) > 0 && same(old[0], now[0]) {
		old = old[1:]
		now = now[1:]
	}
	for len(old) > 0 && len(now) > 0 && same(old[len(old)-1], now[len(now)-1]) {
		old = old[:len(old)-1]
		now = now[:len(now)-1]
	}

	if all-len(old) <= equalShown {
		return before + " → " + after
	}
	return fmt.Sprintf("%c%s%c → %[1]c%[4]s%[3]c (and %[5]d equal entries)",
		before[0], strings.Join(old, ","), before[len(before)-1], strings.Join(now, ","), all-len(old))
}

// entriesOf returns the elements of a JSON list, or the members of an object with their names.
func entriesOf(value string) (all []string) {
	for part := jsontext.In([]byte(value)); part.Next(); {
		if part.Name == nil {
			all = append(all, string(part.Value))
		} else {
			all = append(all, fmt.Sprintf(`"%s":%s`, part.Name, part.Value))
		}
	}
	return all
}

func (r Row) key() [2]string { return [2]string{r.Parent, r.Name} }
