package history

import (
	"bytes"
	"slices"
)

// Requested reports whether a completed operation involved a request. That is false for a client that crashes on
// purpose, as kafka's do: its outcome is unknown, but it has no error.
func (o *Op) Requested() bool { return o.Type != Info || len(o.Error) > 0 }

// unserved lists the errors after which an operation has certainly or harmlessly failed, but has no result.
var unserved = []string{
	"net-timeout", "connection-reset", "timeout", "node-not-found", "not-supported", "temporarily-unavailable",
	"malformed-request", "crash", "abort", "not-a-member", "unknown",
}

// Served reports whether a completed operation got a result. An error that follows from the data is a result, such as
// a missing key, a failed compare-and-set or a conflict between transactions. A timeout, a rejection or an unknown
// outcome is not.
func (o *Op) Served() bool {
	if o.Type != Fail {
		return o.Type == OK
	}
	// The error is either a name, or an array that begins with one.
	name, _, _ := bytes.Cut(bytes.TrimLeft(o.Error, `[ "`), []byte(`"`))
	return !slices.ContainsFunc(unserved, func(text string) bool { return text == string(name) })
}
