package recheck

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/test/tracetest"
	"eddy/internal/workloadkit/exits"
	"eddy/workload/history"
)

func TestUnnamedNodeHasExitedOnlyIfItsLogShowsThat(t *testing.T) {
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
	invokedLater := history.Op{Type: history.Invoke, Process: 1, F: "read", Time: 3 * time.Second}
	servedLater := history.Op{Type: history.OK, Process: 1, F: "read", Time: 3 * time.Second}
	timeout := history.History{invoked, timedOut}

	for _, c := range []struct {
		name, message, log string
		ops                history.History
		want               string // the kind and the time of the problem, or "" if there is none
	}{
		{"silent since before its last request", early, "giving up\n", timeout, "silence 2s"},
		{"crashed during its last request", late, stack, timeout, "exit 3s"},
		{"ends like the named node", late, "10:02 out of IDs\n", timeout, "exit 3s"},
		{"silent, apart from the client's own operations", early, "", append(timeout, assign, assigned), "silence 2s"},
		{"has survived its last line before", late, "9:59 out of IDs\n10:02 out of IDs\n", timeout, "silence 2s"},
		{"has survived its error before", late, stack + stack, timeout, "silence 2s"},
		{"without requests", early, "", nil, ""},
		{"idle after its last reply", early, "", history.History{invoked, served}, ""},
		{"has logged a panic, and replies", early, stack, history.History{invoked, served}, ""},
		{"has served a later request", late, "", history.History{invoked, invokedLater, servedLater, timedOut}, ""},
		{"waits for a peer", late, "", timeout, "silence 2s"},
		{"waits, and logs the word", late, "no need to panic\n", timeout, "silence 2s"},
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
		got := ""
		for _, p := range exits.Problems(signs.unnamed([]*cluster.Node{{ID: "n0"}}, []string{"10:01 out of IDs"})) {
			got += fmt.Sprint(p.Kind, " ", p.First)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
