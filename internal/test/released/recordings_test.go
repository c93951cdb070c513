//go:build check

package released

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/actorkit/recording"
)

// firstToRecord is the oldest release that could record a node.
const firstToRecord = "ed9e8bc3"

// recordedNodes are the nodes whose recordings are stored for each release, with the requests that follow init.
var recordedNodes = []struct {
	service  string
	requests []string
	// replays is true if the node must still take the same steps. A service with several actors may rearrange them.
	replays bool
}{
	{"echo", []string{`"type":"echo","echo":"first"`, `"type":"echo","echo":"second"`}, true},
	{"broadcast", []string{`"type":"broadcast","message":7`, `"type":"read"`}, false},
}

func TestRecordingsOfEveryReleaseOpen(t *testing.T) {
	all := releases(t)
	first := slices.IndexFunc(all, func(r release) bool { return r.commit == firstToRecord })
	for _, r := range all[first:] {
		for _, n := range recordedNodes {
			t.Run(r.commit+"/"+n.service, func(t *testing.T) {
				t.Parallel()
				lines := inputLines(n.requests)
				stored := filepath.Join("testdata", r.commit, "recordings", n.service)
				if _, err := os.Stat(stored); err != nil && *record {
					command := exec.Command(r.eddy(t), "serve", n.service, "--record", stored)
					command.Stdin = strings.NewReader(strings.Join(lines, "\n") + "\n")
					if out, err := command.CombinedOutput(); err != nil {
						t.Fatalf("%v\n%s", err, out)
					}
				}
				files, _ := filepath.Glob(filepath.Join(stored, "*.recording"))
				if len(files) != 1 {
					t.Fatalf("%s has %d recordings, expected one: run this test with -record", stored, len(files))
				}
				inputs, outputs := readRecording(t, files[0])
				for _, line := range lines {
					if !bytes.Contains(inputs, []byte(line)) {
						t.Errorf("the recording is missing the input %s", line)
					}
				}
				if outputs != len(lines) {
					t.Errorf("the recording has %d replies to %d requests", outputs, len(lines))
				}
				if n.replays {
					eddy := today(t)
					out := run(t, t.TempDir(), eddy, "replay", absolute(t, stored), "--other-build", "--bin", eddy)
					if !strings.Contains(out, "IDENTICAL") || !strings.Contains(out, fmt.Sprint(len(lines), " lines")) {
						t.Errorf("expected an identical replay with %d lines of output:\n%s", len(lines), out)
					}
				}
			})
		}
	}
}

// inputLines returns the input of a single node: init, and then the requests.
func inputLines(requests []string) (lines []string) {
	for i, body := range append([]string{`"type":"init","node_id":"n1","node_ids":["n1"]`}, requests...) {
		lines = append(lines, fmt.Sprintf(`{"src":"c1","dest":"n1","body":{"msg_id":%d,%s}}`, i+1, body))
	}
	return lines
}

// readRecording reads a recording up to its orderly end, and returns its inputs and the number of its outputs.
func readRecording(t *testing.T, path string) (inputs []byte, outputs int) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	reader, err := recording.NewReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	for {
		step, err := reader.Next()
		if err != nil {
			t.Fatal(err)
		} else if step == nil {
			break
		}
		inputs = append(inputs, step.Input...)
		for _, effect := range step.Effects {
			if effect.Op == recording.Output {
				outputs++
			}
		}
	}
	if !reader.Closed || reader.Reason != "" {
		t.Errorf("the recording has no orderly end; its reason is %q", reader.Reason)
	}
	return inputs, outputs
}
