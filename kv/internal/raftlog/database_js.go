package raftlog

// ReadDatabase returns no records, because a browser has no files and bbolt does not compile for it.
func ReadDatabase(string) ([][]byte, error) { return nil, nil }
