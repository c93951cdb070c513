package history

import (
	"bytes"
	"slices"
	"strings"
)

// restoreValues repairs a kafka history of Maelstrom 0.2.3 that was read from path. That version writes the final
// operations to history.edn with the values that they were generated with, but history.txt has their true values. If
// that file is missing or has other operations, h is unchanged, and kafka's checker explains what it needs.
func restoreValues(h History, path string) {
	base, isEDN := strings.CutSuffix(strings.TrimSuffix(path, ".gz"), ".edn")
	if !isEDN || !slices.ContainsFunc(h, hasGeneratedValue) {
		return
	}

	for _, name := range []string{base + ".txt", base + ".txt.gz"} {
		printed, _ := ReadFile(name) // After an error, there are too few operations.
		if len(printed) < len(h) || !slices.EqualFunc(h, printed[:len(h)], sameOperation) {
			continue
		}
		for i, op := range h {
			if hasGeneratedValue(op) {
				h[i].Value = printed[i].Value
				h[i].List = printed[i].List
			}
		}
		return
	}
}

// sameOperation reports whether a and b may be the same operation of a kafka run. It compares only the values of sends.
func sameOperation(a, b Op) bool {
	if a.Process != b.Process || a.Type != b.Type || a.F != b.F {
		return false
	}
	return a.F != "send" || bytes.Equal(a.Value, b.Value)
}

// hasGeneratedValue reports whether op is a successful poll without a result, or an assign whose keys are numbers
// instead of strings.
func hasGeneratedValue(op Op) bool {
	if op.F == "assign" {
		keys := op.Whole()
		return len(keys) > len("[]") && !bytes.ContainsRune(keys, '"')
	}
	return op.F == "poll" && op.Type == OK && string(op.Value) == `[["poll"]]`
}
