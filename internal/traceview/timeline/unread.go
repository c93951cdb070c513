package timeline

import (
	"maps"
	"slices"
	"time"

	"eddy/trace"
	"eddy/workload/report"
)

// unreadShown is the number of deliveries after a node's exit that a listing shows. The time of an exit is often known
// only roughly, so one of the first may be the message that caused it.
const unreadShown = 5

// unread counts the messages that were delivered to a node since it exited.
type unread struct {
	count       int
	from, until time.Duration // the times of those beyond unreadShown
}

// foldsUnread takes the next line of a listing, and reports whether it is only counted. A search shows all its matches.
func (l *listing) foldsUnread(line *entry) bool {
	if l.limit == 0 || searches(l.filter) || !line.isDelivery() {
		return false
	}
	if line.Fate != afterExit { // The node is running, perhaps again.
		l.writeUnread(line.Node)
		return false
	}

	u := l.unread[line.Node]
	if u == nil {
		u = new(unread)
		l.unread[line.Node] = u
	}
	u.count++
	u.until = line.At
	if u.count == unreadShown+1 {
		u.from = line.At
	}
	return u.count > unreadShown
}

// writeUnread writes the number of deliveries that were left out since a node's exit, if there are any.
func (l *listing) writeUnread(node string) {
	u := l.unread[node]
	delete(l.unread, node)
	if u != nil && u.count > unreadShown && l.count() {
		l.p.Line("%s never read %s, delivered after its exit from %s to %s: --list 0 shows all", node,
			report.Plural(u.count-unreadShown, "more message", "more messages"),
			report.Seconds(u.from), report.Seconds(u.until))
	}
}

// writeAllUnread calls writeUnread for the nodes that are not running at the end of the listing.
func (l *listing) writeAllUnread() {
	for _, node := range slices.SortedFunc(maps.Keys(l.unread), trace.CompareNames) {
		l.writeUnread(node)
	}
}
