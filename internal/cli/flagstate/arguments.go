package flagstate

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/spf13/pflag"
)

// flagID identifies a flag across the calls of Flags.
type flagID struct {
	name string
	// owner is the flag's Value if all calls declare the same one, which other services may declare too. Otherwise it
	// identifies the service.
	owner unsafe.Pointer
}

// declared is one of a service's own flags, with the values that the arguments give it.
type declared struct {
	id       flagID
	flag     *pflag.Flag // belongs to the twin; see [state.load]
	isShared bool        // every call of Flags declares the same Value
	values   []string
}

// declaredIn returns the flags of twin. The set other has been passed to another call of the same Flags function.
func declaredIn(twin, other *pflag.FlagSet, service unsafe.Pointer, args []string) (all []declared) {
	values := make(map[string][]string)
	eachUse(twin, args, func(name, value string) { values[name] = append(values[name], value) })

	twin.VisitAll(func(f *pflag.Flag) {
		d := declared{id: flagID{f.Name, service}, flag: f, values: values[f.Name]}
		address := addressOf(unwrapped(f.Value))
		if same := other.Lookup(f.Name); same != nil && addressOf(unwrapped(same.Value)) == address {
			d.isShared = true
			d.id.owner = address
		}
		all = append(all, d)
	})
	return all
}

// eachUse calls visit for each use of the set's flags in args, without setting them. It stops at an invalid argument.
func eachUse(flags *pflag.FlagSet, args []string, visit func(name, value string)) {
	_ = flags.ParseAll(args, func(f *pflag.Flag, value string) error {
		visit(f.Name, value)
		return nil
	})
}

// ofActors lists the flags with which Eddy overrides the options of actors, unless the service declares them itself.
var ofActors = []string{"actor", "mailbox", "overflow"}

// WithoutActorFlags returns the arguments of a node without those that override the options of actors.
func WithoutActorFlags(args []string) (rest []string) {
	for i := 0; i < len(args); i++ {
		name, _, hasValue := strings.Cut(args[i], "=")
		name, isFlag := strings.CutPrefix(name, "--")
		switch {
		case !isFlag || !slices.Contains(ofActors, name):
			rest = append(rest, args[i])
		case !hasValue:
			i++ // The next argument is the value.
		}
	}
	return rest
}

// valuesOf returns a text that is equal for arguments between which a service cannot distinguish. The set all has every
// flag of a node, and own has those of the service.
func valuesOf(all, own *pflag.FlagSet, args []string) string {
	var text strings.Builder
	eachUse(all, args, func(name, value string) {
		if own.Lookup(name) != nil || !slices.Contains(ofActors, name) {
			fmt.Fprintf(&text, "%q=%q ", name, value)
		}
	})
	return text.String()
}

// unwrapped returns the Value of package flag that AddGoFlag has wrapped, or else its argument.
func unwrapped(value pflag.Value) any {
	v := reflect.Indirect(reflect.ValueOf(value))
	isOfPflag := v.Kind() == reflect.Struct && v.Type().PkgPath() == reflect.TypeFor[pflag.Flag]().PkgPath()
	if isOfPflag && v.FieldByName("inner").IsValid() {
		return writable(v.FieldByName("inner")).Interface()
	}
	return value
}

// addressOf returns the data word of an interface, which identifies a pointer or a closure. Unlike ==, it can compare
// functions.
func addressOf(value any) unsafe.Pointer { return (*[2]unsafe.Pointer)(unsafe.Pointer(&value))[1] }
