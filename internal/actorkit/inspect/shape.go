package inspect

import (
	"reflect"
	"slices"
	"strings"

	"eddy/internal/actorkit/opaque"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/modpath"
)

// shape holds the facts about a type that the renderer needs. Asking package reflect for them takes longer than
// rendering a value, so a trace keeps the shapes of the messages that it has seen.
type shape struct {
	of      reflect.Type
	omitted bool
	shared  bool // see [shared]
	special bool // renderer.special may handle the type
	request bool // the type is a node.Request
	fields  []fieldShape
}

// fieldShape describes a visible field of a struct.
type fieldShape struct {
	index int
	shape *shape
	key   []byte // the name as JSON, with its colon
	flat  bool   // an embedded request, whose fields take its place
}

type shapes map[reflect.Type]*shape

func (s shapes) of(t reflect.Type) *shape {
	if known := s[t]; known != nil {
		return known
	}
	made := &shape{of: t, omitted: opaque.Hidden(t)}
	s[t] = made
	if t.Kind() != reflect.Struct {
		return made
	}

	made.shared = shared(t)
	made.request = t.PkgPath() == modpath.Node && strings.HasPrefix(t.Name(), "Request[")
	switch t.PkgPath() {
	case "time", modpath.Actor, "errors", "fmt", modpath.Disk:
		made.special = true
	}

	for i := range t.NumField() {
		field := t.Field(i)
		if field.Name == "_" || field.Tag.Get("eddy") == "-" || opaque.Hidden(field.Type) || isRaftTimeout(field) {
			continue
		}
		flat := field.Anonymous && t.NumField() == 1 && field.Type.Kind() == reflect.Struct &&
			strings.HasPrefix(field.Type.Name(), "Request[")
		key := append(jsontext.AppendString(nil, field.Name), ':')
		made.fields = append(made.fields, fieldShape{index: i, shape: s.of(field.Type), key: key, flat: flat})
	}
	return made
}

// isRaftTimeout reports whether a field is the timeout that the Raft library draws from crypto/rand. Package kv does
// not use it and cannot tag it, and no replay has the value of the run.
func isRaftTimeout(field reflect.StructField) bool {
	return field.Name == "randomizedElectionTimeout" && field.PkgPath == "go.etcd.io/raft/v3"
}

// shared reports whether a value of this type is meant for several goroutines: it holds a lock or an atomic value, or
// refers to locks. Reading its fields without the lock would be a data race, and iterating over a map that another
// goroutine modifies terminates the program.
func shared(t reflect.Type) bool {
	switch {
	case opaque.Synchronizes(t):
		return true
	case t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map:
		return onlyLocks(t, lockDepthMax)
	case t.Kind() == reflect.Array:
		return shared(t.Elem())
	case t.Kind() == reflect.Struct:
		for i := range t.NumField() {
			if shared(t.Field(i).Type) {
				return true
			}
		}
	}
	return false
}

// lockDepthMax is the number of nested types that onlyLocks examines. Types can be recursive.
const lockDepthMax = 5

// onlyLocks reports whether a type consists of locks and nothing else, as a slice of striped locks does. Such locks
// must protect memory outside the type. A struct that has both a lock and data is assumed to protect only that data.
func onlyLocks(t reflect.Type, depth int) bool {
	if t.PkgPath() == "sync" {
		return slices.Contains([]string{"Mutex", "RWMutex", "Cond", "Locker"}, t.Name())
	}
	if depth == 0 {
		return false
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return onlyLocks(t.Elem(), depth-1)
	case reflect.Struct:
		found := false
		for i := range t.NumField() {
			if field := t.Field(i); field.Name != "_" { // The blank fields are padding.
				found = onlyLocks(field.Type, depth-1)
				if !found {
					return false
				}
			}
		}
		return found
	}
	return false
}
