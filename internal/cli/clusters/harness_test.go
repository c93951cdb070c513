package clusters

import (
	"fmt"
	"os"
	"testing"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/gossip"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testhome"
	"eddy/workload/broadcast"
)

var eddy = eddytest.Program()

// ownVariable makes the command a user's program, whose service has [ownFlags].
const ownVariable = "EDDY_TEST_OWN"

func TestMain(m *testing.M) {
	switch {
	case os.Getenv(ownVariable) != "":
		cli.Main(service.Service{Workload: broadcast.New(), Flags: ownFlags})
	case eddytest.IsCommand():
		cli.Main(builtin.Services()...)
	}
	os.Exit(testhome.Run(m))
}

// ownFlags declares a flag --data that is not a path, for a service that names no directory for its journal.
func ownFlags(flags *pflag.FlagSet) service.Build {
	data := flags.String("data", "", "text that must stay empty")
	return func() (node.Service, error) {
		if *data != "" {
			return nil, fmt.Errorf("--data is %q", *data)
		}
		return gossip.Broadcast(gossip.Config{}), nil
	}
}
