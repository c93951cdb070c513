package overload

import (
	"bytes"
	"strings"

	"eddy/internal/base/jsontext"
)

// FindRejection looks for a rejection in JSON text, such as the body of a reply or the error of an operation. Workloads
// and versions of Maelstrom wrap the text of an error in different ways.
func FindRejection(json []byte) (c Cause, ok bool) {
	_, rest, found := bytes.Cut(json, []byte(rejectionPrefix))
	if !found {
		return Cause{}, false
	}
	cause, _, found := bytes.Cut(rest, []byte(rejectionSuffix))
	if !found {
		return Cause{}, false
	}
	return ParseCause(jsontext.Unescape(cause))
}

// WaitPrefix begins the sentence with which the test bench summarises the warnings of nodes that rejected nothing.
const WaitPrefix = "input waited "

// IsWait reports whether a sentence about a run's actors begins with [WaitPrefix].
func IsWait(sentence string) bool { return strings.HasPrefix(sentence, WaitPrefix) }
