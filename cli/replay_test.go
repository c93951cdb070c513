package cli

import (
	"debug/elf"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
)

func TestAServedNodeObeysTheTraceVariableUnlessItHasTheFlag(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	for flags, want := range map[string]bool{"": true, "--trace off": false} {
		text, status := run(`EDDY_TRACE=full 'my tools/eddy' serve echo ` + flags + ` <<END
{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}
END`)
		if traced := strings.Contains(text, `"actor":`); status != 0 || traced != want {
			t.Errorf("with the flags %q: status %d, traced %v:\n%s", flags, status, traced, text)
		}
	}
}

func TestAServedNodeIsReplayedAndInspected(t *testing.T) {
	t.Parallel()
	run, dir := eddytest.Shell(t), t.TempDir()
	expect := func(command string, status int, want string) string {
		t.Helper()
		text, got := run("'my tools/eddy' " + strings.ReplaceAll(command, "DIR", "'"+dir+"'"))
		if got != status || !strings.Contains(text, want) {
			t.Errorf("%s: status %d, expected %d and %q in\n%s", command, got, status, want, text)
		}
		return text
	}
	expect(`serve broadcast --record DIR --line-max 200 <<END
{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}
{"src":"c1","dest":"n0","body":{"type":"broadcast","msg_id":1,"message":4711}}
not JSON
{"src":"c1","dest":"n0","body":{"type":"broadcast","msg_id":2,"message":"`+strings.Repeat("x", 300)+`"}}
{"src":"c1","dest":"n0","body":{"type":"broadcast","msg_id":3,"message":4712}}
END`, 0, "broadcast_ok")
	expect("replay DIR", 0, "IDENTICAL: 1 recording of 1 node")
	expect("trace DIR --state n0 --actor gossip", 0, "4711,4712")
	if text := expect("trace DIR --state n0 --at c1/1", 0, "gossip handles broadcast c1/1"); !strings.Contains(text, "4711") || strings.Contains(text, "4712") {
		t.Errorf("expected only the first value in\n%s", text)
	}
	expect("trace DIR --state n0 --at c1/9", 2, "no actor of n0 has handled")
	expect("trace DIR --state n0 --actor nothing", 2, "gossip")
	expect("replay DIR --node n7", 2, `no recording of node "n7"`)

	files, _ := filepath.Glob(filepath.Join(dir, "*.recording"))
	whole, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	whole[len(whole)-20] ^= 1
	if err := os.WriteFile(files[0], whole, 0o600); err != nil {
		t.Fatal(err)
	}
	expect("replay DIR", 2, "the recording is damaged: the block at byte")
}

func TestTheTraceOfAReplayKeepsTheLimitOfTheRun(t *testing.T) {
	t.Parallel()
	run, dir := eddytest.Shell(t), t.TempDir()
	requests := []string{`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`}
	for i := range 3000 {
		requests = append(requests, fmt.Sprintf(`{"src":"c1","dest":"n0","body":{"type":"echo","msg_id":%d,"echo":"hello"}}`, i+1))
	}
	manifest := `{"engine":"builtin","nodes":1,"concurrency":"1n","flags":["test","echo","--store-max","1"]}`
	for name, text := range map[string]string{"input": strings.Join(requests, "\n") + "\n", "run.json": manifest} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if text, status := run(fmt.Sprintf("'my tools/eddy' serve echo --mailbox 4096 --record '%s/recordings' <'%[1]s/input' >/dev/null", dir)); status != 0 {
		t.Fatalf("the node exited with %v, want 0:\n%v", status, text)
	}
	for _, c := range []struct {
		flags   string
		limited bool
	}{{"", true}, {"--store-max 0", false}} {
		text, status := run(fmt.Sprintf("'my tools/eddy' replay '%s' --trace full %s && 'my tools/eddy' trace '%[1]s'", dir, c.flags))
		log, _ := os.ReadFile(filepath.Join(dir, "node-logs", "n0.log"))
		if status != 0 || len(log) <= 1<<20 != c.limited || strings.Contains(text, "ends early") != c.limited ||
			strings.Contains(text, "Records are missing") != c.limited {
			t.Errorf("%q: status %d, and a log of %d bytes\n%s", c.flags, status, len(log), text)
		}
	}
}

func TestStateIsShownAtANegativeTime(t *testing.T) {
	t.Parallel()
	run, dir := eddytest.Shell(t), t.TempDir()
	// As under Maelstrom, the node is set up before the run's time 0.
	manifest := fmt.Sprintf(`{"nodes":1,"concurrency":"1n","started":%q}`, time.Now().Add(time.Hour).Format(time.RFC3339))
	if err := os.WriteFile(filepath.Join(dir, "run.json"), []byte(manifest), 0o644); err != nil {
		t.Fatal(err)
	}
	text, status := run(fmt.Sprintf(`'my tools/eddy' serve broadcast --record '%s/recordings' <<END && 'my tools/eddy' trace '%[1]s' --state n0 --at -1s
{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}
END`, dir))
	if status != 0 || !strings.Contains(text, "n0 at -") {
		t.Errorf("status %d\n%s", status, text)
	}
}

func TestDebuggingAProgramWithoutDebugInformationSaysHowToBuildIt(t *testing.T) {
	t.Parallel()
	// Unless it is told otherwise, go test links without debug information, as task build does.
	self, err := elf.Open(eddytest.Executable(t))
	if err != nil {
		t.Skipf("--debug needs Linux: %v", err)
	}
	defer self.Close()
	if _, err := self.DWARF(); err == nil {
		t.Skip("this test program has debug information, so the replay would wait for a debugger")
	}
	text, status := eddytest.Shell(t)(`'my tools/eddy' serve echo --record recorded <<END
{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}
END
'my tools/eddy' replay recorded --debug n0@1s`)
	if status != 2 || !strings.Contains(text, "has no debug information") || !strings.Contains(text, "go build -gcflags") {
		t.Errorf("status %d:\n%s", status, text)
	}
}
