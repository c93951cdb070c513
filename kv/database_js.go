package kv

// readDatabase returns no records, because a browser has no files and bbolt does not compile for it.
func readDatabase(string) ([][]byte, error) { return nil, nil }
