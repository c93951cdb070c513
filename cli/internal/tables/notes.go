package tables

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/faults"
	"eddy/internal/lazy"
	"eddy/internal/model"
	"eddy/workload/report"
)

// These patterns find three mistakes that run without an error. Those for columns see a query in lower case, with single spaces.
var (
	// A text is false in SQLite, so the column lost must not stand alone as a condition, or be compared with a number.
	lostAsBoolean = lazy.Regexp(`(\b(where|and|or|not|when|on)[ (]+|\b(sum|avg|total|iif) ?\( ?)(\w+\.)?lost ?` +
		`($|[);,]|\b(and|or|then|group|order|limit|union)\b|(=|==|!=|<>|is( not)?) ?(0|1|true|false)\b)`)
	// A query may give the names lost and outcome to results of its own.
	renamed  = lazy.Regexp(`(\bas|\bend|null|\)) (lost|outcome)\b`)
	outcomes = lazy.Regexp(`\boutcome ?(=|==|!=|<>|is( not)?|(not )?in) ?\(?( ?'[^']*' ?,?)+`)
	// The result of -> is JSON, so it never equals a bare word. The first alternatives skip strings and comments.
	arrowAndWord = lazy.Regexp(`(?is)'[^']*'|--[^\n]*|/\*.*?\*/|->\s*'[^']*'\s*(?:==?|!=|<>|is(?:\s+not)?|(?:not\s+)?in\s*\()\s*'([a-z][^']*)'`)
	literal      = lazy.Regexp(`'[^']*'`)
)

// Notes returns remarks on the ways in which the result of a query misleads.
func (d *Database) Notes(query string) (notes []string) {
	text, words := strings.Join(strings.Fields(strings.ToLower(query)), " "), namesIn(query)
	if !renamed().MatchString(text) && lostAsBoolean().MatchString(literal().ReplaceAllString(text, "''")) {
		notes = append(notes, "The column lost holds a reason, which SQLite takes for false. Write lost is not null, or lost is null.")
	}
	isUnknown := func(name string) bool { return !slices.Contains([]string{"'ok'", "'failed'", "'unknown'"}, name) }
	if compared := strings.Join(outcomes().FindAllString(text, -1), " "); !renamed().MatchString(text) && slices.ContainsFunc(literal().FindAllString(compared, -1), isUnknown) {
		notes = append(notes, "The outcomes are ok, failed and unknown. The column error has names such as net-timeout.")
	}
	if slices.ContainsFunc(arrowAndWord().FindAllStringSubmatch(query, -1), func(m []string) bool { return m[1] != "" && !json.Valid([]byte(m[1])) }) {
		notes = append(notes, "The operator -> gives JSON, in which a string has double quotes. Use ->> to compare it with a text.")
	}
	severalRows := slices.ContainsFunc(d.run.Faults, func(f faults.Fault) bool { return len(f.Nodes) > 1 })
	if words["faults"] && severalRows && (words["count"] || words["sum"]) && !words["distinct"] && !words["node"] && !words["nodes"] {
		notes = append(notes, "A fault of several nodes has a row for each. To count it once, use its id with distinct.")
	}
	if words["logs"] && (words["t"] || strings.Contains(text, "select *")) && d.run.HasInferredTimes() {
		notes = append(notes, model.InferredTimes)
	}
	for _, table := range []string{"requests", "messages", "records"} {
		if n := d.shortened[table]; n > 0 && words[table] && (words["body"] && table != "requests" || words["reply"] && table == "requests") && !words["shortened"] && !words["level"] {
			notes = append(notes, fmt.Sprintf("In %s of %s, the body is shortened; see the column shortened.", report.Plural(n, "row", "rows"), table))
		}
	}
	return notes
}
