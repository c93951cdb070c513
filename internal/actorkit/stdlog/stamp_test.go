package stdlog

import (
	"bytes"
	"log"
	"strings"
	"testing"

	"eddy/internal/logformat/logline"
)

func TestLinesAreStampedOnlyWhileOneNodeRuns(t *testing.T) {
	defer log.SetOutput(log.Writer())
	stamperOf := func(node string) Stamper {
		return func() (logline.Stamp, bool) { return logline.Stamp{Time: 1, Node: node}, true }
	}
	written := func() string {
		var stderr bytes.Buffer
		if _, err := (writer{&stderr}).Write([]byte("ready\n")); err != nil {
			t.Fatal(err)
		}
		return stderr.String()
	}

	NodeStarted(stamperOf("n0"))
	defer NodeExited(nil)
	if got := written(); !strings.Contains(got, `"node":"n0"`) {
		t.Errorf("one node writes %q, want its stamp", got)
	}

	NodeStarted(stamperOf("n1"))
	defer NodeExited(nil)
	if got := written(); got != "ready\n" {
		t.Errorf("two nodes write %q, want the plain line", got)
	}
}
