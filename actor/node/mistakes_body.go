package node

import (
	"encoding"
	"encoding/json/v2"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/opaque"
	"eddy/internal/base/panicsite"
)

// checkFields is [Node.checkBody] for a value that the program sends.
func (n *Node) checkFields(fields any) {
	switch fields.(type) {
	case nil, None, wire.Appender, wire.Raw:
	default:
		n.checkBody(reflect.TypeOf(fields))
	}
}

// checkBody warns if JSON sees none of the fields of t. It runs for each message, so it ignores the types inside t.
func (n *Node) checkBody(t reflect.Type) {
	for t.Kind() == reflect.Pointer && t.Name() == "" { // A named pointer type may point to itself.
		t = t.Elem()
	}
	if hidesAllFields(t) && n.mistakes.isNew(t) {
		const format = "the body %s has no exported field, so JSON neither reads nor writes any of its fields: " +
			"begin their names with capital letters"
		n.logMistake(panicsite.Callers().InProgram(), fmt.Sprintf(format, t))
	}
}

// checkBodiesOfRoute is [Node.checkBody] for the given types, and for all that JSON finds inside them.
func (n *Node) checkBodiesOfRoute(types ...reflect.Type) {
	add := func(t reflect.Type) {
		if !slices.Contains(types, t) {
			types = append(types, t)
		}
	}

	for i := 0; i < len(types); i++ {
		t := types[i]
		if hasCodec(t) {
			continue
		}

		switch t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			add(t.Elem())
		case reflect.Struct:
			n.checkBody(t)
			for f := range t.Fields() {
				if f.IsExported() && !isExcluded(f) {
					add(f.Type)
				}
			}
		}
	}
}

// hidesAllFields reports whether t is a struct whose data JSON ignores although the program has not asked for that.
func hidesAllFields(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}

	// A lock or a handle on the runtime is not meant to be sent.
	hasVisible, hasHidden := classifyFields(t)
	return !hasVisible && hasHidden && !hasCodec(t) && !opaque.Shareable(t)
}

// classifyFields reports whether JSON may see a field of a struct, and otherwise whether an unexported one has data.
func classifyFields(t reflect.Type) (hasVisible, hasHidden bool) {
	for i := range t.NumField() {
		f := t.Field(i)
		switch {
		case isExcluded(f):
		case f.IsExported(), f.Anonymous && f.Type.Kind() == reflect.Pointer:
			return true, false
		case f.Anonymous && f.Type.Kind() == reflect.Struct: // JSON sees its exported fields.
			visible, hidden := classifyFields(f.Type)
			if visible {
				return true, false
			}
			hasHidden = hasHidden || hidden
		default:
			hasHidden = hasHidden || f.Type.Size() > 0
		}
	}
	return false, hasHidden
}

// isExcluded reports whether the program has chosen that JSON ignores a field.
func isExcluded(f reflect.StructField) bool {
	if f.Name == "_" {
		return true
	}
	// This runs for each message that a program sends, and the search is much faster than parsing the tag.
	return strings.Contains(string(f.Tag), `"-"`) && f.Tag.Get("json") == "-"
}

// hasCodec reports whether t encodes or decodes itself.
func hasCodec(t reflect.Type) bool {
	switch reflect.Zero(reflect.PointerTo(t)).Interface().(type) {
	case wire.Appender, json.Marshaler, json.MarshalerTo, json.Unmarshaler, json.UnmarshalerFrom,
		encoding.TextMarshaler, encoding.TextAppender, encoding.TextUnmarshaler:
		return true
	}
	return false
}
