package raftlog

// ReadDatabase returns no records, because bbolt does not compile for WebAssembly, where no release has stored any.
func ReadDatabase(string) ([][]byte, error) { return nil, nil }
