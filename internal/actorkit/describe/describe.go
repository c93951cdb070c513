// Package describe lets Eddy's services write their traces in the terms of their protocols. A [Description] is the text
// and the facts of one message, and [Decisions] logs changes such as a new leader.
//
// A message with nothing to hide or decode needs only a method View, as the messages of users do; see actor.Viewer.
package describe

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
)

// Message is a message whose fields would mean little to a reader. Its facts take their place in a record's body.
type Message interface{ Describe(d *Description) }

type viewer interface{ View() string }

// Pair holds the two arguments of a message from actor.With. Its description consists of theirs.
type Pair struct{ Value, Argument any }

// Supports reports whether a message can describe itself.
func Supports(message any) bool {
	switch message.(type) {
	case Message, viewer:
		return true
	}
	return false
}

// Description is a line of text about a message, and the same facts as JSON. It belongs to one goroutine.
type Description struct {
	Nodes []string // the IDs of the cluster's nodes
	Limit int      // the size of a body, from which the lengths of lists and of the text are derived
	// Encoded is set by a message that is unreadable on the wire, so that its facts replace the body there too.
	Encoded bool

	text  []byte
	facts jsontext.Object // without the closing brace
}

// Set replaces the description with that of a message. A panic of the message becomes part of the text, because tracing
// must not change what an actor does.
func (d *Description) Set(message any) {
	d.text = d.text[:0]
	d.facts = append(d.facts[:0], '{')
	d.Encoded = false

	defer func() {
		if value := recover(); value != nil {
			d.text = fmt.Appendf(d.text[:0], "the message's View panicked: %v", value)
			d.facts = d.facts[:1]
		}
	}()
	d.Include(message)
}

// Include adds the description of a message that the current one wraps.
func (d *Description) Include(message any) {
	switch m := message.(type) {
	case Message:
		m.Describe(d)
	case Pair:
		d.Include(m.Value)
		d.Include(m.Argument)
	case viewer:
		d.beginClause()
		d.text = append(d.text, prose.Truncate(m.View(), 2*d.Limit)...)
	}
}

// Text returns the clauses, separated by semicolons.
func (d *Description) Text() string {
	return prose.Truncate(strings.TrimSuffix(string(d.text), ":"), 2*d.Limit)
}

// AppendFacts appends the facts as an object of at most Limit bytes, or nothing if there are none.
func (d *Description) AppendFacts(dst []byte) []byte {
	if len(d.facts) <= len("{") {
		return dst
	}
	return jsontext.AppendShortened(dst, append(d.facts, '}'), d.Limit)
}

// Add adds a clause, such as "[vote] for {candidate} in term {term}". A name in braces is replaced by the next
// argument, which also becomes the fact of that name. A word in brackets stays in the text, and becomes a fact that is
// true. A clause that ends with a colon introduces the next one.
func (d *Description) Add(format string, args ...any) {
	d.beginClause()
	for {
		start := strings.IndexAny(format, "{[")
		end := strings.IndexAny(format, "}]")
		if start < 0 {
			d.text = append(d.text, format...)
			return
		}

		name := format[start+1 : end]
		d.text = append(d.text, format[:start]...)
		d.facts = d.facts.Name(name)
		if format[start] == '[' {
			d.text = append(d.text, name...)
			d.facts = append(d.facts, "true"...)
		} else {
			d.value(args[0])
			args = args[1:]
		}
		format = format[end+1:]
	}
}

// AddIf calls Add if the condition holds.
func (d *Description) AddIf(condition bool, format string, args ...any) {
	if condition {
		d.Add(format, args...)
	}
}

// Outcome adds a clause about an operation, followed by its error if it has failed.
func (d *Description) Outcome(err error, format string, args ...any) {
	d.Add(format+":", args...)
	d.AddIf(err == nil, "[ok]")
	d.AddIf(err != nil, "failed with {error}", err)
}

// Each describes the first of n parts, as many as fit. Their facts become a list of objects with the given name.
func (d *Description) Each(name string, n int, part func(i int)) {
	if n == 0 {
		return
	}

	d.facts = append(d.facts.Name(name), '[')
	for i := range n {
		if len(d.text) > d.Limit {
			d.Add("and " + strconv.Itoa(n-i) + " more")
			d.facts = append(d.facts, jsontext.More(n-i)+","...)
			break
		}
		d.facts = append(d.facts, '{')
		part(i)
		d.facts = append(d.facts, "},"...)
	}
	d.facts[len(d.facts)-1] = ']'
}

// Node is an argument of [Description.Add] that names a node by its index. So does each element of Nodes.
type (
	Node  int
	Nodes []int64
)

func (n Node) name(ids []string) string {
	if n < 0 || int(n) >= len(ids) {
		return "node " + strconv.Itoa(int(n))
	}
	return ids[n]
}

func (d *Description) beginClause() {
	switch n := len(d.text); {
	case n == 0:
	case d.text[n-1] == ':':
		d.text = append(d.text, ' ')
	default:
		d.text = append(d.text, "; "...)
	}
}

// value appends an argument to the text and to the facts.
func (d *Description) value(arg any) {
	start := len(d.text)
	switch v := arg.(type) {
	case int, int64, uint32, uint64:
		d.text = fmt.Append(d.text, v)
		d.facts = append(d.facts, d.text[start:]...)
	case json.RawMessage:
		if !jsontext.IsOneLine(v) {
			d.value(string(v[:min(len(v), d.Limit)]))
			return
		}
		d.text = jsontext.AppendShortened(d.text, v[jsontext.SkipSpace(v, 0):], d.Limit*3/4)
		d.facts = append(d.facts, d.text[start:]...)
	case []json.RawMessage:
		d.list(len(v), func(i int) any { return v[i] })
	case Node:
		d.value(v.name(d.Nodes))
	case Nodes:
		d.list(len(v), func(i int) any { return Node(v[i]) })
	default:
		text := prose.Truncate(fmt.Sprint(v), d.Limit/2)
		d.text = append(d.text, text...)
		d.facts = jsontext.AppendString(d.facts, text)
	}
}

func (d *Description) list(n int, element func(i int) any) {
	d.facts = append(d.facts, '[')
	start := len(d.text)
	for i := range n {
		if i > 0 {
			d.text = append(d.text, ", "...)
			d.facts = append(d.facts, ',')
		}
		if len(d.text)-start > d.Limit/2 {
			d.text = fmt.Appendf(d.text, "and %d more", n-i)
			d.facts = append(d.facts, jsontext.More(n-i)...)
			break
		}
		d.value(element(i))
	}
	d.facts = append(d.facts, ']')
}
