package cli

import (
	"encoding/json"
	"log"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/internal/test/eddytest"
)

// exitingNode is an echo node that logs each request, and exits after half a second. Its manner changes that:
//
//	errors    it logs the requests as errors
//	chatty    it never exits
//	erring    both
func exitingNode(manner string) node.Service {
	type body struct {
		Echo string `json:"echo"`
	}
	return func(n *node.Node) error {
		tasks.Handle(n, "echo", func(t *tasks.Task, b body) (body, error) {
			if manner == "errors" || manner == "erring" {
				slog.Error("harmless", "echo", b.Echo)
			} else {
				log.Print("serving")
			}

			exits := manner == "" || manner == "errors"
			if exits && t.Elapsed() > 500*time.Millisecond {
				slog.Error("cannot open the table")
				os.Exit(1)
			}
			return b, nil
		})
		return nil
	}
}

func runExitingNode(t *testing.T, manner, args string) (stdout, stderr string, status int) {
	t.Helper()
	command := eddytest.Command(t, strings.Fields(args)...)
	command.Dir = t.TempDir()
	command.Env = append(os.Environ(), projectVariable+"=exiting "+manner)
	return eddytest.Finish(t, command)
}

const shortEcho = "echo --time-limit 2 --seed 1 --no-actor-checks "

func TestErrorBeforeAnExitIsShown(t *testing.T) {
	t.Parallel()
	for _, args := range []string{
		"sim " + shortEcho, "sim " + shortEcho + "--seeds 4 --quiet",
		"bench " + shortEcho + "--vary latency=1,2", "glomers",
	} {
		for _, manner := range []string{"", "errors"} {
			_, stderr, status := runExitingNode(t, manner, args)
			if status != 1 {
				t.Errorf("%s: exit status %d", args, status)
			}
			eddytest.ExpectMatches(t, stderr, `node-logs.*sim --log-stderr`,
				`cannot open the table" at [^\n]*sim_nodelog_test.go:\d+`)
		}
	}
}

func TestNotesAboutLogLinesAreFewAndStayOutOfTheResults(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		manner, flags string
		notes         int
	}{
		{"chatty", "--seeds 5", 1},
		{"chatty", "--seeds 5 --quiet", 0},
		{"erring", "--seeds 5", 2},
		{"erring", "--log-stderr", 0},
		{"erring", "--seeds 5 --log-stderr", 2},
	} {
		stdout, stderr, status := runExitingNode(t, c.manner, "sim "+shortEcho+"--json - "+c.flags)
		if status != 0 || !json.Valid([]byte(stdout)) {
			t.Errorf("%+v: exit status %d, with the output\n%s", c, status, stdout)
		}
		if got := strings.Count(stderr, "note: "); got != c.notes {
			t.Errorf("%+v: there are %d notes:\n%s", c, got, stderr)
		}
	}
}
