package cli

import (
	"bufio"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// endlessBuild returns flags whose Build function blocks if --wait is true. That is the default if when is "always".
func endlessBuild(when string) func(*pflag.FlagSet) service.Build {
	return func(flags *pflag.FlagSet) service.Build {
		wait := flags.Bool("wait", when == "always", "")
		return func() (node.Service, error) {
			if *wait {
				time.Sleep(time.Hour)
			}
			return func(*node.Node) error { return nil }, nil
		}
	}
}

func TestBuildFunctionThatDoesNotReturnIsNamed(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It waits for 5 s.
	for when, line := range map[string]string{"always": "sim echo --quiet", "on request": "sim echo --quiet -- --wait"} {
		t.Run(when, func(t *testing.T) {
			t.Parallel()
			command := eddytest.Command(t, strings.Fields(line)...)
			command.Dir = t.TempDir()
			command.Env = append(os.Environ(), projectVariable+"=endless-build "+when, goroutine.WatchdogVariable+"=")
			stderr, err := command.StderrPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := command.Start(); err != nil {
				t.Fatal(err)
			}

			kill := func() { command.Process.Kill() }
			deadline := time.AfterFunc(time.Minute, kill)
			defer deadline.Stop()

			first, _ := bufio.NewReader(stderr).ReadString('\n')
			kill()
			command.Wait()
			eddytest.ExpectMatches(t, first, `builds the service echo has not returned after 5s \(sleep at [^\n]*buildwatch_test.go:\d+\)`)
		})
	}
}
