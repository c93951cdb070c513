package liveactors_test

import (
	"os"
	"testing"

	"eddy/cli"
	"eddy/cli/builtin"
	"eddy/internal/test/eddytest"
)

// TestMain lets the tests run this program as eddy. It is in the external test package, since cli imports liveactors.
func TestMain(m *testing.M) {
	if eddytest.IsCommand() {
		cli.Main(builtin.Services()...)
	}
	os.Exit(m.Run())
}
