package setting

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Setup describes what a cluster runs with, after challenges, defaults and flags have been resolved.
type Setup struct {
	Values []Value
	// RecoveryNeeded is how long the nodes can take to converge in a healthy network, if the test's recovery is
	// shorter. Otherwise, and for a service that is not one of Eddy's own, it is 0.
	RecoveryNeeded time.Duration
	Command        string // the command line of the first run; empty if there is none
	// PairBytes is the least memory that each node needs for each other node, or 0 if that is small or unknown.
	PairBytes int
}

// Cluster holds the conditions of a test on which a [Setup] depends.
type Cluster struct {
	Nodes    int
	Topology string // the topology that the test sends
	Latency  time.Duration
	Recovery time.Duration
}

// Value is the resolved value of a setting.
type Value struct {
	Name   string // the name of its flag, without hyphens
	Text   string
	OfTest bool // the setting belongs to the test rather than to the nodes
	Minor  bool // the value is a default that rarely matters or that follows from other settings
}

// Lookup returns the setting of the nodes or of the test that has the given name.
func (s Setup) Lookup(name string, ofTest bool) (Value, bool) {
	i := slices.IndexFunc(s.Values, func(v Value) bool { return v.Name == name && v.OfTest == ofTest })
	if i < 0 {
		return Value{}, false
	}
	return s.Values[i], true
}

// FormatValues formats values as in "strategy=paced interval=482ms". It quotes a value that is not a single word.
func FormatValues(values []Value) string {
	var words []string
	for _, v := range values {
		text := v.Text
		if quoted := strconv.Quote(text); quoted != `"`+text+`"` || strings.Contains(text, " ") {
			text = quoted
		}
		words = append(words, v.Name+"="+text)
	}
	return strings.Join(words, " ")
}

// ParseValues is the inverse of [FormatValues]. It sets only the names and texts, and stops at a malformed word.
func ParseValues(words string) (values []Value) {
	for {
		name, rest, found := strings.Cut(strings.TrimSpace(words), "=")
		if !found {
			return values
		}

		text, after, _ := strings.Cut(rest, " ")
		if quoted, err := strconv.QuotedPrefix(rest); err == nil && rest[0] == '"' {
			text, _ = strconv.Unquote(quoted)
			after = rest[len(quoted):]
		}
		values = append(values, Value{Name: name, Text: text})
		words = after
	}
}

// Resolve fills in the defaults of a valid configuration for a cluster of the given size, and returns the settings that
// are in effect, in the order of the list. A zero value is included only if isGiven reports that its flag was set.
func (all List) Resolve(nodes int, isGiven func(name string) bool) (values []Value) {
	if resolve := all[0].Resolve; resolve != nil {
		resolve(nodes)
	} else {
		all.Fill()
	}

	for _, s := range all {
		if !all.applies(s) {
			continue
		}
		if s.IsZero() && !isGiven(s.Name) {
			continue
		}

		text := fmt.Sprint(s.value())
		if list, isList := s.Field.(*[]string); isList {
			text = strings.Join(*list, ",")
		}
		values = append(values, Value{Name: s.Name, Text: text})
	}
	return values
}
