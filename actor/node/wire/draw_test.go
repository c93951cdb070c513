package wire

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// This file draws the types, values and bodies of the property tests in property_test.go.

// These types have methods or embedded fields that reflect.StructOf cannot give a type.
type (
	color uint8
	// optional tells null from an absent field.
	optional struct{ Text string }
	// pointerText and pointerJSON are encoded by methods with a pointer receiver.
	pointerText struct{ N int }
	pointerJSON struct{ N int }
	// level is encoded as a string, except as the key of a map.
	level int

	Labels    map[string]string
	base      struct{ A, Delta int }
	withMutex struct {
		sync.Mutex
		A int
	}
	withMap struct {
		Labels
		B bool `json:"b,string"`
	}
	withUnexported struct {
		base
		A string
	}
	withHeader struct {
		maelstrom.MessageBody
		TTL time.Duration `json:"ttl"`
	}
	onlyUnexported struct{ _ int }
	tree           struct {
		Value any     `json:"v,omitempty"`
		Kids  []*tree `json:"kids"`
	}
)

func (o *optional) UnmarshalJSON(text []byte) error { o.Text = string(text); return nil }

func (p *pointerText) MarshalText() ([]byte, error) { return fmt.Append(nil, p.N), nil }
func (p *pointerJSON) MarshalJSON() ([]byte, error) { return fmt.Append(nil, p.N), nil }

func (p *pointerText) UnmarshalText(text []byte) (err error) {
	p.N, err = strconv.Atoi(string(text))
	return err
}

func (l level) MarshalJSON() ([]byte, error) { return fmt.Appendf(nil, `"level %d"`, int(l)), nil }

func (l *level) UnmarshalJSON(text []byte) error { *l = level(len(text)); return nil }

func typesOf(values ...any) (types []reflect.Type) {
	for _, pointer := range values {
		types = append(types, reflect.TypeOf(pointer).Elem())
	}
	return types
}

var (
	leafTypes = typesOf(
		new(bool), new(string), new(int), new(int8), new(int64), new(uint16), new(uint64), new(uintptr), new(float32),
		new(float64), new(any), new(any), new(anything), new(error), new(Raw), new([]Raw), new(map[string]int64),
		new(json.Number), new(time.Duration), new(time.Time), new(netip.Addr), new([]byte), new([2]byte), new(color),
		new([]color), new(optional), new(pointerText), new(pointerJSON), new(level), new(withMutex), new(withMap),
		new(withUnexported), new(withHeader), new(onlyUnexported), new(tree), new(struct{}),
	)
	keyTypes = typesOf(
		new(string), new(string), new(int), new(uint8), new(json.Number), new(netip.Addr), new(level),
		new(time.Duration),
	)

	goNames  = []string{"A", "B", "Ab", "Delta", "Key", "Type", "Ż"}
	tagNames = []string{"", "", "", "", "a", "A", "a_b", "a-b", "delta", "key", "type", "ż", "-", "a b", "$"}
	options  = []string{
		"", "", "", "", "", "", ",omitempty", ",omitempty", ",omitzero", ",string", ",omitempty,string", ",",
		", omitempty", ",omitEmpty", ",unknown", ",omitempty,omitempty",
	}

	integers = []string{"0", "1", "7", "100", "-1", "-0", "300", "9007199254740992", "9007199254740993",
		"-9007199254740993", "18446744073709551615", "123456789012345678901234567890"}
	fractions = []string{"1.5", "1.0", "-2e3", "1e-7", "1e21", "1e39", "1e999"}
	texts     = []string{"", "a", "7", "<ż>&", "\u2028\n\"\\", "😀"}
)

// drawer draws types, values and bodies.
type drawer struct {
	*rand.Rand
	duplicates []string // two members with equal keys, which replace the placeholder in the body
}

func oneOf[T any](d *drawer, choices ...T) T { return choices[d.IntN(len(choices))] }

func (d *drawer) oneIn(n int) bool { return d.IntN(n) == 0 }

func (d *drawer) typ(depth int) reflect.Type {
	if depth == 0 || d.oneIn(2) {
		return oneOf(d, leafTypes...)
	}

	switch d.IntN(5) {
	case 0:
		return reflect.PointerTo(d.typ(depth - 1))
	case 1:
		return reflect.SliceOf(d.typ(depth - 1))
	case 2:
		return reflect.ArrayOf(d.IntN(3), d.typ(depth-1))
	case 3:
		return reflect.MapOf(oneOf(d, keyTypes...), d.typ(depth-1))
	}
	return d.structType(depth - 1)
}

func (d *drawer) structType(depth int) reflect.Type {
	var fields []reflect.StructField
	for _, i := range d.Perm(len(goNames))[:1+d.IntN(4)] {
		f := reflect.StructField{Name: goNames[i], Type: d.typ(depth)}
		if tag := oneOf(d, tagNames...) + oneOf(d, options...); tag != "" {
			f.Tag = reflect.StructTag(fmt.Sprintf("json:%q", tag))
		}

		switch {
		case d.oneIn(20):
			f.Name = strings.ToLower(f.Name)
			f.PkgPath = "eddy/actor/node/wire"
		case depth > 0 && d.oneIn(6):
			f.Anonymous = true
			f.Type = d.structType(depth - 1)
			if d.oneIn(3) {
				f.Type = reflect.PointerTo(f.Type)
			}
			if !d.oneIn(4) {
				f.Tag = ""
			}
		}
		fields = append(fields, f)
	}
	return reflect.StructOf(fields)
}

// fill sets v to a random value.
func (d *drawer) fill(v reflect.Value, depth int) {
	if !v.CanSet() || depth == 0 || d.oneIn(5) {
		return
	}
	if special := d.specialValue(v.Type()); special != nil {
		v.Set(reflect.ValueOf(special))
		return
	}

	switch t := v.Type(); {
	case v.CanInt():
		v.SetInt(oneOf[int64](d, 1, -7, math.MaxInt64))
	case v.CanUint():
		v.SetUint(oneOf[uint64](d, 1, 200, math.MaxUint64))
	case v.CanFloat():
		v.SetFloat(oneOf(d, 1, -0.1, 1e-7, 1e20, 1e21, 1e39, 123456789))
	case t.Kind() == reflect.Bool:
		v.SetBool(true)
	case t.Kind() == reflect.String:
		v.SetString(oneOf(d, texts...))
	case t.Kind() == reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		d.fill(v.Elem(), depth-1)
	case t.Kind() == reflect.Struct:
		for i := range t.NumField() {
			d.fill(v.Field(i), depth-1)
		}
	case t.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(t))
		for range d.IntN(3) {
			key := reflect.New(t.Key()).Elem()
			element := reflect.New(t.Elem()).Elem()
			d.fill(key, 1)
			d.fill(element, depth-1)
			v.SetMapIndex(key, element)
		}
	default:
		if t.Kind() == reflect.Slice {
			v.Set(reflect.MakeSlice(t, d.IntN(3), 2))
		}
		for i := range v.Len() {
			d.fill(v.Index(i), depth-1)
		}
	}
}

// specialValue returns a value for a type whose kind does not show which values it has, or nil.
func (d *drawer) specialValue(t reflect.Type) any {
	switch reflect.New(t).Interface().(type) {
	case *Raw:
		return Raw(oneOf(d, `null`, `""`, `{}`, ` [1, 2.50]`, `{"a":1,"a":2}`))
	case *json.Number:
		return json.Number(oneOf(d, oneOf(d, integers...), oneOf(d, fractions...), "a"))
	case *time.Time:
		return time.Unix(1e9, 5).UTC()
	case *netip.Addr:
		return netip.MustParseAddr("::1")
	case *error:
		return oneOf[error](d, strconv.ErrRange, &FieldError{Field: "a"})
	case *any, *anything:
		return oneOf[any](d, 0, "", "\xff", false, 1.5, time.Second, json.Number(""), level(1), base{1, 2}, (*int)(nil),
			[]any{nil, 1}, map[string]any{"b": time.Minute, "a": json.Number("1e2")}, oneOf[any](d, 1, make(chan int)))
	}
	return nil
}

// body returns JSON that usually fits the type t.
func (d *drawer) body(t reflect.Type, depth int) string {
	switch {
	case depth == 0 || d.oneIn(15):
		return "null"
	case d.oneIn(25):
		return d.verbatim(depth)
	}

	switch reflect.New(t).Interface().(type) {
	case *any, *anything:
		return d.anyJSON(depth)
	case *Raw, *optional, *level:
		return oneOf(d, d.verbatim(depth), d.verbatim(depth), `{"a":[1],"a":2}`)
	case *json.Number:
		return oneOf(d, oneOf(d, integers...), oneOf(d, fractions...), `"5"`)
	case *time.Time:
		return oneOf(d, `"2001-09-09T01:46:40.5Z"`, `"2001-09-09T1:46:40,5Z"`, `"noon"`)
	case *netip.Addr:
		return `"::1"`
	case *pointerText:
		return `"12"`
	}

	switch v := reflect.Zero(t); {
	case v.CanInt(), v.CanUint():
		return oneOf(d, "1", "7", "100", oneOf(d, integers...))
	case v.CanFloat():
		return oneOf(d, oneOf(d, integers...), oneOf(d, fractions...))
	case t.Kind() == reflect.Bool:
		return oneOf(d, "true", "false")
	case t.Kind() == reflect.String:
		return d.text()
	case t.Kind() == reflect.Pointer:
		return d.body(t.Elem(), depth)
	case t.Kind() == reflect.Struct:
		return d.structBody(t, depth)
	case t.Kind() == reflect.Map:
		return d.object(d.keysOfMap(t), depth)
	case t.Kind() == reflect.Interface:
		return "null"
	case t.Elem().Kind() == reflect.Uint8 && d.oneIn(2):
		return oneOf(d, `"AQI="`, `"AQI="`, `"AQ\nI="`, `"AQID"`, `""`, `"AQI"`)
	case t.Kind() == reflect.Array && !d.oneIn(6):
		return d.list(t.Elem(), t.Len(), depth)
	}
	return d.list(t.Elem(), d.IntN(3), depth)
}

func (d *drawer) anyJSON(depth int) string {
	switch d.IntN(8) {
	case 0:
		return d.list(anyType, d.IntN(3), depth)
	case 1:
		return d.object(d.keysOfMap(reflect.TypeFor[map[string]any]()), depth)
	}
	return oneOf(d, "true", "null", d.text(), oneOf(d, integers...), oneOf(d, fractions...))
}

// verbatim returns any JSON, for a type that may keep its text. It has no placeholder.
func (d *drawer) verbatim(depth int) string {
	defer d.suspendDuplicates()()
	return d.anyJSON(depth)
}

// suspendDuplicates keeps the drawer from drawing duplicates until resume is called.
func (d *drawer) suspendDuplicates() (resume func()) {
	saved := d.duplicates
	d.duplicates = []string{}
	return func() { d.duplicates = saved }
}

const unpairedSurrogate = `\ud800`

func (d *drawer) text() string {
	if d.oneIn(20) {
		return `"` + unpairedSurrogate + `"`
	}
	return quote(oneOf(d, texts...))
}

func quote(s string) string {
	quoted, _ := json.Marshal(s)
	return string(quoted)
}

func (d *drawer) list(element reflect.Type, length, depth int) string {
	var parts []string
	for range length {
		parts = append(parts, d.body(element, depth-1))
	}
	return "[" + strings.Join(parts, oneOf(d, ",", " , ")) + oneOf(d, "]", " ]")
}

// drawnKey is a key of an object, and describes the value that fits it.
type drawnKey struct {
	name     string
	typ      reflect.Type
	quoted   bool
	verbatim bool // the value must not contain a placeholder

	goName string // the name of its field, if any
	depth  int    // how deeply that field is embedded
}

// keysOf returns a key for each field of a struct and of the structs that it embeds, whether it is decoded or not.
func keysOf(t reflect.Type, depth int) (keys []drawnKey) {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if embedded := embeddedStruct(f); embedded != nil && name == "" {
			keys = append(keys, keysOf(embedded, depth+1)...)
		} else {
			k := drawnKey{name: cmp.Or(name, f.Name), typ: f.Type, goName: f.Name, depth: depth}
			k.quoted = strings.HasSuffix(options, "string")
			keys = append(keys, k)
		}
	}
	return keys
}

// structBody returns an object with keys for most fields of a struct. No two of them differ only in case.
func (d *drawer) structBody(t reflect.Type, depth int) string {
	fields := keysOf(t, 0)
	var keys []drawnKey
	for _, k := range fields {
		name := oneOf(d, k.name, k.name, k.name, k.name, k.name, k.goName)
		name = oneOf(d, name, name, strings.ToLower(name), strings.ToUpper(name), strings.Replace(name, "_", "", 1))
		k.name = strings.Replace(name, "K", oneOf(d, "K", "\u212a"), 1) // The Kelvin sign is a K in another case.

		isAlike := func(other drawnKey) bool { return strings.EqualFold(other.name, k.name) }
		if slices.ContainsFunc(keys, isAlike) || d.oneIn(6) {
			continue
		}
		// If the key may reach a field of another type, that one may keep the text of the value.
		k.verbatim = slices.ContainsFunc(fields, func(f drawnKey) bool { return isAlike(f) && f.typ != k.typ })
		keys = append(keys, k)
	}

	return d.object(keys, depth)
}

func (d *drawer) keysOfMap(t reflect.Type) (keys []drawnKey) {
	names := []string{"1", "20", "255", oneOf(d, "0", "3", "-1", "a", "")}
	if t.Key() == reflect.TypeFor[netip.Addr]() {
		names = []string{"::1", "::2", "1"}
	}
	for _, i := range d.Perm(len(names))[:d.IntN(3)] {
		keys = append(keys, drawnKey{name: names[i], typ: t.Elem()})
	}
	return keys
}

// placeholder stands in a body for [drawer.duplicates].
const placeholder = "\x00"

func (d *drawer) object(keys []drawnKey, depth int) string {
	member := func(k drawnKey) string {
		if k.verbatim {
			defer d.suspendDuplicates()()
		}
		value := d.body(k.typ, depth-1)
		if k.quoted && !strings.ContainsAny(value, "[{") && !d.oneIn(8) {
			value = quote(value)
		}
		name := strings.Replace(quote(k.name), `"a`, oneOf(d, `"a`, `"\u0061`), 1)
		return name + oneOf(d, ":", " : ") + value
	}

	var members []string
	for _, k := range keys {
		if d.duplicates != nil || !d.oneIn(10) {
			members = append(members, member(k))
			continue
		}
		d.duplicates = []string{} // There is only one pair, so the two members contain no other.
		d.duplicates = []string{member(k), member(k)}
		members = append(members, placeholder)
	}
	return "{" + strings.Join(members, ",") + "}"
}
