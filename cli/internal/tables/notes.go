package tables

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"eddy/internal/faults"
	"eddy/workload/report"
)

// traps lists the kinds of query that run without an error, but probably do not mean what they seem to. A query gets
// the note if it matches all patterns in has, and not the one in unless, which shows that its author knows.
var traps = []struct {
	has          []string
	unless, note string
}{
	{[]string{`\boutcome\b`, `'(fail|info)'`}, `\blevel\b`,
		"The outcomes are ok, failed and unknown."},
	{[]string{`->\s*'`}, `json_`,
		"The operator -> gives JSON text, which is compared as text. Use ->> for a number."},
	{[]string{`(->>\s*'|'\$\.)key'\)?\s*(=|!=|<|>|in\b)`}, `\bcast\b`,
		"In JSON, the keys of kafka are strings, and the others are numbers. The column key equals both 9 and '9'."},
	{[]string{`\brecords\b`, `'receive'`}, `\bstdin\b|\bactor\s*(=|like|glob|in\b)`,
		"The event receive also has a row at stdin for each input, and omits timers and stdout. The view handled has one row for each call of a handler."},
	{[]string{`\brecords\b.*\brecords\b`, `\bid\s*=\s*\w+\.cause\b|\bcause\s*=\s*\w+\.id\b`}, `\bactor\s*(=|!=|<>|like|glob|in\b|not\b)|\bunion\b`,
		"A message has a record at stdout, at stdin and at its actor, so this join may repeat rows. The view facts has the sender of a fact's cause."},
	{[]string{`\bunion\b`, `\w\.cause\b|\bcause\s*=`}, `^$`,
		"Causes lead through timers, and not to the messages that a handler waited for. --slowest has the critical path of a request."},
	{[]string{`\brequests\b`, `\bms\b`, `\b(avg|median|percentile\w*|cume_dist|percent_rank|ntile|row_number)\s*\(|\blimit 1 offset\b`}, `\bfinal\b`,
		"The latencies in a report leave out the final phase. To do the same, add: and not final."},
}

// Notes returns remarks on the ways in which the result of a query may mislead.
func (d *Database) Notes(query string) (notes []string) {
	text, words := strings.Join(strings.Fields(strings.ToLower(query)), " "), namesIn(query)
	fails := func(pattern string) bool { return !regexp.MustCompile(pattern).MatchString(text) }
	for _, trap := range traps {
		if !slices.ContainsFunc(trap.has, fails) && fails(trap.unless) {
			notes = append(notes, trap.note)
		}
	}
	severalRows := slices.ContainsFunc(d.run.Faults, func(f faults.Fault) bool { return len(f.Nodes) > 1 })
	if words["faults"] && severalRows && (words["count"] || words["sum"]) && !words["distinct"] && !words["node"] && !words["nodes"] {
		notes = append(notes, "A fault of several nodes has a row for each. To count it once, use its id with distinct.")
	}
	for _, table := range []string{"requests", "messages", "records"} {
		if n := d.shortened[table]; n > 0 && words[table] && (words["body"] && table != "requests" || words["reply"] && table == "requests") && !words["shortened"] && !words["level"] {
			notes = append(notes, fmt.Sprintf("In %s of %s, the body is shortened; see the column shortened.", report.Plural(n, "row", "rows"), table))
		}
	}
	return notes
}
