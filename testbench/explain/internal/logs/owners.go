package logs

import (
	"slices"
	"strconv"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/stores"
)

// This file attributes store accesses to requests. A node may handle several requests concurrently, so only the key and
// the values of an access can show which of them it serves.

// votesMax is the number of writes from which the meaning of a counter is determined.
const votesMax = 200

// counterLeads returns the possible differences between the number that a send writes to a counter and the offset of
// that send: 0 if counters hold the last offset, and 1 if they hold the next. It returns both if the first writes of
// the run do not decide.
func (t *traffic) counterLeads(send *request) []int64 {
	if t.leads != nil {
		return t.leads
	}
	var votes [2]int
	writes := 0
	t.replay(0, send.replied, func(a *stores.Access) {
		if !a.Wrote || writes == votesMax {
			return
		}
		writes++
		for _, r := range t.handling(a.Node, a.At) {
			for lead := range votes {
				if r.isOffset(a.Key, a.Value, int64(lead)) {
					votes[lead]++
				}
			}
		}
	})
	for lead := range votes {
		if votes[lead] >= votes[1-lead] {
			t.leads = append(t.leads, int64(lead))
		}
	}
	return t.leads
}

// isOffset reports whether r is an acknowledged send, and the value is a counter that equals its offset plus lead.
func (r *request) isOffset(storeKey, value string, lead int64) bool {
	if r.typ != "send" || !r.ok {
		return false
	}
	role := roleOf(storeKey, r)
	return (role == ofKey || role == ofAllKeys) && part(storeKey, value, r) == strconv.FormatInt(r.offset+lead, 10)
}

// yields reports whether the value of an access is the step of a counter that gives a send its offset.
func (t *traffic) yields(a *stores.Access, send *request) bool {
	return slices.ContainsFunc(t.counterLeads(send), func(lead int64) bool { return send.isOffset(a.Key, a.Value, lead) })
}

// fits reports whether an access has the data of a request: the entry of a send, the step of a counter that yields
// its offset, or the offset of a commit.
func (t *traffic) fits(a *stores.Access, r *request) bool {
	if r.typ == "commit_offsets" {
		return a.Type != "read" && slices.ContainsFunc(numbersIn(a.Key), func(key string) bool {
			return string(jsontext.Field([]byte(r.offsets), key)) == a.Value
		})
	}
	if r.typ != "send" || !r.ok {
		return false
	}
	if roleOf(a.Key, r) == ofEntry || holds(a.Key, a.Value, r) && !holds(a.Key, a.From, r) || a.Failed && r.isOffset(a.Key, a.From, 0) {
		return true
	}
	return slices.ContainsFunc(t.counterLeads(r), func(lead int64) bool {
		return r.isOffset(a.Key, a.Value, lead) || a.Type == "read" && r.isOffset(a.Key, a.Value, lead-1)
	})
}

// withoutForeign returns the accesses except those that fit none of the sends, but do fit another request that their
// node was handling.
func (t *traffic) withoutForeign(all []*stores.Access, sends ...*request) []*stores.Access {
	return slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool {
		fits := func(r *request) bool { return t.fits(a, r) }
		return !slices.ContainsFunc(sends, fits) && slices.ContainsFunc(t.handling(a.Node, a.At), fits)
	})
}

// ownAccesses returns the last few accesses that fit a send. If there are none, it returns those that fit no other
// request, preferring store keys that are related to the send.
func (t *traffic) ownAccesses(all []*stores.Access, send *request) []*stores.Access {
	own := slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool { return !t.fits(a, send) })
	if len(own) == 0 {
		all = t.withoutForeign(all, send)
		own = slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool { return roleOf(a.Key, send) == unrelated })
	}
	if len(own) == 0 {
		own = all
	}
	return own[max(0, len(own)-accessesShown):]
}

// leadingTo returns the accesses that show how two sends got their offsets. If a node made writes that fit the sends,
// it returns only those, the read on which each may be based, and the reads that fit no other open request.
func (t *traffic) leadingTo(all []*stores.Access, first, second *request) []*stores.Access {
	all = t.withoutForeign(all, first, second)
	fits := func(a *stores.Access) bool { return t.fits(a, first) || t.fits(a, second) }
	shown, writers := make(map[*stores.Access]bool), make(map[string]bool)
	for i, w := range all {
		if w.Type == "read" || !fits(w) {
			continue
		}
		shown[w], writers[w.Node] = true, true
		for _, r := range slices.Backward(all[:i]) {
			if r.Type == "read" && !shown[r] && r.Node == w.Node && place(r) == place(w) &&
				(w.Type != "cas" || r.Value == w.From || r.Value == "") {
				shown[r] = true
				break
			}
		}
	}
	return slices.DeleteFunc(all, func(a *stores.Access) bool {
		return writers[a.Node] && !shown[a] && (!fits(a) || slices.ContainsFunc(t.handling(a.Node, a.At), func(r *request) bool {
			return r != first && r != second && t.fits(a, r)
		}))
	})
}

// keySet holds the places of store keys. If it is empty, the keys are not known.
type keySet map[string]bool

func (s keySet) mayHave(a *stores.Access) bool { return len(s) == 0 || s[place(a)] }

// keysWritten returns the keys that were written for a send.
func (t *traffic) keysWritten(send *request, accesses []*stores.Access) keySet {
	keys := make(keySet)
	for _, a := range accesses {
		if a.Type != "read" && send.open(a.At) && t.fits(a, send) {
			keys[place(a)] = true
		}
	}
	return keys
}
