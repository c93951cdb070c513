// Package enginename turns the name under which an engine is stored into the name that people read.
package enginename

// Builtin identifies the built-in engine in run.json and in a report's metadata. Programs compare it, so it must not
// change.
const Builtin = "built-in bench"

// Display returns the manual's name for a stored engine name.
func Display(stored string) string {
	if stored == Builtin {
		return "built-in engine"
	}
	return stored
}
