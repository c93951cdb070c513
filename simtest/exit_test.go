package simtest

import (
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/echo"
	workload "eddy/workload/echo"
)

// exiting is an echo service with an actor that starts to panic after a second, until its supervisor gives up.
func exiting(n *node.Node) error {
	actor.Spawn(n, "doomed", func(c *actor.Context[struct{}]) actor.Actor[struct{}] {
		c.After(time.Second, struct{}{})
		return actor.Func[struct{}](func(*actor.Context[struct{}], struct{}) { panic("boom") })
	})
	return echo.Service(n)
}

func TestFindsAnExit(t *testing.T) {
	Finds(t, Cluster{Service: exiting, Workload: workload.New(), Nodes: 1, Seeds: 1}, "a node exited")
}

func TestErrorBeforeOSExitIsShown(t *testing.T) {
	const childVariable = "EDDY_TEST_EXITS"
	if os.Getenv(childVariable) != "" {
		Run(t, Cluster{Workload: workload.New(), Nodes: 1, Seeds: 4, Service: func(*node.Node) error {
			slog.Error("cannot open the table")
			os.Exit(1)
			return nil
		}})
		return
	}

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	child := exec.CommandContext(t.Context(), self, "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), childVariable+"=1")
	output, _ := child.CombinedOutput() // It fails by design.
	for _, want := range []string{"cannot open the table", "exit_test.go:", "-eddy.seed"} {
		if !strings.Contains(string(output), want) {
			t.Errorf("%q is missing from\n%s", want, output)
		}
	}
}
