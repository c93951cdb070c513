package storedrun

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/inputs"
	"eddy/testbench/stored"
	"eddy/workload/history"
	"eddy/workload/report"
)

func TestLaterOperationsDoNotCountAgainstTheLimitOfEarlierMessages(t *testing.T) {
	o := options("broadcast")
	o.StoreBytesMax = 1 << 20
	run := OfTest(inputs.Declare("../../testbench/engine/maelstrom/testdata"), o, report.Meta{})
	defer run.Close()

	long := []byte(`"` + strings.Repeat("x", 2<<20) + `"`)
	run.UseHistory(history.History{
		{Type: history.Invoke, F: "read"}, {Index: 1, Type: history.OK, F: "read", Time: time.Hour, Value: long},
	})
	c := run.record()
	if c.err != nil {
		t.Fatal(c.err)
	}

	ops, _ := os.ReadFile(filepath.Join(run.Target, stored.HistoryFile))
	messages, _ := os.ReadFile(filepath.Join(run.Target, stored.MessagesFile))
	if c.warning != "" || len(ops) < len(long) || len(messages) == 0 {
		t.Errorf("%d bytes of history and %d of messages: %s", len(ops), len(messages), c.warning)
	}
}
