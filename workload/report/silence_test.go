package report

import (
	"strings"
	"testing"

	"eddy/internal/logformat/mistake"
	"eddy/workload/checker"
)

func TestThatTheNodesNeverCommunicatedStandsBelowTheVerdict(t *testing.T) {
	results := checker.Results{Valid: checker.Invalid, Workload: &checker.Unparsed{Valid: checker.Invalid}}
	var text strings.Builder
	if err := Terminal(&text, results, Meta{Cause: "A value is missing. The 3 nodes " + mistake.Silence}); err != nil {
		t.Fatal(err)
	}

	if lines := strings.Split(text.String(), "\n"); lines[2] != "The nodes "+mistake.Silence {
		t.Errorf("the third line does not say that the nodes never communicated:\n%s", &text)
	}
}
