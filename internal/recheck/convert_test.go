package recheck

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/stored"
	"eddy/internal/test/inputs"
	"eddy/workload/report"
)

func TestLaterOperationsDoNotCountAgainstTheLimitOfEarlierMessages(t *testing.T) {
	o := options("broadcast")
	o.StoreBytesMax = 1 << 20
	run := OfTest(inputs.Declare("../engine/maelstrom/testdata"), o, report.Meta{})
	defer run.Close()

	long := []byte(`"` + strings.Repeat("x", 2<<20) + `"`)
	run.HistoryFile = filepath.Join(t.TempDir(), "history.edn")
	text := `{:index 0, :time 0, :type :invoke, :process 0, :f :read, :value nil}
{:index 1, :time 3600000000000, :type :ok, :process 0, :f :read, :value ` + string(long) + "}\n"
	if err := os.WriteFile(run.HistoryFile, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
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
