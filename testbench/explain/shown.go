package explain

import (
	"bytes"
	"encoding/json"
	"fmt"

	"eddy/internal/text/jsontext"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// shownInOtherForm explains a lost value that the read did return, but in
// another form: nested in a list or an object, or as a string. It returns "" if
// that is not the case.
func shownInOtherForm(w *checker.Witness, h history.History, nodeOf func(int) string) string {
	if w.LastMissed == nil || nodeOf == nil || w.LastMissed.Index < 0 || w.LastMissed.Index >= len(h) {
		return ""
	}
	at := w.LastMissed.Index // index of the invocation
	if pairs, err := h.Pair(); err == nil && h[at].Type == history.Invoke {
		if end, ended := pairs.Of(at); ended {
			at = end
		}
	}
	read := h[at]
	var shown []json.RawMessage
	if json.Unmarshal(read.Whole(), &shown) != nil {
		return ""
	}
	value := history.Canonical(w.Value)
	for _, each := range shown {
		form := history.Canonical(each)
		if form == value || !contains(each, value) || wasAdded(h, form) {
			continue
		}
		return fmt.Sprintf("%s, was returned by %s in another form, as %s, in a read at %s.",
			knownValue(w, nodeOf), nodeOf(read.Process), jsontext.Abbreviate(each, bodyBytesMax), report.Seconds(read.Time))
	}
	return ""
}

// contains reports whether raw is a list or an object that contains the value
// at any depth, or is a string whose text is the value.
func contains(raw json.RawMessage, value string) bool {
	raw = bytes.TrimSpace(raw)
	if len(raw) == 0 {
		return false
	}
	var inner []json.RawMessage
	switch raw[0] {
	case '"':
		var text string
		return json.Unmarshal(raw, &text) == nil && text == value
	case '[':
		if json.Unmarshal(raw, &inner) != nil {
			return false
		}
	case '{':
		var fields map[string]json.RawMessage
		if json.Unmarshal(raw, &fields) != nil {
			return false
		}
		for _, field := range fields {
			inner = append(inner, field)
		}
	}
	for _, each := range inner {
		if history.Canonical(each) == value || contains(each, value) {
			return true
		}
	}
	return false
}

func wasAdded(h history.History, value string) bool {
	for _, op := range h {
		if op.Type == history.Invoke && op.F != "read" && len(op.Value) > 0 && history.Canonical(op.Value) == value {
			return true
		}
	}
	return false
}
