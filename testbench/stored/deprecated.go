package stored

// Run is a run in a store.
//
// Deprecated: Use [Entry].
type Run = Entry

// NodeOf returns a function that gives the node of a client process.
//
// Deprecated: Use the method of [Manifest.Layout].
func (m *Manifest) NodeOf() func(process int) string { return m.Layout().NodeOf() }
