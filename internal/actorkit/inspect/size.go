package inspect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// Size returns the number of plain values, such as numbers and strings, in the output of [Append]. The entries that
// were left out of a long list or map are assumed to be as large as the average of the others.
func Size(rendered []byte) int {
	rendered = bytes.TrimSpace(rendered)
	var entries []json.RawMessage
	switch {
	case len(rendered) == 0 || string(rendered) == "null":
		return 0
	case rendered[0] == '{':
		for _, m := range membersOf(rendered) {
			entries = append(entries, []byte(m.Value))
		}
	case rendered[0] != '[' || json.Unmarshal(rendered, &entries) != nil:
		return 1
	}

	size := 0
	omitted := 0
	if last := len(entries) - 1; last >= 0 {
		if _, err := fmt.Sscanf(string(entries[last]), `"… %d more"`, &omitted); err == nil {
			entries = entries[:last]
		} else {
			omitted = 0
		}
	}
	for _, e := range entries {
		size += Size(e)
	}
	return size + max(omitted, omitted*size/max(len(entries), 1))
}

// Growing returns the path of the field that accounts for most of the growth between two renderings of a value, such as
// link.queue. It returns "" if no field has grown.
func Growing(before, after []byte) string {
	var path []string
	for growth := Size(after) - Size(before); ; {
		earlier := make(map[string]string)
		for _, m := range membersOf(before) {
			earlier[m.Name] = m.Value
		}

		most := Row{}
		largest := 0
		for _, m := range membersOf(after) {
			// A member that is new is the entry of a map, unless the whole value is new.
			if old, existed := earlier[m.Name]; existed || len(path) == 0 {
				if grown := Size([]byte(m.Value)) - Size([]byte(old)); grown > largest {
					most = m
					largest = grown
				}
			}
		}

		isMinorPart := len(path) > 0 && 2*largest <= growth
		if largest == 0 || isMinorPart {
			return strings.Join(path, ".")
		}

		path = append(path, most.Name)
		growth = largest
		before = []byte(earlier[most.Name])
		after = []byte(most.Value)
	}
}
