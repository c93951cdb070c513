package tables

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"eddy/internal/base/jsontext"
	"eddy/workload/report"
)

// output formats the result of a query: as a table for each of its statements, or as a JSON object for each row.
type output struct {
	to     io.Writer
	asJSON bool
	limit  int

	table   table // the result of the current statement
	written bool  // whether a statement has had a result
}

// table holds the rows of one statement until their widths are known.
type table struct {
	lines   [][]string // the heading, and the rows within the limit
	numeric []bool     // by column, whether it has a number
	omitted int        // the number of rows beyond the limit
}

// addPlain writes a line that is not a row. The statement explain prints such lines.
func (o *output) addPlain(line string) error {
	line = strings.TrimSpace(line)
	if line == "" {
		return nil
	}

	o.written = true
	_, err := fmt.Fprintln(o.to, report.OneLine(line))
	return err
}

// addRow adds a row to the result of the current statement.
func (o *output) addRow(columns []string, cells []cell) error {
	o.written = true
	switch {
	case o.asJSON:
		return o.writeJSON(columns, cells)
	case o.limit > 0 && len(o.table.lines) > o.limit:
		o.table.omitted++
	default:
		o.table.add(columns, cells)
	}
	return nil
}

// endStatement writes the table of the current statement, if it has rows.
func (o *output) endStatement() error {
	err := o.table.write(o.to)
	o.table = table{}
	return err
}

// end completes the result of a query that has succeeded.
func (o *output) end() error {
	if o.written || o.asJSON {
		return o.endStatement()
	}
	_, err := fmt.Fprintln(o.to, "0 rows")
	return err
}

func (o *output) writeJSON(columns []string, cells []cell) error {
	line := []byte{'{'}
	for i, c := range cells {
		if i > 0 {
			line = append(line, ',')
		}
		line = jsontext.AppendString(line, strings.ToValidUTF8(columns[i], "\uFFFD"))
		line = append(line, ':')
		if c.isText {
			line = jsontext.AppendString(line, strings.ToValidUTF8(c.text, "\uFFFD"))
		} else {
			line = append(line, number(c.text, false)...)
		}
	}

	_, err := fmt.Fprintf(o.to, "%s}\n", line)
	return err
}

// number shortens a fraction, which sqlite3 prints with up to 20 digits. If round is set, it keeps six decimal places,
// unless nothing else would remain.
func number(text string, round bool) string {
	x, err := strconv.ParseFloat(text, 64)
	if err != nil || jsontext.IsInteger(text) {
		return text
	}
	if size := math.Abs(x); size >= 1e15 || size < 1e-6 {
		return strconv.FormatFloat(x, 'g', -1, 64)
	}
	if round {
		x = math.Round(x*1e6) / 1e6
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// add appends a row. The first row also determines the heading.
func (t *table) add(columns []string, cells []cell) {
	if t.lines == nil {
		heading := make([]string, len(columns))
		for i, name := range columns {
			heading[i] = report.OneLine(name)
		}
		t.lines = append(t.lines, heading)
		t.numeric = make([]bool, len(columns))
	}

	line := make([]string, len(cells))
	for i, c := range cells {
		switch {
		case c.isText:
			line[i] = report.OneLine(c.text)
		case c.text == "null":
			line[i] = c.text
		default:
			line[i] = number(c.text, true)
			t.numeric[i] = true
		}
	}
	t.lines = append(t.lines, line)
}

// write writes the table, and the number of the rows that it omits.
func (t *table) write(to io.Writer) error {
	const widthMax = 60 // A longer cell is written in full, but does not widen its column.
	widths := make([]int, len(t.numeric))
	for _, line := range t.lines {
		for i, text := range line {
			widths[i] = max(widths[i], min(utf8.RuneCountInString(text), widthMax))
		}
	}

	out := bufio.NewWriter(to)
	for _, line := range t.lines {
		for i, text := range line {
			if t.numeric[i] {
				line[i] = fmt.Sprintf("%*s", widths[i], text)
			} else if i+1 < len(line) {
				line[i] = fmt.Sprintf("%-*s", widths[i], text)
			}
		}
		fmt.Fprintln(out, strings.Join(line, "  "))
	}

	if t.omitted > 0 {
		fmt.Fprintf(out, "and %s more: --list 0 shows all\n", report.Grouped(t.omitted))
	}
	return out.Flush()
}
