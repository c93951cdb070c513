package stores

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// Words summarises what a message to or from a store reads or writes. It
// returns `"sum" = 3` for a write, `"sum": 2 -> 3` for a cas, `"sum"` for a
// read, and the value or error text for a reply.
func Words(body []byte) string {
	name := canonical(body, "key")
	from := canonical(body, "from")
	to := canonical(body, "to")
	value := canonical(body, "value")

	switch {
	case to != "":
		return clip(name) + ": " + clip(from) + " -> " + clip(to)
	case name != "" && value != "":
		return clip(name) + " = " + clip(value)
	case name != "":
		return clip(name)
	case value != "":
		return clip(value)
	}

	text, _ := jsontext.Text(jsontext.Field(body, "text"))
	return text
}

// clip shortens a value for a sentence.
func clip(value string) string {
	const bytesMax = 60
	if value == "" {
		return "nothing"
	}
	return jsontext.Abbreviate([]byte(value), bytesMax)
}

// Stale reports whether a read was answered from an old state, which seq-kv and
// lww-kv are allowed to do.
func (a *Access) Stale() bool {
	isOutdated := a.Type == "read" && a.Held != nil && a.Value != a.Held.Value
	return isOutdated && (!a.uncertain || a.Store == "lww-kv")
}

// StaleText returns a clause that describes a stale read.
func (a *Access) StaleText() string {
	reason := a.Store + " may return stale values"
	if a.Store == "seq-kv" { // It never serves a client from a state that is older than the client's last write.
		reason += ", unless the node first writes a new value to any key"
	}

	if a.uncertain {
		return fmt.Sprintf("%s read %s from %s at %s, although %s had written %s to key %s at %s; %s",
			a.Node, clip(a.Value), a.Store, report.Seconds(a.At),
			a.Held.Node, clip(a.Held.Value), clip(a.Key), report.Seconds(a.Held.Since), reason)
	}
	return fmt.Sprintf("%s read %s from %s at %s, although key %s had held %s since %s; %s",
		a.Node, clip(a.Value), a.Store, report.Seconds(a.At),
		clip(a.Key), clip(a.Held.Value), report.Seconds(a.Held.Since), reason)
}

// StaleReplies returns the reads that were answered from an old state.
func StaleReplies(r *model.Run) (all []*Access, err error) {
	err = Replay(r, func(a *Access) {
		if a.Stale() {
			all = append(all, a)
		}
	})
	return all, err
}

// LosesUpdate reports whether a write replaced a value that its node had not
// seen, although the node had read or written the key before. A cas never loses
// an update, because the store compares the value.
func (a *Access) LosesUpdate() bool {
	if !a.Wrote || a.Type != "write" || a.Held == nil || a.Knew == nil {
		return false
	}

	// After an add of 0, seq-kv may apply the write to an old state.
	unchanged := a.Store == "seq-kv" && a.Value == a.Knew.Value
	return !unchanged && a.Knew != a.Held && a.Knew.Value != a.Held.Value
}

// LostText returns a clause that describes the update that the write overwrote.
func (a *Access) LostText() string {
	if a.Knew.Value == "" {
		return a.over() + ", after it had found the key empty"
	}
	return a.over() + ", after it had last seen " + clip(a.Knew.Value)
}

// over returns a clause that names a write and the value that it overwrote.
func (a *Access) over() string {
	whose := a.Held.Node + "'s"
	if a.Held.Node == a.Node {
		whose = "its own"
	}

	if a.repeated {
		return fmt.Sprintf("%s wrote %s to key %s of %s at %s,"+
			" and that write or a later one of the same value overwrote %s %s",
			a.Node, clip(a.Value), clip(a.Key), a.Store, report.Seconds(a.At), whose, clip(a.Held.Value))
	}
	return fmt.Sprintf("%s overwrote %s %s with %s in key %s of %s at %s",
		a.Node, whose, clip(a.Held.Value), clip(a.Value), clip(a.Key), a.Store, report.Seconds(a.At))
}

// DropsText returns a clause that describes a write that dropped an element
// from the list that it replaced. It returns "" for any other access.
func (a *Access) DropsText() string {
	if !a.Wrote || a.Type != "write" || a.Held == nil {
		return ""
	}

	var kept []string
	for part := jsontext.In([]byte(a.Value)); part.Next(); {
		kept = append(kept, string(part.Value))
	}

	for part := jsontext.In([]byte(a.Held.Value)); part.Next() && len(kept) > 0; {
		if !slices.Contains(kept, string(part.Value)) {
			return a.over() + ", which dropped " + clip(string(part.Value))
		}
	}
	return ""
}

// LostUpdates returns the writes up to the given time that lost an update.
func LostUpdates(r *model.Run, until time.Duration) (all []*Access, err error) {
	err = Replay(r, func(a *Access) {
		if a.At <= until && a.LosesUpdate() {
			all = append(all, a)
		}
	})
	return all, err
}
