package topcmd

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"eddy/internal/show/top"
	"eddy/internal/test/eddytest"
)

func TestTopWithoutMetricsSaysHowToGetThem(t *testing.T) {
	t.Parallel()
	history, err := top.Open(eddytest.TracedRun(t, "echo --trace off", ""))
	if err != nil {
		t.Fatal(err)
	}
	if err := (&topCommand{}).print(context.Background(), new(bytes.Buffer), history); err == nil ||
		!strings.Contains(err.Error(), "--trace full") {
		t.Errorf("got the error %v, want one that suggests --trace full", err)
	}
}
