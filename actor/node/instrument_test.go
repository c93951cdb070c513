package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// runInstrumented sends a burst to a busy actor of an instrumented system. It returns the number of messages that were
// not accepted, and what the system has written to standard error.
func runInstrumented(t *testing.T, name string) (rejected int, log string) {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	stderr := os.Stderr
	os.Stderr = file
	sys := actor.NewSystem(name, actor.Live(), node.Instrument())
	os.Stderr = stderr

	sent := make(chan struct{})
	ref := actor.Spawn(sys, "set", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) { <-sent })
	}, actor.WhenFull(actor.Reject))
	for i := range actor.DefaultCapacity / 2 {
		if ref.Send(i) != actor.Accepted {
			rejected++
		}
	}
	close(sent)

	err = sys.Stop(time.Minute)
	if err != nil {
		t.Fatal(err)
	}

	text, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return rejected, string(text)
}

func TestInstrumentObeysTheEnvironment(t *testing.T) {
	t.Setenv(node.ActorsVariable, "set:mailbox=1")
	t.Setenv(node.MetricsVariable, "1h")
	t.Setenv(node.TraceVariable, "full")
	rejected, log := runInstrumented(t, "n1")

	if rejected == 0 {
		t.Error("a mailbox of one message has accepted the whole burst")
	}
	for _, want := range []string{`"event":"receive","node":"n1","actor":"set"`, `"overrides":["set:mailbox=1"]`} {
		if !strings.Contains(log, want) {
			t.Errorf("expected %s in\n%s", want, log)
		}
	}
}

func TestInstrumentIsSilentByDefault(t *testing.T) {
	rejected, log := runInstrumented(t, "n1")
	if rejected > 0 {
		t.Errorf("%d messages were rejected, want none", rejected)
	}
	if log != "" {
		t.Errorf("the log is %q, want an empty one", log)
	}
}

func TestInstrumentLogsMistakes(t *testing.T) {
	t.Setenv(node.ActorsVariable, "set:mailbox=1;set:mailbox=none")
	t.Setenv(node.MetricsVariable, "1h")
	rejected, log := runInstrumented(t, "broadcast")

	if rejected > 0 || strings.Contains(log, `"overrides"`) {
		t.Errorf("malformed overrides were applied:\n%s", log)
	}
	for _, want := range []string{"mailbox=none: expected a number", "name it after the node"} {
		if !strings.Contains(log, want) {
			t.Errorf("expected %q in\n%s", want, log)
		}
	}
}
