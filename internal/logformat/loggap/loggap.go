// Package loggap defines the line by which a node's log says that some of its lines were dropped, and the
// [Limit] that keeps a log within --store-max on every engine.
package loggap

import (
	"fmt"
	"time"
)

// Event is the event of such a line.
const Event = "lost lines of this log"

// Line returns a line that reports a gap. The reason must be printable ASCII.
func Line(at time.Time, reason string) []byte {
	return fmt.Appendf(nil, `{"level":"warn","time":%d,"runtime":true,"event":%q,"error":%q}`+"\n",
		at.UnixNano(), Event, reason)
}
