package cmdline

import (
	"cmp"
	"slices"
	"strings"

	"eddy/internal/base/setting"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/nodeflags"
)

// TranslateSweep returns a stored benchmark of a workload with the flags of earlier releases replaced by today's: in
// its command, in its axes and in its rows. It omits the axes and the values that no longer exist. If rows differed
// only in those, the first one remains.
func (all Services) TranslateSweep(workload string, s ranking.Sweep) ranking.Sweep {
	t := all.translator(workload, s.Command)
	now := s
	now.Command = t.command(s.Command)
	now.Axes = nil
	now.Rows = nil
	now.Baseline = 0

	var kept []int // the indices in s.Axes of the axes that remain
	for i, stored := range s.Axes {
		if axis := t.axis(stored); len(axis.Values) > 0 {
			kept = append(kept, i)
			now.Axes = append(now.Axes, axis)
		}
	}

	indexOf := make(map[string]int) // the index in now.Rows of the row with the given values
	for i, row := range s.Rows {
		values, exists := t.rowValues(s.Axes, kept, row.Values)
		if !exists {
			continue
		}

		key := strings.Join(values, "\x00")
		if _, isRepeated := indexOf[key]; !isRepeated {
			indexOf[key] = len(now.Rows)
			row.Values = values
			row.Setup = t.setup(row.Setup)
			now.Rows = append(now.Rows, row)
		}
		if i == s.Baseline {
			now.Baseline = indexOf[key]
		}
	}
	return now
}

// rowValues translates the values that a row has for the kept axes. exists is false if one of them no longer exists.
func (t translator) rowValues(axes []ranking.Axis, kept []int, stored []string) (values []string, exists bool) {
	for _, i := range kept {
		_, value, exists := t.axisValue(axes[i], stored[i])
		if !exists {
			return nil, false
		}
		values = append(values, value)
	}
	return values, true
}

// axis translates an axis. The result has no values if the axis is to be omitted.
func (t translator) axis(stored ranking.Axis) ranking.Axis {
	now := ranking.Axis{OfTest: stored.OfTest}
	for _, old := range stored.Values {
		flag, value, exists := t.axisValue(stored, old)
		if exists && !slices.Contains(now.Values, value) {
			now.Flag = flag
			now.Values = append(now.Values, value)
		}
	}
	return now
}

// axisValue returns today's flag and value for a value of an axis. exists is false if it is to be omitted.
func (t translator) axisValue(a ranking.Axis, stored string) (flag, value string, exists bool) {
	switch {
	case ofConfigurations(a):
		return a.Flag, t.configuration(stored), true
	case a.OfTest:
		return strings.Cut(testSetting(a.Flag+"="+stored), "=")
	}
	return strings.Cut(t.nodeSetting(a.Flag+"="+stored), "=")
}

// configuration translates a value of --config.
func (t translator) configuration(flags string) string {
	return cmp.Or(strings.Join(t.nodeArgs(strings.Fields(flags)), " "), defaultConfiguration)
}

// rowName translates a value of --baseline, which consists of settings NAME=VALUE, plain values and flags of the nodes.
func (t translator) rowName(name string) string {
	var words []string
	for _, f := range nodeflags.Split(strings.Fields(name)) {
		word := f.Args[0]
		if f.Name != "" || !strings.Contains(word, "=") {
			words = append(words, t.nodeArgs(f.Args)...)
		} else if current := t.nodeSetting(testSetting(word)); current != "" {
			words = append(words, current)
		}
	}
	return strings.Join(words, " ")
}

// setup translates the settings and the command of a row.
func (t translator) setup(stored setting.Setup) setting.Setup {
	now := stored
	now.Values = nil
	for _, v := range stored.Values {
		var exists bool
		v.Name, v.Text, exists = t.axisValue(ranking.Axis{Flag: v.Name, OfTest: v.OfTest}, v.Text)
		if exists {
			now.Values = append(now.Values, v)
		}
	}

	// A quoted value is split too, but its words are joined again unchanged.
	now.Command = strings.Join(t.command(strings.Split(stored.Command, " ")), " ")
	return now
}
