// Package preview formats queued values for the state summaries that link actors show for debugging.
package preview

import "bytes"

// shown is the maximum number of values that Queued lists.
const shown = 20

// Queued returns a line, preceded by a newline, that lists the first values of a queue. It returns "" for an empty
// queue.
func Queued(values [][]byte) string {
	if len(values) == 0 {
		return ""
	}
	line := "\nqueued: " + string(bytes.Join(values[:min(len(values), shown)], []byte(" ")))
	if len(values) > shown {
		line += " …"
	}
	return line
}
