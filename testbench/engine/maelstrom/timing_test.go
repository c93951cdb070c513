package maelstrom

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/testbench/stored"
)

func TestStartComesFromTheJournalsClockOrElseFromTheLog(t *testing.T) {
	dir, logged := t.TempDir(), time.Now().Truncate(time.Millisecond)
	line := "INFO [" + logged.Format("2006-01-02 15:04:05,000") + "] jepsen test runner - jepsen.core Relative time begins now\n"
	if err := os.WriteFile(filepath.Join(dir, OutputFile), []byte("other lines\n"+line), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, began := range []time.Duration{0, 1000 * time.Hour * 1000} { // no journal, and a journal with another clock
		if got := started(dir, began); !got.Equal(logged) {
			t.Errorf("began %v: started %v, want %v", began, got, logged)
		}
	}
	if runtime.GOOS == "linux" {
		if got := started(dir, logged.Sub(jvmOrigin())+500*time.Millisecond); !got.After(logged) {
			t.Errorf("started %v ignores the journal's clock", got)
		}
	}
}

func TestLateDeliveriesCauseAWarning(t *testing.T) {
	for late, warns := range map[time.Duration]bool{2 * time.Millisecond: false, 80 * time.Millisecond: true} {
		out := testbench.Outcome{Options: options("broadcast")}
		out.Options.LatencyMs, out.Meta.Dir = 100, t.TempDir()
		var lines strings.Builder
		for id := range 20 {
			sent := time.Duration(id) * time.Second
			fmt.Fprintf(&lines, `{"time":%d,"type":"send","id":%d,"src":"n0","dest":"n1","body":{"type":"gossip"}}`+"\n", sent, id)
			fmt.Fprintf(&lines, `{"time":%d,"type":"recv","id":%d,"src":"n0","dest":"n1"}`+"\n",
				sent+100*time.Millisecond+late, id)
		}
		if err := os.WriteFile(filepath.Join(out.Meta.Dir, stored.MessagesFile), []byte(lines.String()),
			0o600); err != nil {
			t.Fatal(err)
		}
		if warning := busyWarning(&out); strings.Contains(warning, "too busy") != warns {
			t.Errorf("%v late: warning %q", late, warning)
		}
	}
}
