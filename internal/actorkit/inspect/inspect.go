// Package inspect renders any Go value as JSON of bounded size, by reflection. Traces use it for the bodies of
// messages, and the debugger for the state of actors, so a service needs no code for either.
//
// Unexported fields are included, and no method of the value is called. The output is deterministic: map keys are
// sorted, and addresses never appear. A field with the tag `eddy:"-"` is left out. So are functions, channels, and the
// handles that an actor holds on the runtime and on its log; a reference to an actor appears as "actor PATH". A struct
// with a lock or an atomic value appears as "… (shared)", because other goroutines may be modifying it; but see
// [Limits.Once].
//
// Large states are truncated, to 100 entries per list or map and 8 nesting levels. The variables of an actor.Func
// closure are not visible, and neither is a struct whose mutex is locked.
package inspect

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"eddy/internal/actorkit/opaque"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/modpath"
)

// Limits bound the rendering of a value. A string that begins with "…" marks each place where something was left out.
type Limits struct {
	Depth    int // levels of nested structs, lists and maps
	Elements int // entries of one list or map
	Bytes    int // approximate size of the whole output; the closing of open lists and objects comes on top
	// Once is for the state of an actor in a simulation or a replay that is stopped. A struct to which several pointers
	// lead is rendered only the first time. No other actor is running, so a struct with a lock or an atomic value is
	// rendered too. The program may have other goroutines, so the renderer takes the struct's mutexes, and leaves the
	// struct out if one of them is locked. A client's request is rendered with its ID.
	Once bool
}

// Append appends the JSON rendering of value to dst. The result is always valid JSON.
func Append(dst []byte, value any, limits Limits) []byte {
	r := renderer{out: dst, limits: limits, end: len(dst) + limits.Bytes, shapes: shapes{}}
	r.value(reflect.ValueOf(value), 0)
	return r.out
}

type renderer struct {
	out    []byte
	limits Limits
	shapes shapes
	end    int              // the length of out at which the renderer starts to leave things out
	path   []address        // the pointers that lead to the current value, to detect cycles
	seen   map[address]bool // with Limits.Once: the structs that have been rendered
	locked []mutex          // with Limits.Once: the mutexes of the structs around the current value

	// In a body, each field of a struct gets Limits.Bytes of its own, until out has this length. Otherwise it is 0.
	bodyEnd int
}

type address struct {
	at uintptr
	of reflect.Type
}

func (r *renderer) full() bool { return len(r.out) >= r.end }

func (r *renderer) text(s string) {
	if space := max(r.end-len(r.out), 16); len(s) > space {
		for space > 0 && !utf8.RuneStart(s[space]) {
			space--
		}
		s = s[:space] + "…"
	}
	r.out = jsontext.AppendString(r.out, s)
}

func (r *renderer) value(v reflect.Value, depth int) {
	if v.IsValid() {
		r.shaped(v, r.shapes.of(v.Type()), depth)
	} else {
		r.out = append(r.out, "null"...)
	}
}

// shaped renders a value whose shape is known.
func (r *renderer) shaped(v reflect.Value, s *shape, depth int) {
	switch kind := v.Kind(); {
	case s.omitted:
		r.out = append(r.out, "null"...)
	case s.of == reflect.TypeFor[time.Duration]():
		r.text(time.Duration(v.Int()).String())

	case kind == reflect.Bool:
		r.out = strconv.AppendBool(r.out, v.Bool())
	case v.CanInt():
		r.out = strconv.AppendInt(r.out, v.Int(), 10)
	case v.CanUint():
		r.out = strconv.AppendUint(r.out, v.Uint(), 10)
	case v.CanFloat():
		r.float(v.Float(), v.Type().Bits())
	case v.CanComplex():
		r.text(strconv.FormatComplex(v.Complex(), 'g', -1, v.Type().Bits()))
	case kind == reflect.String:
		r.text(v.String())

	case kind == reflect.Interface:
		r.value(v.Elem(), depth)
	case kind == reflect.Pointer:
		r.pointer(v, depth)

	case s.special && r.special(v):
	case s.shared && !r.limits.Once:
		r.text("… (shared)")
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 && r.bytes(v.Bytes()):
	case depth >= r.limits.Depth:
		r.text("…")

	case kind == reflect.Struct:
		r.object(v, s, depth)
	case kind == reflect.Map:
		r.entries(v, depth)
	default:
		r.list(v, depth)
	}
}

func (r *renderer) object(v reflect.Value, s *shape, depth int) {
	if s.shared && depth > 0 { // The outermost struct is the actor itself.
		defer r.unlockFrom(len(r.locked))
		if !r.lock(v) {
			r.text("… (shared)")
			return
		}
	}

	r.out = append(r.out, '{')
	r.fields(v, s, depth)
	r.out = append(r.out, '}')
}

// mutex is implemented by the standard library's mutexes.
type mutex interface {
	TryLock() bool
	Unlock()
}

// lock takes the mutexes among the fields of a struct, and reports whether all of them were free.
func (r *renderer) lock(v reflect.Value) bool {
	for i := range v.NumField() {
		field := reflect.Indirect(v.Field(i))
		if !field.CanAddr() || !opaque.Synchronizes(field.Type()) {
			continue
		}
		m, ok := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(mutex)
		if !ok || slices.Contains(r.locked, m) {
			continue
		}
		if !m.TryLock() {
			return false
		}
		r.locked = append(r.locked, m)
	}
	return true
}

// unlockFrom releases the mutexes that were taken after the first n.
func (r *renderer) unlockFrom(n int) {
	for _, m := range r.locked[n:] {
		m.Unlock()
	}
	r.locked = r.locked[:n]
}

func (r *renderer) float(f float64, bits int) {
	if math.IsInf(f, 0) || math.IsNaN(f) {
		r.text(strconv.FormatFloat(f, 'g', -1, bits))
		return
	}
	r.out = strconv.AppendFloat(r.out, f, 'g', -1, bits)
}

func (r *renderer) pointer(v reflect.Value, depth int) {
	here := address{v.Pointer(), v.Type()}
	if slices.Contains(r.path, here) {
		r.text("… (cycle)")
		return
	}

	if r.limits.Once && v.Elem().Kind() == reflect.Struct && v.Type().Elem().Size() > 0 && depth < r.limits.Depth {
		if r.seen[here] {
			r.text("… (shown above)")
			return
		}
		if r.seen == nil {
			r.seen = make(map[address]bool)
		}
		r.seen[here] = true
	}

	r.path = append(r.path, here)
	r.value(v.Elem(), depth)
	r.path = r.path[:len(r.path)-1]
}

// bytes renders a byte slice that holds JSON as that JSON, and one that holds text as a string. It reports false for
// binary data, which is rendered as a list of numbers.
func (r *renderer) bytes(b []byte) bool {
	space := max(r.end-len(r.out), 16)
	if (len(b) <= space || r.bodyEnd > 0) && jsontext.IsOneLine(b) {
		r.out = jsontext.AppendShortened(r.out, bytes.TrimSpace(b), space)
		return true
	}

	head := b[:min(len(b), space+utf8.UTFMax)]
	for i, c := range string(head) {
		isControl := c < ' ' && c != '\n' && c != '\r' && c != '\t'
		if i < space && (c == utf8.RuneError || isControl) {
			return false
		}
	}
	r.text(string(head))
	return true
}

// special renders the structs whose fields would mean nothing to a reader, and reports whether v is one of them.
func (r *renderer) special(v reflect.Value) bool {
	switch t := v.Type(); {
	case t == reflect.TypeFor[time.Time]():
		r.text(timeOf(v).UTC().Format(time.RFC3339Nano))
	case t.PkgPath() == modpath.Actor && strings.HasPrefix(t.Name(), "Ref["):
		if context := v.Field(0); context.IsNil() {
			r.out = append(r.out, "null"...)
		} else {
			id := context.Elem().FieldByName("cell").FieldByName("actor").FieldByName("id")
			r.text("actor " + id.FieldByName("path").String())
		}
	case t.PkgPath() == modpath.Disk && t.Name() == "File":
		name := cmp.Or(v.FieldByName("name").String(), "(first)")
		size := v.FieldByName("size").Int()
		r.text("file " + name + ", " + strconv.FormatInt(size, 10) + " bytes")
	case t.PkgPath() == "errors" && t.Name() == "errorString", t.PkgPath() == "fmt" && t.Name() == "wrapError":
		r.text(v.Field(0).String())
	default:
		return false
	}
	return true
}

// timeOf returns the instant of a time.Time. Package reflect does not hand out the value of an unexported field, so the
// two integers that hold the instant are copied into a new one.
func timeOf(v reflect.Value) (t time.Time) {
	to := reflect.ValueOf(&t).Elem()
	for i := range to.NumField() {
		field := reflect.NewAt(to.Field(i).Type(), to.Field(i).Addr().UnsafePointer()).Elem()
		if field.CanUint() {
			field.SetUint(v.Field(i).Uint())
		} else if field.CanInt() {
			field.SetInt(v.Field(i).Int())
		}
	}
	return t
}

// separate appends a comma unless the current list or object is still empty.
func (r *renderer) separate() {
	if last := r.out[len(r.out)-1]; last != '{' && last != '[' {
		r.out = append(r.out, ',')
	}
}

// fields appends the fields of a struct. An embedded request is flattened, because it is all that most messages hold.
func (r *renderer) fields(v reflect.Value, s *shape, depth int) {
	if s.request && r.limits.Once { // The record of a message has the ID already, but a state does not.
		r.requestID(v.FieldByName("origin"))
	}

	for i := range s.fields {
		field := &s.fields[i]
		value := v.Field(field.index)
		shape := field.shape
		if value.Kind() == reflect.Interface && !value.IsNil() {
			value = value.Elem()
			shape = r.shapes.of(value.Type())
			if shape.omitted {
				continue
			}
		}
		if field.flat {
			r.fields(value, shape, depth)
			continue
		}

		r.separate()
		end := r.end
		if r.bodyEnd > 0 {
			r.end = min(len(r.out)+r.limits.Bytes, r.bodyEnd)
		}
		if r.full() {
			r.out = append(r.out, `"…":"…"`...)
			return
		}

		r.out = append(r.out, field.key...)
		r.shaped(value, shape, depth+1)
		r.end = end
	}
}

// requestID appends the ID of a client's request as a field, given its origin. A peer's request gets none, because its
// ID in a trace is not made from its msg_id.
func (r *renderer) requestID(origin reflect.Value) {
	from := origin.FieldByName("from").String()
	if !strings.HasPrefix(from, "c") || !origin.FieldByName("wantsReply").Bool() || r.full() {
		return
	}

	r.separate()
	r.out = append(r.out, `"ID":`...)
	r.text(from + "/" + strconv.FormatInt(origin.FieldByName("id").Int(), 10))
}

func (r *renderer) list(v reflect.Value, depth int) {
	r.out = append(r.out, '[')
	elements := r.shapes.of(v.Type().Elem())
	for i := range v.Len() {
		r.separate()
		if i >= r.limits.Elements || r.full() {
			r.out = append(r.out, jsontext.More(v.Len()-i)...)
			break
		}
		r.shaped(v.Index(i), elements, depth+1)
	}
	r.out = append(r.out, ']')
}

// entry is an entry of a map with its rendered key.
type entry struct {
	name       string
	key, value reflect.Value
}

func (r *renderer) entries(v reflect.Value, depth int) {
	all := make([]entry, 0, v.Len())
	for it := v.MapRange(); it.Next(); {
		key := it.Key()
		all = append(all, entry{r.name(key, depth), key, it.Value()})
	}
	slices.SortFunc(all, func(a, b entry) int {
		switch {
		case a.key.CanInt():
			return cmp.Compare(a.key.Int(), b.key.Int())
		case a.key.CanUint():
			return cmp.Compare(a.key.Uint(), b.key.Uint())
		}
		return strings.Compare(a.name, b.name)
	})

	r.out = append(r.out, '{')
	for i, e := range all {
		r.separate()
		if i >= r.limits.Elements || r.full() {
			r.out = append(r.out, `"…":`+jsontext.More(len(all)-i)...)
			break
		}
		r.text(e.name)
		r.out = append(r.out, ':')
		r.value(e.value, depth+1)
	}
	r.out = append(r.out, '}')
}

// keyBytes bounds the rendering of a map key that is not a string.
const keyBytes = 200

// name returns the JSON object key for a map key.
func (r *renderer) name(key reflect.Value, depth int) string {
	if key.Kind() == reflect.String {
		return key.String()
	}
	sub := renderer{limits: r.limits, shapes: r.shapes, end: keyBytes, path: slices.Clip(r.path)}
	sub.value(key, depth)
	var text string
	if sub.out[0] == '"' && json.Unmarshal(sub.out, &text) == nil {
		return text
	}
	return string(sub.out)
}
