// Package opaque classifies the types that code which walks over a program's values by reflection must not treat as
// plain data. Traces and the debugger ask which values to hide, the simulator asks which pointers actors may share, and
// recordings ask which pointers they cannot restore.
package opaque

import (
	"reflect"
	"slices"
	"strings"

	"eddy/internal/base/modpath"
)

// traits is a set of the ways in which the types of a package differ from plain data.
type traits uint8

const (
	hidden    traits = 1 << iota // the fields are not the state of an actor
	shareable                    // several goroutines may use one value
	live                         // a value refers to something in the running process, so a copy is useless
)

// traitsOf returns the traits of the package that declares t.
//
// A recording ends at a result that is live. Adding that trait to a package therefore breaks the recordings of programs
// whose work returns its types.
func traitsOf(t reflect.Type) traits {
	switch path := t.PkgPath(); path {
	case "os", "net", "sync":
		return hidden | shareable | live
	case modpath.Disk, "context", "net/http", "log", "log/slog", "testing", "reflect":
		return hidden | shareable
	case "sync/atomic", "time", "regexp":
		return shareable
	case modpath.Task: // It keeps a request only to show it, even after the handler has given its memory away.
		return shareable
	case "math/rand", "math/rand/v2":
		return hidden
	default:
		if modpath.IsRuntime(path) || modpath.IsNode(path) {
			return hidden | shareable | live
		}
		if strings.HasPrefix(path, "go.uber.org/zap") {
			return hidden | shareable
		}
		return 0
	}
}

// isData reports whether a struct in a hidden package is nevertheless part of an actor's state or messages.
func isData(t reflect.Type) bool {
	name, _, _ := strings.Cut(t.Name(), "[")
	switch t.PkgPath() {
	case modpath.Actor:
		data := []string{"Ref", "Answer", "Ended", "Pace", "Fact", "PanicError", "BudgetError", "HungError"}
		return slices.Contains(data, name)
	case modpath.Node:
		return !slices.Contains([]string{"Node", "origin", "KV"}, name)
	case modpath.Disk:
		return name == "File" || name == "Opened"
	}
	return false
}

// Hidden reports whether values of type t are left out when a message or a state is shown: they are code, belong to
// another goroutine, or are handles on the runtime. A pointer is hidden if its target is.
func Hidden(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return true
	case reflect.Struct:
		return traitsOf(t)&hidden != 0 && !isData(t)
	}
	return false
}

// Shareable reports whether a pointer to t is meant to be shared: it is a handle on the runtime, a log or the operating
// system, or it points to a struct that has its own synchronization.
func Shareable(t reflect.Type) bool {
	if t.Kind() == reflect.Struct {
		for field := range t.Fields() {
			if Synchronizes(field.Type) {
				return true
			}
		}
	}
	return traitsOf(t)&shareable != 0
}

// Live reports whether a pointer to t refers to something in the running process, such as an actor or an open file,
// which a replay cannot restore from a copy of its fields.
func Live(t reflect.Type) bool { return traitsOf(t)&live != 0 }

// Synchronizes reports whether t is a lock, an atomic value or another of the standard library's synchronization types.
func Synchronizes(t reflect.Type) bool { return t.PkgPath() == "sync" || t.PkgPath() == "sync/atomic" }
