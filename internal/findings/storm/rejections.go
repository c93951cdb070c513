package storm

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/workload/report"
)

// rejections counts the requests of one flow that got the same error, whether or not their bodies are equal.
type rejections struct {
	*flow
	order int    // the number of kinds of rejections before this one; used to break ties
	err   string // the code and the name of the error
	total int
	keys  map[string]*rejectedKey // the first keysMax keys that the requests named
}

type rejectionKind struct {
	flowKey
	err string
}

// rejectedKey counts the rejections that concern one key of a store.
type rejectedKey struct {
	name  string
	count int
	// held and from are the values that the store compared for the last cas, escaped as in a JSON string.
	held, from []byte
	unchanged  int // the number of consecutive rejections, up to the last one, that found held
}

// These constants limit the memory for rejections, and the number of keys that a description names.
const (
	kindsMax  = 1 << 10
	keysMax   = 1 << 10
	keysShown = 3
)

// addRejection counts an error reply to a request with the content c. text is the reply's "text" field.
func (t *tally) addRejection(c *content, err string, text []byte) {
	kind := rejectionKind{c.flowKey, err}
	r := t.rejected[kind]
	if r == nil {
		if t.flows[c.flowKey] == nil || len(t.rejected) == kindsMax {
			return
		}
		r = &rejections{flow: t.flows[c.flowKey], order: len(t.rejected), err: err, keys: make(map[string]*rejectedKey)}
		t.rejected[kind] = r
	}
	r.total++

	k := r.keys[c.storeKey]
	if k == nil {
		if c.storeKey == "" || len(r.keys) == keysMax {
			return
		}
		k = &rejectedKey{name: c.storeKey}
		r.keys[k.name] = k
	}
	k.count++

	held, from := compared(text)
	if !bytes.Equal(held, k.held) {
		k.held = append(k.held[:0], held...)
		k.unchanged = 0
	}
	k.from = append(k.from[:0], from...)
	k.unchanged++
	if held != nil {
		t.stuck = max(t.stuck, k.unchanged)
	}
}

// compared returns the two values in the text with which a store rejects a cas. It returns nil for other texts, and if
// the values cannot be told apart.
func compared(text []byte) (held, from []byte) {
	separator := []byte(" is not ")
	values, isCAS := bytes.CutPrefix(text, []byte(`"current value `))
	held, from, found := bytes.Cut(values, separator)
	if !isCAS || !found || bytes.Contains(from, separator) {
		return nil, nil
	}
	return held, bytes.TrimSuffix(from, []byte(`"`))
}

// mostRejected returns the most frequent kind of rejection of a node's requests, provided that there is at least one
// for every four of the given number of messages. Rejected reads count only if no other kind is that frequent, because
// a loop may well read a missing key before it fails to create it. It returns nil if there is no such kind.
func (t *tally) mostRejected(node string, messages int) (top *rejections) {
	rank := func(r *rejections) int {
		if r.typ == "read" {
			return 0
		}
		return 1
	}

	for _, r := range t.rejected {
		if r.src != node || r.total < copiesMin || 4*r.total < messages {
			continue
		}
		if top == nil || cmp.Or(rank(r)-rank(top), r.total-top.total, top.order-r.order) > 0 {
			top = r
		}
	}
	return top
}

// describe returns sentences about the rejections, without the final full stop. key is passed to details.
func (r *rejections) describe(key string) string {
	return fmt.Sprintf("%s sent at least %s %s requests to %s %s, and at least %s of them were rejected with %s%s",
		r.src, report.Grouped(r.count), r.typ, r.dest, r.span, report.Grouped(r.total), r.err, r.details(key))
}

// details returns sentences about the keys and the values of the rejected requests, each preceded by a full stop. If
// key is not empty, they concern only that key.
func (r *rejections) details(key string) string {
	keys := slices.SortedFunc(maps.Values(r.keys), func(a, b *rejectedKey) int {
		return cmp.Or(b.count-a.count, cmp.Compare(a.name, b.name))
	})
	keys = slices.DeleteFunc(keys, func(k *rejectedKey) bool { return key != "" && k.name != key })
	if len(keys) == 0 {
		return ""
	}

	if k := keys[0]; len(k.held) > 0 {
		held, from := nearDifference(jsontext.Unescape(k.held), jsontext.Unescape(k.from))
		text := fmt.Sprintf(`. In %s's last rejected cas of key %s, "from" was %s, but the store had %s`,
			r.src, keyName(k.name), from, held)
		if k.unchanged >= copiesMin {
			text += fmt.Sprintf(". It had that same value in at least the last %s of %s's rejections for that key",
				report.Grouped(k.unchanged), r.src)
		}
		return text
	}
	if key != "" {
		return ""
	}

	var names []string
	for _, k := range keys[:min(len(keys), keysShown)] {
		names = append(names, keyName(k.name))
	}
	return ". The keys of the rejected requests include " + strings.Join(names, ", ")
}

// nearDifference shortens two long values to the part around their first difference.
func nearDifference(a, b string) (string, string) {
	const before, length = 24, 60
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}

	start := 0
	if max(len(a), len(b)) > length {
		start = max(0, same-before)
	}

	clip := func(value string) string {
		value = value[start:]
		if len(value) > length {
			value = value[:length] + "…"
		}
		if start > 0 {
			value = "…" + value
		}
		return report.Printable(strings.ToValidUTF8(value, ""))
	}
	return clip(a), clip(b)
}
