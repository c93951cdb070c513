package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/cli/testdata/ownnode/services"
	"eddy/internal/cli/developer"
	"eddy/internal/cli/maelstromcmd"
	"eddy/internal/cli/program"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testhome"
)

// eddy is the program with all built-in services.
var eddy = func() *program.Program {
	p, err := newProgram(builtin.Services(), "")
	if err != nil {
		panic(err)
	}
	return p
}()

// projectVariable makes the test program run as a user's program with one service; see [project].
const projectVariable = "EDDY_TEST_PROJECT"

func TestMain(m *testing.M) {
	switch name := filepath.Base(os.Args[0]); {
	case os.Getenv(projectVariable) != "":
		Main(project(os.Getenv(projectVariable)))
	case eddytest.IsCommand(), name == maelstromcmd.Name:
		developer.Register()
		Main(builtin.Services()...)
	case name == "echo-only":
		Main(builtin.Echo())
	}
	developer.Register()
	os.Exit(testhome.Run(m))
}

// project returns a service by its name, which may be followed by a space and a mistake.
func project(name string) Service {
	switch name, mistake, _ := strings.Cut(name, " "); name {
	case "chain":
		return Service{Workload: builtin.Broadcast().Workload, Flags: service.Fixed(services.Chain(mistake))}
	case "dropping":
		return Service{Workload: builtin.Broadcast().Workload, Flags: service.Fixed(droppingNode)}
	case "exiting":
		return Service{Workload: builtin.Echo().Workload, Flags: service.Fixed(exitingNode(mistake))}
	case "endless-build":
		return Service{Workload: builtin.Echo().Workload, Flags: endlessBuild(mistake)}
	case "flags":
		return flagForms[mistake].service()
	case "names":
		return serviceWithFlags(strings.Fields(mistake))
	case "habit":
		return Service{Workload: builtin.Broadcast().Workload, Flags: service.Fixed(habitualNode(mistake))}
	case "builtin-habit":
		marked := project("habit " + mistake)
		marked.Builtin = true
		return marked
	case "kafka":
		return Service{Workload: builtin.Kafka().Workload, Flags: service.Fixed(services.ShardedKafka(mistake))}
	default:
		counter, err := eddy.Workloads.Named(name)
		if err != nil {
			panic(err)
		}
		return Service{Workload: *counter, Flags: service.Fixed(services.ShardedCounter(mistake))}
	}
}

// runProject is like [eddytest.Run] for a program that has only the named [project].
func runProject(t *testing.T, name string, args ...string) (stdout string, status int) {
	t.Helper()
	command := eddytest.Command(t, args...)
	command.Env = append(os.Environ(), projectVariable+"="+name)
	stdout, _, status = eddytest.Finish(t, command)
	return stdout, status
}

func decoded[T any](t *testing.T, text string) T {
	t.Helper()
	return eddytest.Decoded[T](t, text)
}
