package actorevents

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"eddy/trace"
	"eddy/workload/history"
)

func TestFaultOfItsOwnDiskExcusesARestart(t *testing.T) {
	fault := func(at time.Duration, f, value string) history.Op {
		return history.Op{Time: at, Process: history.Nemesis, Type: history.Info, F: f, Value: json.RawMessage(value)}
	}
	h := history.History{
		fault(2*time.Second, "start-disk", `"one"`), fault(2*time.Second, "start-disk", `{"n0":"sync"}`),
		fault(4*time.Second, "stop-disk", `null`), fault(4*time.Second, "stop-disk", `{"n0":"repaired"}`),
	}
	started := time.Unix(1700000000, 0)

	for _, c := range []struct {
		node string
		end  time.Duration // of the interval of one second in which the metrics count the restart
		want int
	}{
		{"n0", 1500 * time.Millisecond, 1},
		{"n0", 3 * time.Second, 0},
		{"n0", 5500 * time.Millisecond, 0},
		{"n0", 7 * time.Second, 1},
		{"n1", 3 * time.Second, 1},
	} {
		dir := t.TempDir()
		line := fmt.Appendf(nil, `{"time":%d,"event":"metrics","interval_ns":1000000000,`+
			`"actors":[{"actor":"a","restarts":1}]}`+"\n", started.Add(c.end).UnixNano())
		if err := os.Mkdir(filepath.Join(dir, trace.LogDir), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, trace.LogDir, c.node+".log"), line, 0o644); err != nil {
			t.Fatal(err)
		}

		if got := Read(dir, started).Panics(h); len(got) != c.want {
			t.Errorf("a restart on %s before %v gives %+v, want %d problems", c.node, c.end, got, c.want)
		}
	}
}
