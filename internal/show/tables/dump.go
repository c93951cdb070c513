package tables

import (
	"bufio"
	"encoding/hex"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/workload/report"
)

// dumpFormat makes sqlite3 print each row as an INSERT statement, and a line with its work after each statement of the
// query.
//
// SQLite's backups have this format, so every version prints SQL that has exactly the stored value. The other formats
// that preserve types do not: -json drops backslashes in 3.45 and 3.46, and -quote fails to escape some characters in
// 3.50 and 3.51.
var dumpFormat = []string{"-cmd", ".mode insert t", "-cmd", ".headers on", "-cmd", ".stats vmstep"}

// doubleQuotes lets a query put a text into double quotes, which only some builds of sqlite3 allow by default.
var doubleQuotes = []string{"-cmd", ".dbconfig dqs_dml on"}

// These texts begin the lines that [dumpFormat] and [doubleQuotes] produce.
const (
	settingPrefix = "dqs_dml "
	rowPrefix     = "INSERT INTO t"
	endPrefix     = "VM-steps: "
)

// A cell is the value of one column in a row.
type cell struct {
	text   string // a number or null is in the syntax of JSON
	isText bool
}

// readDump passes the output of sqlite3 to out, until that output ends.
func readDump(from io.Reader, out *output) error {
	in := bufio.NewReader(from)
	for {
		line, err := in.ReadString('\n')
		if err == io.EOF {
			return nil // An incomplete line means that sqlite3 has failed, which its exit status reports.
		}
		if err != nil {
			return err
		}

		switch {
		case strings.HasPrefix(line, rowPrefix):
			err = readRow(line, in, out)
		case strings.HasPrefix(line, endPrefix):
			err = out.endStatement()
		case strings.HasPrefix(strings.TrimLeft(line, " "), settingPrefix):
		default:
			err = out.addPlain(line)
		}
		if err != nil {
			return err
		}
	}
}

// readRow passes the row that begins with line to out. A quoted text may continue on the following lines.
func readRow(line string, in *bufio.Reader, out *output) error {
	var statement strings.Builder
	statement.WriteString(line)
	for open := openQuote(line, 0); open != 0; open = openQuote(line, open) {
		var err error
		line, err = in.ReadString('\n')
		if err != nil {
			return fmt.Errorf("--sql: the output of sqlite3 ends within a row: %w", err)
		}
		statement.WriteString(line)
	}

	p := rowParser{rest: statement.String()}
	columns, cells := p.row()
	if p.failed {
		return fmt.Errorf("--sql: cannot read a row that this version of sqlite3 has printed: %q. "+
			"Write the database with --db, and query it with sqlite3", report.ClipRunes(statement.String(), 200))
	}
	return out.addRow(columns, cells)
}

// openQuote returns the quotation mark that is open at the end of line, or 0. open is the one at its start.
func openQuote(line string, open byte) byte {
	for _, c := range []byte(line) {
		isQuote := c == '\'' || c == '"'
		if c == open {
			open = 0
		} else if isQuote && open == 0 {
			open = c
		}
	}
	return open
}

// rowParser evaluates an INSERT statement that has one row.
type rowParser struct {
	rest   string
	failed bool
}

// row parses the whole statement.
func (p *rowParser) row() (columns []string, cells []cell) {
	p.expect(rowPrefix + "(")
	for more := true; more; more = p.accept(",") {
		columns = append(columns, p.name())
	}

	p.expect(") VALUES(")
	for more := true; more; more = p.accept(",") {
		cells = append(cells, p.value())
	}

	p.expect(");")
	if len(cells) != len(columns) {
		p.failed = true
	}
	return columns, cells
}

// name parses the name of a column.
func (p *rowParser) name() string {
	if p.accept(`"`) {
		return p.quoted(`"`)
	}
	return p.word()
}

// value evaluates a literal, or a call with which sqlite3 spells the control characters of a text.
func (p *rowParser) value() cell {
	switch {
	case p.accept("'"):
		return cell{text: p.quoted("'"), isText: true}
	case p.accept("X'"), p.accept("x'"):
		return cell{text: p.blob(), isText: true}
	case p.accept("unistr('"):
		return cell{text: p.unistr(), isText: true}
	case p.accept("replace("):
		return cell{text: p.replace(), isText: true}
	case p.accept("NULL"):
		return cell{text: "null"}
	}
	return cell{text: p.number()}
}

// blob parses the rest of a hexadecimal literal.
func (p *rowParser) blob() string {
	decoded, err := hex.DecodeString(p.quoted("'"))
	if err != nil {
		p.failed = true
	}
	return string(decoded)
}

// unistr evaluates the rest of a call such as unistr('a\u000a'). Its escapes are a subset of JSON's.
func (p *rowParser) unistr() string {
	escaped := p.quoted("'")
	p.expect(")")
	return jsontext.Unescape([]byte(escaped))
}

// replace evaluates the rest of a call such as replace('a\n','\n',char(10)).
func (p *rowParser) replace() string {
	subject := p.value()
	p.expect(",'")
	placeholder := p.quoted("'")
	p.expect(",char(")
	code, err := strconv.Atoi(p.word())
	if err != nil {
		p.failed = true
	}
	p.expect("))")

	return strings.ReplaceAll(subject.text, placeholder, string(rune(code)))
}

// number parses a number. Infinity has several spellings in SQLite, and becomes one that is valid in JSON.
func (p *rowParser) number() string {
	text := p.word()
	x, err := strconv.ParseFloat(text, 64)
	switch {
	case math.IsInf(x, 1):
		return "1e999"
	case math.IsInf(x, -1):
		return "-1e999"
	case err != nil:
		p.failed = true
	}
	return text
}

// quoted parses the rest of a text that the given quotation mark has opened. Within the text, that mark is doubled.
func (p *rowParser) quoted(mark string) string {
	var text strings.Builder
	for {
		part, rest, isClosed := strings.Cut(p.rest, mark)
		if !isClosed {
			p.failed = true
		}
		text.WriteString(part)
		p.rest = rest

		if !p.accept(mark) {
			return text.String()
		}
		text.WriteString(mark)
	}
}

// word parses the text up to the end of the current element of a list.
func (p *rowParser) word() string {
	end := max(0, strings.IndexAny(p.rest, ",)"))
	word := p.rest[:end]
	p.rest = p.rest[end:]
	return word
}

// accept skips token, if that comes next, and reports whether it did.
func (p *rowParser) accept(token string) (found bool) {
	p.rest, found = strings.CutPrefix(p.rest, token)
	return found
}

// expect skips token, which must come next.
func (p *rowParser) expect(token string) {
	if !p.accept(token) {
		p.failed = true
	}
}
