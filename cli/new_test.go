package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"eddy/cli/cmdline"
	"eddy/cli/program"
	"eddy/cli/scaffold"
	"eddy/internal/actorkit/modpath"
)

func TestNewSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ dir, lang, workload, checkout, want string }{
		{"x", "pyton", "echo", "", "--lang pyton: no template for this language; did you mean python? The choices are " + strings.Join(scaffold.Languages(), ", ")},
		{"x", "cobol", "echo", "", "--lang cobol: no template for this language; choose one of " + strings.Join(scaffold.Languages(), ", ")},
		{"x", "python", "kafak", "", "--workload kafak: no template for this workload; did you mean kafka? The choices are " + strings.Join(scaffold.Workloads(), ", ")},
		{"x", "python", "lock", "", "--workload lock: no template for this workload"},
		{"x", "go", "echo", "/no/such", "--eddy: stat /no/such: no such file or directory"},
		{"x", "go", "echo", "scaffold", "--eddy scaffold: its go.mod does not declare the module " + modpath.Module},
	} {
		if _, err := newProject(c.dir, c.lang, c.workload, c.checkout); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%+v:\n%v", c, err)
		}
	}
	cmd := new(newCommand).cobra()
	for _, c := range []struct {
		args []string
		want string
	}{
		{nil, "missing directory: specify the directory to create, as in eddy new mynode"},
		{[]string{""}, "missing directory: specify the directory to create, as in eddy new mynode"},
		{[]string{"a", "b"}, "expected one directory, not a and b"},
	} {
		if err := cmd.Args(cmd, c.args); err == nil || err.Error() != c.want {
			t.Errorf("%q: %v", c.args, err)
		}
	}
}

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
	if !offersNew(eddy) {
		t.Error("eddy has no new")
	}
	few := &program.Program{Services: eddy.Services[:2], Workloads: eddy.Workloads[:2]}
	for _, c := range (commandLine{program: few}).rootCommand().Commands() {
		if c.Name() == "new" {
			t.Error("a program of two services has new")
		}
	}
}
