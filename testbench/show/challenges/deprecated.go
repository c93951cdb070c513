package challenges

// standard returns the table for [Row.Line], which fits all of Eddy's challenges.
func standard() *Table { return &Table{widths: [...]int{11, 15, 30, 11}} }

// Head returns the header line for rows that are printed with [Row.Line].
//
// Deprecated: Use [Table.Head].
func Head() string { return standard().Head() }

// AddFinding adds the result of a further run with other flags: a finding and the command that shows it or, if
// command is empty, a warning.
//
// Deprecated: Use [Row.Add].
func (r *Row) AddFinding(text, command string) {
	r.addOrWarn("findings in further runs", text, command)
}
