// Package enginename turns the name under which an engine is stored into the name that people read.
package enginename

// These names identify an engine in run.json and in a report's metadata. Programs compare them, so they must not
// change.
const (
	Builtin   = "built-in bench"
	Simulator = "simulator"
)

// Display returns the manual's name for a stored engine name.
func Display(stored string) string {
	if stored == Builtin {
		return "built-in engine"
	}
	return stored
}
