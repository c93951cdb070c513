package cli

import (
	"regexp"
	"testing"

	"eddy/internal/test/eddytest"
)

func TestSlowestNamesTheMessageAheadInTheMailbox(t *testing.T) {
	t.Parallel()
	out := eddytest.Output(t, "trace --slowest 5", eddytest.TracedRun(t, "echo --node-count 1 --concurrency 20 --rate 500 --time-limit 1 --service-time 5ms", ""))
	if !regexp.MustCompile(`mailbox, .* echo, mostly behind \d+ × echo, such as c\d+/\d+`).MatchString(out) {
		t.Errorf("no message is named:\n%s", out)
	}
}
