package reproduce

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/command"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/explain/again"
	"eddy/internal/show/drawing"
	"eddy/internal/show/picture"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
)

func TestTheMomentOfNoReturnOfALostValueIsWhenItsLastCopyIsLost(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs, o.Seed = "broadcast", 3, 2, 3*time.Second, 50, 1
	o.Nemesis, o.NemesisInterval = []string{nemesis.FaultLoss}, time.Second
	o.Faults.Loss.Rate = 0.5
	store := t.TempDir()
	made := eddytest.Simulation(t, o, "--strategy flood --ack none --topology line").Record(store, nil)
	if !again.Failed(&made) {
		t.Fatalf("the run is %v", made.Results.Valid)
	}
	again, err := eddy.StoredSimulation(made.Meta.Dir)
	if err != nil || again.Command() != eddytest.Simulation(t, o, "--strategy flood --ack none --topology line").Command() {
		t.Fatalf("got the command %q, %v, want that of the original run", again.Command(), err)
	}
	file := filepath.Join(store, "cause.json")
	if err := (&causeCommand{program: eddy, to: command.Outputs{JSON: file, Quiet: true}}).run(made.Meta.Dir); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(text), "dropped by the network") {
		t.Errorf("want \"dropped by the network\" in the file, got the error %v and:\n%s", err, text)
	}
	var page picture.Page
	page.Event(picture.Event{At: 10 * time.Second, Lane: picture.Lane{Node: "n0"}, Kind: "state"})
	var written bytes.Buffer
	if err := drawing.MarkFutures(&page, made.Meta.Dir, drawing.Span{}); err != nil || page.Write(&written) != nil {
		t.Fatal(err)
	}
	if shown := shownBy(t, written.String()); !strings.Contains(shown, "of 8 futures fail") || !strings.Contains(shown, "inevitable from ") {
		t.Errorf("the picture shows %s", shown)
	}
}

// shownBy returns the contents of a page with its compressed data unpacked.
func shownBy(t *testing.T, page string) string {
	t.Helper()
	for _, packed := range regexp.MustCompile(`H4sI[A-Za-z0-9+/=]+`).FindAllString(page, -1) {
		data, err := base64.StdEncoding.DecodeString(packed)
		if err != nil {
			continue
		}
		zip, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			continue
		}
		text, err := io.ReadAll(zip)
		if err == nil {
			return string(text)
		}
	}
	t.Fatal("the page has no packed data")
	return ""
}

func TestOnlyASimulatedRunHasOtherFutures(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := (&causeCommand{program: eddy, to: command.Outputs{Quiet: true}}).run(dir); err == nil || !strings.Contains(err.Error(), "is not a run") {
		t.Errorf("got the error %v, want one that says that the directory is not a run", err)
	}
	if err := os.WriteFile(filepath.Join(dir, stored.RunFile), []byte(`{"workload":"echo","engine":"built-in bench","nodes":1,"concurrency":"1n"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := (&causeCommand{program: eddy, to: command.Outputs{Quiet: true}}).run(dir); err == nil || !strings.Contains(err.Error(), "ran on built-in engine") {
		t.Errorf("got the error %v, want one that says that the run used the built-in engine", err)
	}
}
