package manual

import (
	"os"
	"testing"

	"eddy/cli"
	"eddy/cli/builtin"
	"eddy/internal/test/eddytest"
)

var eddy = eddytest.Program()

func TestMain(m *testing.M) {
	if eddytest.IsCommand() {
		cli.Main(builtin.Services()...)
	}
	os.Exit(m.Run())
}
