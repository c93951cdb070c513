// Package preview formats values for the views of link actors.
package preview

import "bytes"

// shown is the number of values that a view lists.
const shown = 20

// Queued returns a line, preceded by a line feed, that lists the first values of a queue. It returns "" for an empty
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
