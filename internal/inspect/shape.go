package inspect

import (
	"reflect"
	"strings"

	"eddy/internal/jsontext"
)

// shape is what the renderer needs to know about a type. Asking package reflect for it takes longer than rendering a
// value, so a trace keeps the shapes of the messages that it has seen.
type shape struct {
	omitted bool
	special bool // the type may be one that renderer.special knows
	fields  []fieldShape
}

// fieldShape describes a visible field of a struct.
type fieldShape struct {
	index int
	key   []byte // the name as JSON, with its colon
	flat  bool   // an embedded request, whose fields take its place
}

type shapes map[reflect.Type]*shape

func (s shapes) of(t reflect.Type) *shape {
	if known := s[t]; known != nil {
		return known
	}
	made := &shape{omitted: omitted(t)}
	if s[t] = made; t.Kind() != reflect.Struct {
		return made
	}
	switch t.PkgPath() {
	case "time", "eddy/actor", "errors", "fmt":
		made.special = true
	}
	for i := range t.NumField() {
		field := t.Field(i)
		if field.Name == "_" || field.Tag.Get("eddy") == "-" || omitted(field.Type) {
			continue
		}
		flat := field.Anonymous && t.NumField() == 1 && field.Type.Kind() == reflect.Struct &&
			strings.HasPrefix(field.Type.Name(), "Request[")
		made.fields = append(made.fields, fieldShape{i, append(jsontext.AppendString(nil, field.Name), ':'), flat})
	}
	return made
}
