package setting

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"eddy/internal/base/prose"
)

// Strategy is the part of a row in a service's table of strategies that the flags, the help and the tests read.
type Strategy struct {
	Name    string
	Summary string // for the help of the service
	// Flags names the settings that apply, separated by spaces. It need not name those that are [Setting.Common].
	// A row with "data" claims that its acknowledged writes survive a kill of all nodes.
	Flags string
	// Ignores names the settings that have no effect, but that get a warning instead of an error, because a release
	// has accepted them.
	Ignores string
	// Reasons may explain why other settings do not apply, by their names.
	Reasons  map[string]string
	Survives Faults
}

// Faults is a set of faults that a strategy claims to survive with its default settings. The tests check each claim.
type Faults uint

const (
	// NetworkFaults are partitions, pauses, and lost, duplicated, reordered or slow messages.
	NetworkFaults Faults = 1 << iota
	// DiskLoss means that a node returns with older data or none; see package eddy/internal/test/durability.
	DiskLoss
	// LeafLoss means that a node is lost for good, unless it is the only connection between other nodes.
	LeafLoss
	hubLoss
	// NodeLoss means that any one node is lost for good.
	NodeLoss = LeafLoss | hubLoss
)

// Accepts reports whether the row names a setting.
func (s Strategy) Accepts(name string) bool { return slices.Contains(strings.Fields(s.Flags), name) }

func (s Strategy) ignores(name string) bool { return slices.Contains(strings.Fields(s.Ignores), name) }

// Claims reports whether the strategy claims to survive all the given faults.
func (s Strategy) Claims(f Faults) bool { return s.Survives&f == f }

func (s Strategy) strategy() Strategy { return s }

// Table lists the strategies of a service. Its rows embed a [Strategy].
type Table[R interface{ strategy() Strategy }] []R

// Row returns the row with the given name, or the zero row if there is none.
func (t Table[R]) Row(name string) (row R) {
	for _, r := range t {
		if r.strategy().Name == name {
			return r
		}
	}
	return row
}

// Setting returns the setting that selects a row. It must be the first of its [List].
func (t Table[R]) Setting(field, defaultValue any) Setting {
	s := Setting{Name: "strategy", Field: field, Default: defaultValue, Common: true}
	for _, r := range t {
		s.Choices = append(s.Choices, r.strategy().Name)
		s.Strategies = append(s.Strategies, r.strategy())
	}
	return s
}

// Describe returns a column as text, such as "grid for flood; star for batch and paced". It omits zero values.
func (t Table[R]) Describe(column func(R) any) string {
	var values []any
	names := make(map[any][]string)
	for _, r := range t {
		v := column(r)
		if names[v] == nil && !reflect.ValueOf(v).IsZero() {
			values = append(values, v)
		}
		names[v] = append(names[v], r.strategy().Name)
	}

	var parts []string
	for _, v := range values {
		parts = append(parts, fmt.Sprintf("%v for %s", v, prose.And(names[v])))
	}
	return strings.Join(parts, "; ")
}

// Strategies returns the table of the first setting, or nil if it has none.
func (all List) Strategies() []Strategy { return all[0].Strategies }

// restriction returns the strategies that a setting applies to, or nil if it applies to all.
func (all List) restriction(s Setting) (names []string) {
	for _, row := range all.Strategies() {
		if (s.Common || row.Accepts(s.Name)) && !row.ignores(s.Name) {
			names = append(names, row.Name)
		}
	}
	if len(names) == len(all.Strategies()) {
		return nil
	}
	return names
}

// Annotated returns s with a help text that names the strategies that it applies to, unless it applies to all.
func (all List) Annotated(s Setting) Setting {
	if names := all.restriction(s); names != nil {
		s.Help += " (" + prose.And(names) + " only)"
	}
	return s
}

// selected returns the row of the selected strategy, or else that of the default.
func (all List) selected() Strategy {
	name := reflect.ValueOf(all[0].Field).Elem().String()
	return Table[Strategy](all.Strategies()).Row(cmp.Or(name, fmt.Sprint(all[0].Default)))
}

// reason explains why a setting does not apply to a strategy.
func (all List) reason(row Strategy, s Setting) string {
	if text := row.Reasons[s.Name]; text != "" {
		return text
	}
	return "it applies only to " + prose.And(all.restriction(s))
}

// CheckStrategy returns an error for the first setting that has a value, but that the selected strategy rejects.
func (all List) CheckStrategy() error {
	row := all.selected()
	for _, s := range all {
		if s.IsZero() {
			continue
		}

		isAllowed := s.Common || row.Accepts(s.Name) || row.ignores(s.Name)
		if !isAllowed && all.restriction(s) != nil {
			return Errorf("{"+s.Name+"} %v cannot be used with {strategy} %s: %s",
				reflect.ValueOf(s.Field).Elem(), row.Name, all.reason(row, s))
		}
	}
	return nil
}

// Unused returns an error for each setting that has a value, but that the selected strategy ignores.
func (all List) Unused() (unused []error) {
	row := all.selected()
	for _, s := range all {
		if !s.IsZero() && row.ignores(s.Name) {
			err := Errorf("{"+s.Name+"} has no effect with {strategy} %s: %s", row.Name, all.reason(row, s))
			unused = append(unused, err)
		}
	}
	return unused
}

// applies reports whether a setting has an effect in a configuration whose defaults have been filled in.
func (all List) applies(s Setting) bool {
	names := all.restriction(s)
	if names != nil && !slices.Contains(names, all.selected().Name) {
		return false
	}
	return s.Applies == nil || s.Applies()
}

// value returns the value of the field. A duration has the form of its flag, such as "1.5s".
func (s Setting) value() any {
	field := reflect.ValueOf(s.Field).Elem()
	if _, isStringer := s.Field.(fmt.Stringer); isStringer || field.Kind() == reflect.String {
		return fmt.Sprint(field)
	}
	return field.Interface()
}

// InEffect returns the values that are not zero and have an effect, by name. A duration has the form of its flag.
func (all List) InEffect() map[string]any {
	values := make(map[string]any)
	for _, s := range all {
		if !s.IsZero() && all.applies(s) {
			values[s.Name] = s.value()
		}
	}
	return values
}
