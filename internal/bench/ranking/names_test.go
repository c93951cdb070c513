package ranking

import (
	"strings"
	"testing"
)

func TestNotesEscapeTheNamesOfActors(t *testing.T) {
	const name = "a\x1b[2J\nb"
	rejecting := Run{Rejecting: name, Metrics: Sample{RejectedMessages: 1}}
	for _, run := range []Run{rejecting, {Limit: "actor " + name}} {
		if note := (Sweep{Rows: []Row{{Seeds: []Run{run}}}}).Table(); !strings.Contains(note, `a\x1b[2J\nb`) {
			t.Errorf("the note is %q", note)
		}
	}
}
