package storedrun

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"eddy/testbench/cluster"
	"eddy/trace/tracetest"
	"eddy/workload/history"
)

func TestOnlyANodeThatHasFallenSilentIsSuspectedOfAnExit(t *testing.T) {
	const (
		early = `1000 send 0 n0 n1 {"type":"gossip"}`
		late  = `3000 send 0 n0 n1 {"type":"gossip"}`
		stack = "panic: full\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:7 +0x1\n"
	)
	invoked := history.Op{Type: history.Invoke, F: "read", Time: 2 * time.Second}
	timedOut := history.Op{Type: history.Info, F: "read", Time: 7 * time.Second, Error: []byte(`"net-timeout"`)}
	served := history.Op{Type: history.OK, F: "read", Time: 2 * time.Second}
	assign := history.Op{Type: history.Invoke, F: "assign", Time: 8 * time.Second}
	assigned := history.Op{Type: history.OK, F: "assign", Time: 8 * time.Second}

	for _, c := range []struct {
		name, message, log string
		ops                history.History
		want               time.Duration // the time of the exit, or 0 if there is none
	}{
		{"silent since before its last request", early, "giving up\n", history.History{invoked, timedOut}, time.Second},
		{"crashed during its last request", late, stack, history.History{invoked, timedOut}, 3 * time.Second},
		{"ends like the named node", late, "10:02 out of IDs\n", history.History{invoked, timedOut}, 3 * time.Second},
		{"silent, apart from the client's own operations", early, "", history.History{invoked, timedOut, assign, assigned},
			time.Second},
		{"has survived its last line before", late, "9:59 out of IDs\n10:02 out of IDs\n", history.History{invoked, timedOut}, 0},
		{"has survived its error before", late, stack + stack, history.History{invoked, timedOut}, 0},
		{"without requests", early, "", nil, 0},
		{"idle after its last reply", early, "", history.History{invoked, served}, 0},
		{"has logged a panic, and replies", early, stack, history.History{invoked, served}, 0},
		{"waits for a peer", late, "", history.History{invoked, timedOut}, 0},
		{"waits, and logs the word", late, "no need to panic\n", history.History{invoked, timedOut}, 0},
	} {
		files := tracetest.Untraced(t, c.message)
		logs := filepath.Join(files.Dir, "node-logs")
		if err := os.Mkdir(logs, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(logs, "n0.log"), []byte(c.log), 0o644); err != nil {
			t.Fatal(err)
		}

		signs := signsOfLife{dir: files.Dir, history: c.ops, nodeOf: func(int) string { return "n0" }, files: files}
		got := signs.suspectedExits([]*cluster.Node{{ID: "n0"}}, []string{"10:01 out of IDs"})
		switch {
		case c.want == 0 && len(got) == 0:
		case len(got) != 1 || !got[0].Suspected || got[0].First != c.want || c.want == 0:
			t.Errorf("%s: got %+v, want an exit at %v (0s for none)", c.name, got, c.want)
		}
	}
}
