package recording

import (
	"os"
	"slices"
	"testing"
)

func TestRecordedArgumentsHaveNoCredentials(t *testing.T) {
	defer func(args []string) { os.Args = args }(os.Args)
	os.Args = []string{"eddy", "serve", "echo", "--nats-password", "hunter2"}
	if got := Self("").Args; !slices.Equal(got, []string{"serve", "echo", "--nats-password", "REDACTED"}) {
		t.Errorf("the arguments are %q", got)
	}
}
