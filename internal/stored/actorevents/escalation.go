package actorevents

import (
	"cmp"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/trace"
)

// EscalationIn takes the record or the log line of a restart. If the actor restarted because its child had failed, it
// returns a clause that says so and begins with "because". Otherwise it returns "".
func EscalationIn(restart *trace.Record) string {
	// A record has the error as its text.
	return escalation(restart.Actor, cmp.Or(errorIn(restart.Raw), restart.Words()))
}

// errorIn returns the text of the error in a record or a log line.
func errorIn(line []byte) string {
	text, _ := jsontext.Text(jsontext.Field(line, "error"))
	return text
}

// escalation implements [EscalationIn]. A parent fails with its child's error, which begins with the child's path. Only
// the text of that error is available from another process.
func escalation(path, failure string) string {
	failure, isOfDescendant := strings.CutPrefix(failure, "actor "+path+"/")
	if !isOfDescendant {
		return ""
	}

	failure, _, _ = strings.Cut(failure, ": ")
	if name, limit, found := strings.Cut(failure, " failed more than "); found {
		return "because its child " + prose.ShortName(path+"/"+name) + " failed more than " + prose.ShortName(limit)
	}
	if name, found := strings.CutSuffix(failure, " panicked"); found {
		return "because its child " + prose.ShortName(path+"/"+name) + " panicked and was not restarted"
	}
	return "because one of its children failed"
}
