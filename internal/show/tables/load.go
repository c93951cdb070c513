// Package tables turns the model of a run into the tables of an SQLite database, and queries them. It runs the program
// sqlite3, because an embedded engine would add a quarter or more to the time of the first build.
//
// The database is always new, and in a temporary directory. It has only the tables and columns that the query names.
// The query runs in a second process that has opened it read-only and in safe mode, so it can write no file and start
// no program.
//
// # Limits
//
// Columns such as key and value store any text that looks like a number as a number. A NUL byte becomes ␀, because
// SQLite's functions stop at it. body has the exact JSON.
//
// SQLite rounds integers from 2⁶³ on, such as Raft's IDs.
package tables

import (
	"bufio"
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// Schema creates the tables and the views. Its comments are their documentation.
//
//go:embed schema.sql
var Schema string

// names is the set of words in a query, in lower case. A nil set has every word.
type names map[string]bool

// These entries of [names] are not words.
const (
	star   = "*"  // the query may use any column
	nested = "()" // it has a subquery
)

var (
	word      = lazy.Regexp(`\w+`)
	countsAll = lazy.Regexp(`\(\s*\*\s*\)`)
	nesting   = lazy.Regexp(`(?is)select\b.*\bselect\b`)
	view      = lazy.Regexp(`(?s)create view (\w+) as(.*?);`)
	// onDemand matches the costly columns that a view only passes on. They are filled only if the query names them.
	onDemand = lazy.Regexp(`\b(body|shortened|` + strings.Join(callColumnNames, "|") + `)\b`)
)

// namesIn returns the words of a query and of the views that it uses. Only the tables and the columns that are among
// them need to be filled, unless the query has a star or a natural join.
func namesIn(query string) names {
	all := make(names)
	add := func(text string) {
		for _, w := range word().FindAllString(strings.ToLower(text), -1) {
			all[w] = true
		}
		all[nested] = all[nested] || nesting().MatchString(text)
	}

	add(query)
	all[star] = all["natural"] || strings.Contains(countsAll().ReplaceAllString(query, ""), "*")
	for _, v := range view().FindAllStringSubmatch(Schema, -1) {
		if all[v[1]] {
			add(onDemand().ReplaceAllString(v[2], ""))
		}
	}
	return all
}

func (n names) has(word string) bool { return n == nil || n[word] }

// loader writes the statements that create and fill a database.
type loader struct {
	out       *bufio.Writer
	wanted    names
	shortened map[string]int // by table, the number of rows with a shortened body
}

// load writes the statements for the wanted tables and columns of a run. It returns the value of [loader.shortened].
func load(to io.Writer, m *model.Run, wanted names) (shortened map[string]int, err error) {
	l := &loader{out: bufio.NewWriterSize(to, 64<<10), wanted: wanted, shortened: make(map[string]int)}

	causes := new(model.Causes)
	if wanted.has("records") && (wanted.has("origin") || wanted.has(star)) { // This takes a pass over the logs.
		causes, err = m.Causes()
		if err != nil {
			return nil, err
		}
	}
	called := new(calls)
	if wanted.has("records") && (slices.ContainsFunc(callColumnNames, wanted.has) || wanted.has(star)) {
		called, err = readCalls(m.Files())
		if err != nil {
			return nil, err
		}
	}
	origin := column[*trace.Record]{"origin", func(e *trace.Record) any { return name(causes.OriginOf(e)) }}
	ofRecords := slices.Concat(recordColumns, called.columns(), []column[*trace.Record]{origin})
	requests := func(each func(request) error) error { return eachRequest(m, each) }
	faultRows := func(each func(faultRow) error) error { return eachFault(m, each) }

	fmt.Fprintf(l.out, "pragma journal_mode = off;\npragma synchronous = off;\nbegin;\n"+
		"pragma application_id = %d;\n%s\n", applicationID, Schema)
	err = cmp.Or(
		fill(l, "requests", requestColumns, func(r request) bool { return r.Shortened }, requests),
		fill(l, "messages", messageColumns, func(m *model.Message) bool { return m.Bytes > 0 }, m.Messages),
		fill(l, "records", ofRecords, isShortened, recordsOf(m.Files())),
		fill(l, "logs", logColumns, func(model.LogLine) bool { return false }, m.LogLines),
		fill(l, "faults", faultColumns, func(faultRow) bool { return false }, faultRows),
	)
	if err != nil {
		return nil, err
	}

	// SQLite indexes a join by itself, but it scans the whole table for each row of a subquery or a recursion.
	indexes := [][2]string{
		{"requests", "id"}, {"messages", "id"}, {"records", "id"}, {"records", "cause"}, {"records", "origin"},
		{"records", "reply_to"},
	}
	for _, index := range indexes {
		if wanted.has(index[0]) && wanted.has(index[1]) && wanted.has(nested) {
			fmt.Fprintf(l.out, "create index %s_%s on %[1]s (%[2]s);\n", index[0], index[1])
		}
	}
	fmt.Fprintln(l.out, "commit;")
	return l.shortened, l.out.Flush()
}

// statementBytes is the size from which a further row begins a new statement.
const statementBytes = 32 << 10

// fill inserts the rows of one table, if it is wanted.
func fill[T any](
	l *loader, table string, columns []column[T], isShortened func(T) bool, rows func(each func(T) error) error,
) error {
	if !l.wanted.has(table) {
		return nil
	}

	first := columns[0]
	isUnwanted := func(c column[T]) bool { return !l.wanted.has(c.name) && !l.wanted.has(star) }
	columns = slices.DeleteFunc(slices.Clone(columns), isUnwanted)
	if len(columns) == 0 { // The query only counts the rows.
		columns = append(columns, first)
	}

	var list []string
	for _, c := range columns {
		list = append(list, strconv.Quote(c.name))
	}
	head := fmt.Sprintf("insert into %s (%s) values ", table, strings.Join(list, ","))

	var statement []byte
	flush := func() (err error) {
		if len(statement) > 0 {
			statement[len(statement)-1] = ';'
			_, err = fmt.Fprintf(l.out, "%s%s\n", head, statement)
		}
		statement = statement[:0]
		return err
	}

	hasBodies := l.wanted.has("body") || l.wanted.has("reply")
	err := rows(func(row T) error {
		if hasBodies && isShortened(row) {
			l.shortened[table]++
		}

		statement = append(statement, '(')
		for _, c := range columns {
			statement = appendLiteral(statement, c.value(row))
			statement = append(statement, ',')
		}
		statement = append(statement[:len(statement)-1], "),"...)
		if len(statement) < statementBytes {
			return nil
		}
		return flush()
	})
	if err != nil {
		return err
	}
	return flush()
}

// appendLiteral appends a value in SQL. An empty text is null.
func appendLiteral(b []byte, value any) []byte {
	switch v := value.(type) {
	case bool:
		if v {
			return append(b, '1')
		}
		return append(b, '0')
	case int64:
		return strconv.AppendInt(b, v, 10)
	case float64:
		return strconv.AppendFloat(b, v, 'g', -1, 64)
	case string:
		return appendText(b, v)
	case []byte:
		return appendText(b, string(v))
	}
	return append(b, "null"...)
}

// appendText appends a text such that it cannot end its statement or its line, so sqlite3 never takes a part of it for
// a command. SQLite's functions and its output stop at a NUL byte, so that becomes the symbol U+2400.
func appendText(b []byte, text string) []byte {
	switch {
	case text == "":
		return append(b, "null"...)
	case strings.ContainsFunc(text, func(r rune) bool { return r < ' ' }):
		return fmt.Appendf(b, "cast(x'%x' as text)", strings.ReplaceAll(text, "\x00", "\u2400"))
	}

	b = append(b, '\'')
	b = append(b, strings.ReplaceAll(text, "'", "''")...)
	return append(b, '\'')
}

// recordsOf returns a function that reads the rows of the table records. Plain lines are only in the table logs.
func recordsOf(run *trace.Run) func(each func(*trace.Record) error) error {
	return func(each func(*trace.Record) error) error {
		return run.MergedWithLogLines(func(e *trace.Record) error {
			if e.Log.Kind == logline.Plain {
				return nil
			}
			return each(e)
		})
	}
}
