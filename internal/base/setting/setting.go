// Package setting describes the settings of a configuration, which appear as struct fields in a program and as flags on
// the command line. A [Setting] has a name, a help text, a default and limits. Errors name settings without dashes, and
// the command adds the dashes with [Flags].
package setting

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/prose"
)

// Setting is one setting of a configuration. Its texts name other settings in braces, as the formats of [Errorf] do.
type Setting struct {
	Name string
	Help string // for the flag; [Setting.Usage] adds the choices of a string and the default
	// Field points to a number, a bool, a time.Duration, a []string, or a string of any type. There is no check of
	// other types.
	Field any
	// Default is what a zero field stands for: a value, a [Rule], or [Words]. Nil if zero is a value like any other.
	Default any
	// Min and Max limit a number or a time. Without Min it is above 0 if it has a Default, else not negative.
	Min, Max any
	Choices  []string // of a string, or of each in a list
	// Rejection is the reason that an error gives for rejecting a value. If it is empty, the error states what the
	// limits or the choices allow.
	Rejection string
	// Common makes the setting apply to every strategy of a [Table], whichever rows name it.
	Common bool
	// Strategies describes the choices of the setting that [Table.Setting] returns.
	Strategies []Strategy
	// Applies reports whether the setting has an effect, if that depends on more than a [Table]. It may be nil.
	Applies func() bool
	// Resolve fills in the whole configuration for a cluster of the given size. The first setting of a [List] has it if
	// [List.Fill] is not enough.
	Resolve func(nodes int)

	convergence func(Cluster) (time.Duration, bool) // see [WithConvergence]
}

// Words describes a default that the program sets instead of [List.Fill].
type Words string

type rule struct {
	text  string
	value func() any
}

// Rule returns a default that depends on other settings. When Fill calls value, earlier settings of the [List] have
// their defaults.
func Rule[T any](text string, value func() T) any {
	return rule{text, func() any { return value() }}
}

// Names converts the choices of a typed string.
func Names[T ~string](choices ...T) []string {
	var names []string
	for _, c := range choices {
		names = append(names, string(c))
	}
	return names
}

// Usage returns the help for the flag. It names the default if the field is zero.
func (s Setting) Usage() string {
	text := s.Help
	if len(s.Choices) > 1 && reflect.TypeOf(s.Field).Elem().Kind() == reflect.String {
		text = strings.TrimPrefix(text+": "+prose.Or(s.Choices), ": ")
	}
	if s.Default != nil && s.IsZero() {
		text += " (default " + s.defaultText() + ")"
	}
	return prefixed(text, "--")
}

func (s Setting) defaultText() string {
	if r, ok := s.Default.(rule); ok {
		return r.text
	}
	return fmt.Sprint(s.Default)
}

// IsZero reports whether the field is zero.
func (s Setting) IsZero() bool { return reflect.ValueOf(s.Field).Elem().IsZero() }

// Check returns an error if the field has an invalid value. Zero is invalid if it stands for a default.
func (s Setting) Check() error {
	switch field := reflect.ValueOf(s.Field).Elem(); field.Kind() {
	case reflect.Int:
		return s.checkLimits("a whole number")
	case reflect.Int64:
		return s.checkLimits("a time")
	case reflect.Float64:
		return s.checkLimits("a number")
	case reflect.String:
		return s.checkChoices(field.String())
	case reflect.Slice:
		if all, ok := s.Field.(*[]string); ok {
			return s.checkChoices(*all...)
		}
	}
	return nil
}

func (s Setting) checkChoices(given ...string) error {
	var wrong []error
	for _, text := range given {
		if s.Choices != nil && !slices.Contains(s.Choices, text) {
			wrong = append(wrong, s.reject(cmp.Or(text, `""`), "unknown value"+prose.Suggest(text, s.Choices)))
		}
	}
	return errors.Join(wrong...)
}

// reject returns the error for a value. Its reason is the Rejection of the setting, or else why.
func (s Setting) reject(value any, why string) error {
	return Errorf("{"+s.Name+"} %v: "+cmp.Or(s.Rejection, why), value)
}

// number converts a number or a time, to compare it.
func number(v reflect.Value) float64 {
	if v.CanFloat() {
		return v.Float()
	}
	return float64(v.Int())
}

// checkLimits returns an error if a number or a time is out of range. The argument expected names the kind of value.
func (s Setting) checkLimits(expected string) error {
	field := reflect.ValueOf(s.Field).Elem()
	if s.allows(number(field)) {
		return nil
	}

	switch {
	case s.Min != nil:
		expected = fmt.Sprintf("%s of at least %v", expected, s.Min)
	case s.Default != nil:
		expected += " above 0"
	default:
		expected += " of at least 0"
	}

	if s.Max != nil {
		expected = fmt.Sprintf("%s and at most %v", expected, s.Max)
	}
	if s.Default != nil {
		expected += "; the default is " + s.defaultText()
	}
	return s.reject(field, "expected "+expected)
}

// allows reports whether n is within the limits of the setting.
func (s Setting) allows(n float64) bool {
	var enough bool
	switch {
	case s.Min != nil:
		enough = n >= number(reflect.ValueOf(s.Min))
	case s.Default != nil:
		enough = n > 0
	default:
		enough = n >= 0
	}

	return enough && (s.Max == nil || n <= number(reflect.ValueOf(s.Max)))
}

// List has the settings of a configuration.
type List []Setting

// WithDefault changes the default of a setting, and returns the list.
func (all List) WithDefault(name string, value any) List {
	i := slices.IndexFunc(all, func(s Setting) bool { return s.Name == name })
	all[i].Default = value
	return all
}

// Check returns an error for each field with an invalid value. Zero is valid if it stands for a default.
func (all List) Check() error {
	var wrong []error
	for _, s := range all {
		if s.Default == nil || !s.IsZero() {
			wrong = append(wrong, s.Check())
		}
	}
	return errors.Join(wrong...)
}

// Fill sets the fields that are zero to their defaults, in order.
func (all List) Fill() {
	for _, s := range all {
		value := s.Default
		if r, ok := value.(rule); ok {
			value = r.value()
		}

		if _, isWords := value.(Words); s.IsZero() && value != nil && !isWords {
			reflect.ValueOf(s.Field).Elem().Set(reflect.ValueOf(value))
		}
	}
}

// Complete checks the settings and fills in their defaults. The first setting is the strategy, on which others depend.
// Complete sets it first, and then calls sense, which returns an error for settings that do not fit together.
//
// Settings that do not apply to the strategy get their defaults too, because code that all strategies share may read
// them. A second call would reject those values, so a service must be given the configuration as the user wrote it.
func (all List) Complete(sense func() error) error {
	err := all.Check()
	if err == nil {
		all[:1].Fill()
		err = cmp.Or(all.CheckStrategy(), sense())
	}
	if err == nil {
		all.Fill()
	}
	return err
}
