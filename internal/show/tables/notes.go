package tables

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/report"
)

// These patterns find three mistakes that run without an error. Those for columns see a query in lower case, with
// single spaces.
var (
	// A text is false in SQLite, so the column lost must not stand alone as a condition, or be compared with a number.
	lostAsBoolean = lazy.Regexp(`(\b(where|and|or|not|when|on)[ (]+|\b(sum|avg|total|iif) ?\( ?)(\w+\.)?lost ?` +
		`($|[);,]|\b(and|or|then|group|order|limit|union)\b|(=|==|!=|<>|is( not)?) ?(0|1|true|false)\b)`)
	// A query may give the names lost and outcome to results of its own.
	renamed  = lazy.Regexp(`(\bas|\bend|null|\)) (lost|outcome)\b`)
	outcomes = lazy.Regexp(`\boutcome ?(=|==|!=|<>|is( not)?|(not )?in) ?\(?( ?'[^']*' ?,?)+`)
	// The result of -> is JSON, so it never equals a bare word. The first alternatives skip strings and comments.
	arrowAndWord = lazy.Regexp(`(?is)'[^']*'|--[^\n]*|/\*.*?\*/|` +
		`->\s*'[^']*'\s*(?:==?|!=|<>|is(?:\s+not)?|(?:not\s+)?in\s*\()\s*'([a-z][^']*)'`)
	literal = lazy.Regexp(`'[^']*'`)
)

// Notes returns remarks on the ways in which the result of a query misleads.
func (d *Database) Notes(query string) (notes []string) {
	text := strings.Join(strings.Fields(strings.ToLower(query)), " ")
	words := namesIn(query)

	isRenamed := renamed().MatchString(text)
	if !isRenamed && lostAsBoolean().MatchString(literal().ReplaceAllString(text, "''")) {
		notes = append(notes, "The column lost holds a reason, which SQLite takes for false. "+
			"Write lost is not null, or lost is null.")
	}
	if !isRenamed && hasUnknownOutcome(text) {
		notes = append(notes, "The outcomes are ok, failed and unknown. "+
			"The column error has names such as net-timeout.")
	}
	if comparesJSONWithWord(query) {
		notes = append(notes, "The operator -> gives JSON, in which a string has double quotes. "+
			"Use ->> to compare it with a text.")
	}

	severalRows := slices.ContainsFunc(d.run.Faults(), func(f faults.Fault) bool { return len(f.Nodes) > 1 })
	countsRows := (words["count"] || words["sum"]) && !words["distinct"]
	namesNodes := words["node"] || words["nodes"]
	if words["faults"] && severalRows && countsRows && !namesNodes {
		notes = append(notes, "A fault of several nodes has a row for each. "+
			"To count it once, use its id with distinct.")
	}

	showsTimes := words["t"] || strings.Contains(text, "select *")
	if words["logs"] && showsTimes && d.run.HasInferredTimes() {
		notes = append(notes, model.InferredTimes)
	}
	return append(notes, d.shortenedNotes(words)...)
}

// hasUnknownOutcome reports whether a query compares the column outcome with a value that it never has.
func hasUnknownOutcome(text string) bool {
	comparisons := strings.Join(outcomes().FindAllString(text, -1), " ")
	isUnknown := func(name string) bool { return !slices.Contains([]string{"'ok'", "'failed'", "'unknown'"}, name) }
	return slices.ContainsFunc(literal().FindAllString(comparisons, -1), isUnknown)
}

// comparesJSONWithWord reports whether a query compares the result of -> with a text that is not JSON.
func comparesJSONWithWord(query string) bool {
	isBareWord := func(match []string) bool { return match[1] != "" && !json.Valid([]byte(match[1])) }
	return slices.ContainsFunc(arrowAndWord().FindAllStringSubmatch(query, -1), isBareWord)
}

// shortenedNotes returns a remark for each table from which a query with the given words reads shortened bodies.
func (d *Database) shortenedNotes(words names) (notes []string) {
	if words["shortened"] || words["level"] {
		return nil
	}

	for _, table := range []string{"requests", "messages", "records"} {
		column := "body"
		if table == "requests" {
			column = "reply"
		}
		if n := d.shortened[table]; n > 0 && words[table] && words[column] {
			notes = append(notes, fmt.Sprintf("In %s of %s, the body is shortened; see the column shortened.",
				report.Plural(n, "row", "rows"), table))
		}
	}
	return notes
}
