package strategies

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/base/setting"
	"eddy/kafka"
)

func tables() []setting.List {
	return []setting.List{new(gossip.Config).Settings(), new(counter.Config).Settings(), new(kafka.Config).Settings()}
}

func TestRowsAreWellFormed(t *testing.T) {
	for _, all := range tables() {
		for i, s := range all.Strategies() {
			if s.Summary == "" || slices.Index(all[0].Choices, s.Name) != i {
				t.Errorf("%s: a row needs a summary and a name of its own", s.Name)
			}
			for name := range strings.FieldsSeq(s.Flags) {
				if !slices.ContainsFunc(all, func(each setting.Setting) bool { return each.Name == name }) {
					t.Errorf("%s: there is no setting %q", s.Name, name)
				}
			}
		}
	}
}

// A new row may name any setting, even one that no row has named so far.
func TestFlagsOfANewRowChangeNothingForOtherStrategies(t *testing.T) {
	for _, all := range tables() {
		rows, strategy := all.Strategies(), reflect.ValueOf(all[0].Field).Elem()
		for _, s := range all[1:] {
			field := reflect.ValueOf(s.Field).Elem()
			if field.CanInt() {
				field.SetInt(1)
			} else if field.Kind() == reflect.String {
				field.SetString("x")
			}
			for _, row := range rows {
				strategy.SetString(row.Name)
				all[0].Strategies = rows
				before := all.CheckStrategy()
				all[0].Strategies = append(slices.Clip(rows), setting.Strategy{Name: "new", Flags: s.Name})
				if after := all.CheckStrategy(); (before == nil) != (after == nil) {
					t.Errorf("with a new row that names %s, the error for %s changes from %v to %v. "+
						"Name the setting in a row, or make it Common", s.Name, row.Name, before, after)
				}
			}
			field.SetZero()
		}
	}
}
