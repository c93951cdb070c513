package ranking

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/prose"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
	"eddy/workload/report"
)

// This file describes rows by their [Row.Setup]. A setting is shared if all rows have the same value. It is implied if
// the rows differ in it, but their names do not say how. Rows from files of earlier releases have no setup.

// value returns the value with which a row ran on an axis. That is the given one, unless another flag has overridden it
// or the strategy has its own.
func (s Sweep) value(r *Row, a int) string {
	axis := s.Axes[a]
	v, isKnown := r.Setup.Lookup(axis.Flag, false)
	if !isKnown && (axis.Flag == keyMailbox || axis.Flag == keyOverflow) {
		v, isKnown = r.Setup.Lookup(overrides.Everything+":"+axis.Flag, false)
	}

	if !isKnown || axis.OfTest || canonical(v.Text) == canonical(r.Values[a]) {
		return s.effective(r).Values[a]
	}
	return v.Text
}

// effective returns a row whose configuration omits the flags that a later axis overrides. It has only values.
func (s Sweep) effective(r *Row) *Row {
	values := slices.Clone(r.Values)
	at := slices.IndexFunc(s.Axes, func(a Axis) bool { return a.Flag == Configurations })
	if at < 0 {
		return &Row{Values: values}
	}

	flags := strings.Split(" "+values[at], " --") // The first element precedes the first flag.
	for a := at + 1; a < len(s.Axes); a++ {
		if s.Axes[a].OfTest || values[a] == NotApplicable || s.Axes[a].Flag == "actor" { // --actor accumulates.
			continue
		}
		flags = slices.DeleteFunc(flags, func(flag string) bool {
			return flag[:strings.IndexAny(flag+" ", "= ")] == s.Axes[a].Flag
		})
	}
	values[at] = cmp.Or(strings.TrimSpace(strings.Join(flags, " --")), defaultName)
	return &Row{Values: values}
}

// states reports whether the name of a row includes a setting of the nodes.
func (s Sweep) states(r *Row, name string) bool {
	colon := strings.LastIndexByte(name, ':')
	setsIt := func(word string) bool {
		options, isOverride := strings.CutPrefix(strings.TrimPrefix(word, "--actor="), name[:colon+1])
		if colon > 0 {
			return isOverride && strings.Contains(options, name[colon+1:])
		}
		return word == "--"+name || strings.HasPrefix(word, "--"+name+"=")
	}

	for a, axis := range s.Axes {
		hasFlags := axis.Flag == Configurations || axis.Flag == "actor"
		inFlags := hasFlags && slices.ContainsFunc(strings.Fields(r.Values[a]), setsIt)
		isAxis := axis.Flag == name && !axis.belongsToTest()
		if inFlags || isAxis {
			return true
		}
	}
	return false
}

// belongsToTest reports whether the axis is a setting of the test. The programs and the options of their actors are the
// nodes', although flags of the test select them.
func (a Axis) belongsToTest() bool { return a.OfTest && a.Flag != "bin" && a.key() == a.Flag }

// isShared reports whether all rows ran with a value.
func (s Sweep) isShared(v setting.Value) bool {
	return !slices.ContainsFunc(s.made(), func(i int) bool {
		other, has := s.Rows[i].Setup.Lookup(v.Name, v.OfTest)
		return !has || canonical(other.Text) != canonical(v.Text)
	})
}

// implied returns the names of the implied settings. A setting is minor if it is so in every row.
func (s Sweep) implied() (major, minor []string) {
	var names []string
	isMajor := make(map[string]bool)
	isChecked := make(map[string]bool)
	for _, i := range s.made() {
		for _, v := range s.Rows[i].Setup.Values {
			if v.OfTest {
				continue
			}

			isMajor[v.Name] = isMajor[v.Name] || !v.Minor
			if isChecked[v.Name] || s.states(&s.Rows[i], v.Name) {
				continue
			}

			isChecked[v.Name] = true
			if !s.isShared(v) {
				names = append(names, v.Name)
			}
		}
	}

	for _, name := range names {
		if isMajor[name] {
			major = append(major, name)
		} else {
			minor = append(minor, name)
		}
	}
	return major, minor
}

// unstated returns a row's values of the named settings of the nodes, except for those that its name includes.
func (s Sweep) unstated(r *Row, names []string) string {
	var values []setting.Value
	for _, name := range names {
		if v, has := r.Setup.Lookup(name, false); has && !s.states(r, name) {
			values = append(values, v)
		}
	}
	return setting.FormatValues(values)
}

// shared returns a sentence with the settings that all rows share, except for minor ones, or "" if there are none.
func (s Sweep) shared() string {
	made := s.made()
	if len(made) == 0 {
		return ""
	}

	var ofNodes, ofTest []setting.Value
	for _, v := range s.Rows[made[0]].Setup.Values {
		isColumn := func(a Axis) bool { return a.Flag == v.Name && a.belongsToTest() == v.OfTest }
		hasColumn := slices.ContainsFunc(s.Axes, isColumn)
		switch {
		case v.Minor || hasColumn || !s.isShared(v):
		case v.OfTest:
			ofTest = append(ofTest, v)
		default:
			ofNodes = append(ofNodes, v)
		}
	}

	var clauses []string
	if ofNodes != nil {
		clauses = append(clauses, "the nodes have "+setting.FormatValues(ofNodes))
	}
	if ofTest != nil {
		clauses = append(clauses, "the test has "+setting.FormatValues(ofTest))
	}

	text := report.OneLine(strings.Join(clauses, ", and "))
	switch {
	case text == "":
		return ""
	case len(made) == 1:
		return capitalized(text) + "."
	}
	return "In all rows, " + text + "."
}

// owners names the owner of a setting, by [Axis.OfTest].
var owners = map[bool]string{false: "nodes", true: "test"}

// hasNamesake reports whether the axis is a setting of the nodes, and the row's test has one of the same name.
func (r *Row) hasNamesake(axis Axis) bool {
	_, has := r.Setup.Lookup(axis.Flag, true)
	return has && !axis.OfTest
}

// addAxis appends the column for an axis. Its heading says whose setting it is: an actor's, the nodes' or the test's.
func (s Sweep) addAxis(t *table, a int) {
	axis := s.Axes[a]
	heading := axis.Flag
	colon := strings.LastIndexByte(heading, ':')
	isOwnerKnown := s.Rows[t.order[0]].Setup.Values != nil
	switch {
	case colon > 0:
		heading = heading[:colon] + "\n" + heading[colon+1:]
	case isOwnerKnown && !axis.OfPrograms():
		heading += "\n(" + owners[axis.OfTest] + ")"
	}
	t.add(column{heading: heading, left: true, wraps: true}, func(i int) string { return s.value(&s.Rows[i], a) })
}

// addSettings appends a column for each of the named settings of the nodes.
func (s Sweep) addSettings(t *table, names []string) {
	for _, name := range names {
		t.add(column{heading: report.OneLine(name) + "\n(nodes)", left: true}, func(i int) string {
			v, _ := s.Rows[i].Setup.Lookup(name, false)
			return report.OneLine(cmp.Or(v.Text, NotApplicable))
		})
	}
}

// addImplied adds the named settings to a table that has its metrics. They become columns if there is space left, and
// otherwise a second table.
func (s Sweep) addImplied(t *table, names []string, width int) {
	if len(names) == 0 {
		return
	}

	wider := table{order: t.order, columns: slices.Clone(t.columns)}
	s.addSettings(&wider, names)
	if least(wider.columns) <= width {
		t.columns = wider.columns
		return
	}
	t.settings = s.settingsTable(t.order, names)
}

// settingsTable returns a table with the named settings of the rows. It has only the axes on which these settings
// depend, so several rows may share a line.
func (s Sweep) settingsTable(order []int, names []string) []column {
	wordsOf := make(map[int]string)
	for _, i := range order {
		wordsOf[i] = report.OneLine(cmp.Or(s.unstated(&s.Rows[i], names), NotApplicable))
	}

	t := table{order: order}
	isOmitted := make([]bool, len(s.Axes))
	for a := range slices.Backward(s.Axes) {
		isOmitted[a] = true
		if lines, agree := s.merged(t.order, isOmitted, wordsOf); agree {
			t.order = lines
		} else {
			isOmitted[a] = false
		}
	}

	for a := range s.Axes {
		if !isOmitted[a] {
			s.addAxis(&t, a)
		}
	}
	t.add(column{heading: "other settings\n(nodes)", left: true, wraps: true}, func(i int) string { return wordsOf[i] })
	return t.columns
}

// merged returns the first of each group of rows that differ only in the omitted axes. agree is false if the rows of a
// group have different texts.
func (s Sweep) merged(rows []int, isOmitted []bool, textOf map[int]string) (firsts []int, agree bool) {
	texts := make(map[string]string) // keyed by the values of the remaining axes
	for _, i := range rows {
		var key string
		for a, value := range s.Rows[i].Values {
			if !isOmitted[a] {
				key += value + "\x00"
			}
		}

		text, isKnown := texts[key]
		if !isKnown {
			texts[key] = textOf[i]
			firsts = append(firsts, i)
		} else if text != textOf[i] {
			return nil, false
		}
	}
	return firsts, true
}

// minorNamesMax is the number of minor settings that the legend lists by name.
const minorNamesMax = 4

// describeMinor returns a phrase for the minor settings in which the rows differ.
func describeMinor(names []string) string {
	if len(names) > minorNamesMax {
		return fmt.Sprint(len(names), " minor settings of the nodes")
	}
	return "the nodes' " + prose.And(names)
}

// descriptions returns the shared settings and the implied settings of each row, for a file that has no table.
func (s Sweep) descriptions() []string {
	lines := []string{s.shared()}
	major, _ := s.implied()
	for _, i := range s.made() {
		if words := s.unstated(&s.Rows[i], major); words != "" {
			name := s.label(s.effective(&s.Rows[i]))
			lines = append(lines, report.OneLine("With "+name+", the nodes have "+words+"."))
		}
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// isInconclusive reports whether a row may have failed only because its recovery was too short. A challenge fixes the
// recovery, so a row that needs a longer one has simply failed it.
func (s Sweep) isInconclusive(row int) bool {
	r := &s.Rows[row]
	if r.Setup.RecoveryNeeded == 0 || r.flaws() == 0 {
		return false
	}

	recovery, isSet := r.Setup.Lookup("recovery", true)
	isUsual := !isSet || canonical(recovery.Text) == canonical(testbench.Defaults(nil).Recovery.String())
	return s.valueOf("--challenge") == "" || !isUsual
}
