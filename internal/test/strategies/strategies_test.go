package strategies

import (
	"slices"
	"strings"
	"testing"

	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/setting"
	"eddy/kafka"
)

func TestRowsAreWellFormed(t *testing.T) {
	for _, all := range []setting.List{new(gossip.Config).Settings(), new(counter.Config).Settings(), new(kafka.Config).Settings()} {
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
