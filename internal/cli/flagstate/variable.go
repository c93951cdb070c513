package flagstate

import (
	"bytes"
	"reflect"
	"slices"
	"time"
	"unsafe"

	"github.com/spf13/pflag"
)

// variable is the saved state of a flag before any argument was parsed. It is a copy of the flag's memory, because Set
// cannot restore a default in general: it appends to a list, merges into a map, and may reject the default's text.
type variable struct {
	flag       *pflag.Flag
	wasChanged bool   // the flag's field Changed before the arguments
	initial    string // the flag's text before the arguments
	final      string // the flag's text after Build
	memory     []saved
	maps       []saved
	hasFunc    bool // the Value contains a function, which may assign any variable
}

// saved is an addressable value or a map, with a shallow copy of its contents.
type saved struct{ at, was reflect.Value }

// pointersMax limits how far a variable extends: to what a Value points to, and to what that points to in turn, as in
// the lists of package pflag. Anything beyond is rather part of another object, such as an open file.
const pointersMax = 2

func newVariable(f *pflag.Flag) *variable {
	v := &variable{flag: f, initial: f.Value.String(), wasChanged: f.Changed}
	v.save(reflect.ValueOf(unwrapped(f.Value)), pointersMax)
	return v
}

// writable lifts the restrictions on an unexported field, which must be addressable.
func writable(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

func copyOf(value reflect.Value) reflect.Value {
	c := reflect.New(value.Type()).Elem()
	c.Set(value)
	return c
}

// save saves the memory to which value refers, through at most the given number of pointers.
func (v *variable) save(value reflect.Value, pointers int) {
	switch value.Kind() {
	case reflect.Func:
		v.hasFunc = true

	case reflect.Interface:
		v.save(value.Elem(), pointers)

	case reflect.Struct:
		value = copyOf(value)
		for _, field := range value.Fields() {
			v.save(writable(field), pointers)
		}

	case reflect.Pointer:
		isLocation := value.Type() == reflect.TypeFor[*time.Location]() // time.Local fills itself in only once.
		if pointers > 0 && !value.IsNil() && !isLocation && value.Type().Elem().Size() > 0 {
			v.memory = append(v.memory, saved{value.Elem(), copyOf(value.Elem())})
			v.save(value.Elem(), pointers-1)
		}

	case reflect.Slice:
		if value.Len() > 0 {
			array := reflect.ArrayOf(value.Len(), value.Type().Elem())
			elements := reflect.NewAt(array, value.UnsafePointer()).Elem()
			v.memory = append(v.memory, saved{elements, copyOf(elements)})
		}

	case reflect.Map:
		if !value.IsNil() {
			entries := reflect.MakeMap(value.Type())
			addEntries(entries, value)
			v.maps = append(v.maps, saved{copyOf(value), entries})
		}
	}
}

func addEntries(to, from reflect.Value) {
	for key, value := range from.Seq2() {
		to.SetMapIndex(key, value)
	}
}

func (s saved) memoryDiffers() bool {
	contents := func(v reflect.Value) []byte { return unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size()) }
	return !bytes.Equal(contents(s.at), contents(s.was))
}

func (s saved) mapDiffers() bool { return !reflect.DeepEqual(s.at.Interface(), s.was.Interface()) }

func (v *variable) differs() bool {
	return slices.ContainsFunc(v.memory, saved.memoryDiffers) || slices.ContainsFunc(v.maps, saved.mapDiffers)
}

// noteChanges records the flag's text after Build, and reports whether there is anything to restore.
func (v *variable) noteChanges() bool {
	v.final = v.flag.Value.String()
	return v.flag.Changed != v.wasChanged || v.differs()
}

// keepIfAssigned prevents restore from overwriting a value that the flag has received since noteChanges.
func (v *variable) keepIfAssigned() {
	if v.flag.Value.String() != v.final {
		v.memory = nil
		v.maps = nil
	}
}

// restore writes the saved state back. It does not write to unchanged memory, which others may be reading.
func (v *variable) restore() {
	v.flag.Changed = v.wasChanged
	for _, s := range v.memory {
		if s.memoryDiffers() {
			s.at.Set(s.was)
		}
	}
	for _, s := range v.maps {
		if s.mapDiffers() {
			s.at.Clear()
			addEntries(s.at, s.was)
		}
	}
}

// hasEscaped reports whether the values of the flag may have gone to shared memory that restore does not reach. It
// must follow noteChanges.
func (v *variable) hasEscaped(d declared) bool {
	if len(d.values) == 0 || v.differs() {
		return false
	}
	if v.final != v.initial {
		return true
	}

	// Nothing visible has changed, so either the flag was given its default, or it hides its value as flag.Func does.
	canHide := v.hasFunc || len(v.memory)+len(v.maps) == 0
	return d.isShared && canHide && d.values[len(d.values)-1] != v.initial
}
