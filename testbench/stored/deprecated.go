package stored

// Run is a run in a store.
//
// Deprecated: Use [Entry].
type Run = Entry

// NodeOf returns a function that maps a client process to its node.
//
// Deprecated: Call NodeOf on the result of [Manifest.Layout].
func (m *Manifest) NodeOf() func(process int) string { return m.Layout().NodeOf() }
