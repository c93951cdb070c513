package ranking

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// This file undoes the changes that spreadsheet programs make when they save a CSV file.

// separatorOf returns the cell separator, which is the character that follows the name of the first metric in the
// header.
func separatorOf(text string) rune {
	name := regexp.MustCompile(`(?i)` + about[0].column + `"? *([,;\t])`)
	if found := name.FindStringSubmatch(text); found != nil {
		return rune(found[1][0])
	}
	return ','
}

var decimalComma = regexp.MustCompile(`^-?\d+,\d+([eE][-+]?\d+)?$`)

// restorePoints replaces decimal commas with points, if any metric uses a decimal comma. It converts all columns,
// because flag values may also be numbers.
func restorePoints(records [][]string) {
	if len(records) == 0 {
		return
	}

	first := max(0, slices.Index(records[0], about[0].column))
	hasComma := func(record []string) bool { return slices.ContainsFunc(record[first:], decimalComma.MatchString) }
	if !slices.ContainsFunc(records, hasComma) {
		return
	}

	for _, record := range records {
		for i, cell := range record {
			if decimalComma.MatchString(cell) {
				record[i] = strings.Replace(cell, ",", ".", 1)
			}
		}
	}
}

// commandOf returns the arguments in the first line. A spreadsheet adds separators for empty cells, or splits the line
// into cells at the commas between the arguments.
func commandOf(line string, separator rune) (command []string, err error) {
	line = strings.TrimRight(line, ",; \t\r\n")
	if text, ours := strings.CutPrefix(line, commandPrefix); ours {
		if json.Unmarshal([]byte(text), &command) == nil {
			return command, nil
		}
	}

	cells := csv.NewReader(strings.NewReader(line))
	cells.Comma = separator
	cells.LazyQuotes = true
	command, err = cells.Read()
	if err != nil || !strings.HasPrefix(command[0], commandPrefix) {
		return nil, fmt.Errorf("the first line is not %q followed by arguments: "+
			"expected a file written by eddy bench --csv", strings.TrimSpace(commandPrefix))
	}

	last := len(command) - 1
	whole := []byte(strings.TrimPrefix(command[0], commandPrefix))
	if last == 0 && json.Unmarshal(whole, &command) == nil {
		return command, nil
	}

	head, opened := strings.CutPrefix(command[0], commandPrefix+"[")
	tail, closed := strings.CutSuffix(command[last], "]")
	if !opened || !closed || last == 0 || json.Unmarshal([]byte(head), &command[0]) != nil {
		return nil, fmt.Errorf("another program has saved this file and changed the arguments in its first line: " +
			"use the original file written by eddy bench --csv")
	}
	command[last] = tail
	return command, nil
}

// recordsOf returns the records after the first line, without the empty cells that a spreadsheet adds.
func recordsOf(text string) (records [][]string, err error) {
	in := csv.NewReader(strings.NewReader(text))
	in.Comma = separatorOf(text)
	in.TrimLeadingSpace = in.Comma != '\t'
	in.FieldsPerRecord = -1 // The number of fields is checked below, ignoring trailing empty cells.

	for {
		record, err := in.Read()
		for i := range record {
			record[i] = strings.TrimSpace(record[i])
			if isFormula(record[i]) {
				record[i] = strings.TrimPrefix(record[i], "'")
			}
			if len(records) == 0 { // A spreadsheet may capitalise the column names.
				record[i] = strings.ToLower(record[i])
			}
		}

		switch {
		case err == io.EOF:
			restorePoints(records)
			return records, nil
		case err != nil:
			return nil, err
		case !slices.ContainsFunc(record, func(cell string) bool { return cell != "" }):
			continue
		case len(records) == 0:
			for len(record) > 0 && record[len(record)-1] == "" {
				record = record[:len(record)-1]
			}
		case len(record) < len(records[0]):
			line, _ := in.FieldPos(0)
			return nil, fmt.Errorf("line %d has %d columns: expected %d", line+1, len(record), len(records[0]))
		default:
			record = record[:len(records[0])]
		}
		records = append(records, record)
	}
}
