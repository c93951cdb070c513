package wire

// errorCodes lists the codes that Maelstrom's doc/protocol.md defines.
var errorCodes = map[int]struct {
	name     string
	definite bool
}{
	0:  {"timeout", false},
	1:  {"node-not-found", true},
	10: {"not-supported", true},
	11: {"temporarily-unavailable", true},
	12: {"malformed-request", true},
	13: {"crash", false},
	14: {"abort", true},
	20: {"key-does-not-exist", true},
	21: {"key-already-exists", true},
	22: {"precondition-failed", true},
	30: {"txn-conflict", true},
	40: {"not-a-member", true}, // proposed by Maelstrom's pull request 101
}

// ErrorCode returns Maelstrom's name for an error code, and whether the code is definite: the operation did not take
// effect and never will. For an unrecognised code, it returns "unknown" and false.
func ErrorCode(code int) (name string, definite bool) {
	known, ok := errorCodes[code]
	if !ok {
		return "unknown", false
	}
	return known.name, known.definite
}

// IsClient reports whether an id names a client. Maelstrom treats every id that begins with "c" as a client.
func IsClient(id string) bool { return id != "" && id[0] == 'c' }

// IsNode reports whether an id names a node.
func IsNode(id string) bool { return !IsClient(id) && !IsService(id) }

// IsService reports whether an id names one of Maelstrom's services.
func IsService(id string) bool {
	switch id {
	case "lin-kv", "seq-kv", "lww-kv", "lin-tso":
		return true
	}
	return false
}
