package sweep

import (
	"strings"
	"testing"
)

func TestNotesEscapeTheNamesOfActors(t *testing.T) {
	const name = "a\x1b[2J\nb"
	rejecting := Run{Busiest: name, Figures: Sample{RefusedMessages: 1}}
	for _, run := range []Run{rejecting, {Limit: "actor " + name}} {
		if note := (Row{Seeds: []Run{run}}).note(); !strings.Contains(note, `a\x1b[2J\nb`) {
			t.Errorf("the note is %q", note)
		}
	}
}
