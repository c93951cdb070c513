package trace

import (
	"path"
	"regexp"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/logformat/logline"
)

// Filter selects records. All fields that are set must match. Type also matches [Record.About].
type Filter struct {
	Actor    string // pattern for the actor's path, in which * matches any part, such as gossip/link/*
	Node     string // comma-separated node names
	Event    string // comma-separated event names, messages of log lines, or "log" for all log lines
	Type     string // comma-separated message types or parts of them: "tcp 2380" and MsgVote match "tcp 2380 MsgVote"
	From, To time.Duration
	Between  bool // whether to filter by From and To

	// Level selects the log lines of this level and above, such as "warn". Records and lines without a level do not
	// match.
	Level string
	// Pattern selects the lines of a listing by their text. [Filter.Lets] ignores it, because a record has no such
	// text.
	Pattern *regexp.Regexp
}

// Kinds lists the values of [Record.Kind] in trace records.
func Kinds() []string {
	var kinds []string
	for _, kind := range actor.RecordKinds {
		kinds = append(kinds, string(kind))
	}
	return kinds
}

// Lets reports whether the record e matches the filter.
func (f *Filter) Lets(e *Record) bool {
	switch {
	case f.Between && !f.includesTime(e):
		return false
	case f.Level != "" && e.Log.Level < max(logline.ParseLevel(f.Level), logline.Debug):
		return false
	case f.Node != "" && !oneOf(f.Node, e.Node):
		return false
	case f.Event != "" && !f.includesEvent(e):
		return false
	case f.Type != "" && !f.includesType(e):
		return false
	case f.Actor != "" && !MatchesActor(f.Actor, e.Actor):
		return false
	}
	return true
}

// includesTime reports whether e has a time between f.From and f.To.
func (f *Filter) includesTime(e *Record) bool {
	return f.From <= e.At && e.At <= f.To && e.Log.Timing != logline.Untimed
}

// includesEvent reports whether f.Event lists the event of a record, or the message of a log line.
func (f *Filter) includesEvent(e *Record) bool {
	if oneOf(f.Event, e.Kind) {
		return true
	}
	return e.Level != "" && selectsLine(f.Event, e.Kind)
}

// includesType reports whether f.Type lists the type of a record's message, or its kind of state change.
func (f *Filter) includesType(e *Record) bool {
	if hasWords(f.Type, e.Type) {
		return true
	}
	return e.About != "" && oneOf(f.Type, e.About)
}

// LetsAny reports whether any actor path in the set actors matches the filter.
func (f *Filter) LetsAny(actors map[string]bool) bool {
	for actor := range actors {
		if f.Actor == "" || MatchesActor(f.Actor, actor) {
			return true
		}
	}
	return false
}

// Any reports whether the filter is empty, and therefore matches every record.
func (f *Filter) Any() bool { return *f == Filter{} }

func oneOf(list, name string) bool {
	for one := range strings.SplitSeq(list, ",") {
		if one == name {
			return true
		}
	}
	return false
}

// selectsLine is like oneOf for the message of a log line, which may contain commas and JSON escapes.
func selectsLine(list, message string) bool {
	return oneOf(list, logline.AnyEvent) || strings.Contains(","+list+",", ","+unescaped([]byte(message))+",")
}

// hasWords reports whether messageType contains the words of an entry in a comma-separated list. The type of a packet
// with several messages has a + between their names.
func hasWords(list, messageType string) bool {
	words := func(s string) string { return " " + strings.ReplaceAll(s, "+", " ") + " " }
	for one := range strings.SplitSeq(list, ",") {
		if one == messageType || strings.Contains(words(messageType), words(one)) {
			return true
		}
	}
	return false
}

func matches(pattern, actor string) bool {
	if pattern == actor {
		return true
	}
	ok, err := path.Match(pattern, actor)
	return ok && err == nil
}

// MatchesActor reports whether an actor's path matches a pattern of [Filter.Actor]. The path of a group, such as log,
// matches its shards.
func MatchesActor(pattern, path string) bool {
	if matches(pattern, path) {
		return true
	}
	group, _, isShard := actorpath.GroupOf(path)
	return isShard && group == pattern
}
