// Package anyfield finds out whether JSON that is decoded into a type can end up in an empty interface.
package anyfield

import (
	"reflect"
	"slices"
)

// In reports whether a type is an empty interface, or has one in a field or an element that the JSON library decodes.
func In(t reflect.Type) bool { return in(t, make([]reflect.Type, 0, 8)) }

// in is [In] for a type inside the enclosing ones. The search stops if a recursive type leads back to one of those.
func in(t reflect.Type, enclosing []reflect.Type) (found bool) {
	switch t.Kind() {
	case reflect.Interface:
		return t.NumMethod() == 0
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		found = !slices.Contains(enclosing, t) && in(t.Elem(), append(enclosing, t))
	case reflect.Struct:
		for i := 0; i < t.NumField() && !found; i++ {
			f := t.Field(i)
			isVisible := f.IsExported() || f.Anonymous
			found = isVisible && in(f.Type, enclosing) && f.Tag.Get("json") != "-"
		}
	}
	return found && !reflect.PointerTo(t).Implements(reflect.TypeFor[interface{ UnmarshalJSON([]byte) error }]())
}
