package cli

import (
	"path/filepath"
	"testing"

	"eddy/internal/base/modpath"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/newcmd"
	"eddy/internal/cli/program"
	"eddy/internal/cli/scaffold"
)

// A Go node is built against the checkout that this program was built from.
func TestNewFindsEddysSource(t *testing.T) {
	t.Parallel()
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	for _, given := range []string{"", ".."} {
		s, err := scaffold.FindSource(given)
		if err != nil || s.Module != modpath.Module || s.Version != "" || s.Checkout != root {
			t.Errorf("--eddy %q: %+v, %v", given, s, err)
		}
		want := "go build -C " + cmdline.Shell([]string{root}) + ` -o "$PWD/eddy" ./cmd/eddy`
		if s.Command != "./eddy" || s.Setup != want {
			t.Errorf("a program that is not on the PATH is called by %q after %q", s.Command, s.Setup)
		}
	}
}

// A program with other services does not offer eddy new, because it could not test the nodes that it generates.
func TestNewIsForProgramsWithAllWorkloads(t *testing.T) {
	t.Parallel()
	if !newcmd.Offered(eddy) {
		t.Error("eddy has no new")
	}
	few := &program.Program{Services: eddy.Services[:2], Workloads: eddy.Workloads[:2]}
	for _, c := range (commandLine{program: few}).rootCommand().Commands() {
		if c.Name() == "new" {
			t.Error("a program of two services has new")
		}
	}
}
