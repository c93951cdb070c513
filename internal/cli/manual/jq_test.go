package manual

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// liveLog returns the log of a live node. It has records, metrics, a warning of the runtime and a line of the service.
func liveLog(t *testing.T) []byte {
	type read = node.Request[node.None, node.None]
	service := func(n *node.Node) error {
		to := actor.Spawn(n, "gossip", func(*actor.Context[read]) actor.Actor[read] {
			return actor.Func[read](func(_ *actor.Context[read], r read) {
				n.Log().Warn("metrics", zap.String("node", "n9"), zap.String("event", "e"))
				r.Reply(node.None{})
			})
		})
		node.Handle(n, "read", to, func(r read) read { return r })
		return nil
	}
	var text bytes.Buffer
	synctest.Test(t, func(t *testing.T) {
		in, feed := io.Pipe()
		go func() {
			defer feed.Close()
			for _, body := range []string{`"init","msg_id":1,"node_id":"n0","node_ids":["n0"]`, `"read","msg_id":2`, `"unknown"`} {
				_, _ = io.WriteString(feed, `{"src":"c1","dest":"n0","body":{"type":`+body+"}}\n")
				time.Sleep(time.Second)
			}
		}()
		log, records, closeLog := node.NewTracedLog(&text, zap.WarnLevel)
		defer closeLog()
		o := node.Options{In: in, Out: io.Discard, Log: log, Metrics: time.Second, Trace: node.TraceOptions{Mode: node.TraceFull, To: records}}
		if err := node.Run(service, o); err != nil {
			t.Error(err)
		}
	})
	return text.Bytes()
}

func TestEveryJqCommandOfTheManualWorks(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil && !testscale.IsLong() {
		t.Skip("jq is not installed")
	}
	dir := t.TempDir()
	logs := filepath.Join(dir, "store", "latest", stored.LogDir)
	if err := os.MkdirAll(logs, 0o755); err != nil {
		t.Fatal(err)
	}
	log := liveLog(t)
	log = append(log, eddytest.Output(t, "trace --json --event send", eddytest.TracedRun(t, "lin-kv --concurrency 2n", ""))...)
	// A program may also print plain text, and a node may be killed within a line.
	if err := os.WriteFile(filepath.Join(logs, "n0.log"), append(log, "plain text\n{\"time\":"...), 0o644); err != nil {
		t.Fatal(err)
	}
	outputs := map[string]string{ // by a part of the command
		".actors[]": `^(\{"actor":"gossip"\S* ?)+$`,
		`"start"`:   `^\{"service":"\S+","strategy":\S+,"settings":\{.*"trace":"full"`,
		`"vote"`:    `^\{"node":"n\d","type":"vote","candidate":"n\d","term":\d+\}`,
	}
	var manual []byte
	for _, pattern := range []string{"../../../README.md", "../../../docs/*.md", "../../../docs/*/*.md", "../../../docs/*/*/*.md", "../../../examples/*.md", "../../../cli/help/*.txt"} {
		pages, _ := filepath.Glob(pattern)
		for _, page := range pages {
			text, err := os.ReadFile(page)
			if err != nil {
				t.Fatal(err)
			}
			manual = append(manual, text...)
		}
	}

	// The tool docs/refresh runs the pipelines in console blocks, and compares their output.
	manual = regexp.MustCompile(`(?m)^\$ eddy .*\| jq .*$`).ReplaceAll(manual, nil)

	used := make(map[string]bool)
	for _, command := range regexp.MustCompile("\\bjq [-'\".][^`\n]*").FindAllString(string(manual), -1) {
		shell := exec.Command("sh", "-c", command)
		shell.Dir = dir
		output, err := shell.CombinedOutput()
		checked := false
		for part, want := range outputs {
			if strings.Contains(command, part) {
				eddytest.ExpectMatches(t, string(output), want)
				checked, used[part] = true, true
			}
		}
		if err != nil || !checked {
			t.Errorf("%s has failed, or this test does not list its output: %v\n%s", command, err, output)
		}
	}
	if len(used) != len(outputs) {
		t.Errorf("the manual has only the commands with %v", used)
	}
}
