package prose

// These names identify an engine in run.json and in a report's metadata. Programs compare them, so they must not
// change.
const (
	BuiltinEngine   = "built-in bench"
	SimulatorEngine = "simulator"
)

// EngineName returns the manual's name for a stored engine name.
func EngineName(stored string) string {
	if stored == BuiltinEngine {
		return "built-in engine"
	}
	return stored
}
