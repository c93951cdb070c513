package kv

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

const shownValues = 20

// View implements [actor.Viewer].
func (r *replica) View() string {
	role := strings.TrimPrefix(r.role.String(), "State")
	lines := []string{
		fmt.Sprintf("%s in term %d, leader %s, applied up to %d", role, r.term, r.nameOf(r.lead), r.state.applied),
	}
	if m := r.config.statefulMachine(); m != nil {
		lines = append(lines, m.View())
	}

	for _, key := range slices.Sorted(maps.Keys(r.state.store.Values)) {
		if len(lines) > shownValues {
			return strings.Join(append(lines, "…"), "\n")
		}
		lines = append(lines, fmt.Sprintf("%s = %s", key, r.state.store.Values[key]))
	}
	return strings.Join(lines, "\n")
}
