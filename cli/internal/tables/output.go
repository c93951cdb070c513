package tables

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"eddy/internal/text/jsontext"
	"eddy/workload/report"
)

// output formats what sqlite3 prints in its JSON mode: a list for each statement, with one row on each line.
type output struct {
	to     io.Writer
	asJSON bool
	limit  int

	lines   [][]string // the heading and the rows of the current table
	numeric []bool     // by column, whether it has a number
	rows    int        // including those beyond the limit
	plain   bool       // whether sqlite3 has printed other text, as it does for explain
}

func (o *output) read(from io.Reader) error {
	for in := bufio.NewReader(from); ; {
		line, err := in.ReadBytes('\n')
		if line = bytes.TrimSpace(line); len(line) > 0 {
			if err := o.add(line); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

func (o *output) add(line []byte) error {
	row, begins := bytes.CutPrefix(line, []byte("["))
	if !bytes.HasPrefix(row, []byte("{")) {
		o.plain = true
		_, err := fmt.Fprintln(o.to, report.OneLine(string(line)))
		return err
	}
	if begins && o.rows > 0 {
		if err := o.flush(); err != nil {
			return err
		}
	}
	if o.rows++; o.asJSON {
		return o.writeJSON(row)
	}
	if o.limit > 0 && o.rows > o.limit {
		return nil
	}
	var heading, cells []string
	for field := jsontext.In(row); field.Next(); {
		if len(o.numeric) == len(cells) {
			o.numeric = append(o.numeric, false)
		}
		cell, isText := jsontext.Text(field.Value)
		if !isText {
			cell, o.numeric[len(cells)] = number(field.Value, true), o.numeric[len(cells)] || string(field.Value) != "null"
		}
		heading, cells = append(heading, report.OneLine(jsontext.Unescape(field.Name))), append(cells, report.OneLine(cell))
	}
	if o.lines == nil {
		o.lines = append(o.lines, heading)
	}
	o.lines = append(o.lines, cells)
	return nil
}

func (o *output) writeJSON(row []byte) error {
	line := []byte{'{'}
	for field := jsontext.In(row); field.Next(); {
		if field.Value[0] != '"' {
			field.Value = []byte(number(field.Value, false))
		}
		line = fmt.Appendf(line, `"%s":%s,`, field.Name, field.Value)
	}
	_, err := fmt.Fprintf(o.to, "%s}\n", bytes.ToValidUTF8(bytes.TrimSuffix(line, []byte(",")), []byte("\uFFFD")))
	return err
}

// number shortens a fraction, which sqlite3 prints with 20 digits. If round is set, it keeps six decimal places, unless
// nothing else would remain.
func number(text []byte, round bool) string {
	x, err := strconv.ParseFloat(string(text), 64)
	if err != nil || jsontext.IsInteger(string(text)) {
		return string(text)
	}
	if size := math.Abs(x); size >= 1e15 || size < 1e-6 {
		return strconv.FormatFloat(x, 'g', -1, 64)
	}
	if round {
		x = math.Round(x*1e6) / 1e6
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// flush writes the current table, and the number of its rows.
func (o *output) flush() error {
	defer func() { o.lines, o.numeric, o.rows = nil, nil, 0 }()
	if o.asJSON || o.plain && o.rows == 0 {
		return nil
	}
	const widthMax = 60 // A longer cell is written in full, but does not widen its column.
	widths := make([]int, len(o.numeric))
	for _, line := range o.lines {
		for i, cell := range line {
			widths[i] = max(widths[i], min(utf8.RuneCountInString(cell), widthMax))
		}
	}
	out := bufio.NewWriter(o.to)
	for _, line := range o.lines {
		for i, cell := range line {
			if o.numeric[i] {
				line[i] = fmt.Sprintf("%*s", widths[i], cell)
			} else if i+1 < len(line) {
				line[i] = fmt.Sprintf("%-*s", widths[i], cell)
			}
		}
		fmt.Fprintln(out, strings.Join(line, "  "))
	}
	switch {
	case o.rows == 0:
		fmt.Fprintln(out, "0 rows")
	case o.rows >= len(o.lines):
		fmt.Fprintf(out, "and %s more: --list 0 shows all\n", report.Grouped(o.rows+1-len(o.lines)))
	}
	return out.Flush()
}
