package newcmd

import (
	"strings"
	"testing"

	"eddy/internal/base/modpath"
	"eddy/internal/cli/scaffold"
)

func TestNewSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ dir, lang, workload, checkout, want string }{
		{"x", "pyton", "echo", "", "--lang pyton: no template for this language; did you mean python? The choices are " + strings.Join(scaffold.Languages(), ", ")},
		{"x", "cobol", "echo", "", "--lang cobol: no template for this language; choose one of " + strings.Join(scaffold.Languages(), ", ")},
		{"x", "python", "kafak", "", "--workload kafak: no template for this workload; did you mean kafka? The choices are " + strings.Join(scaffold.Workloads(), ", ")},
		{"x", "python", "lock", "", "--workload lock: no template for this workload"},
		{"x", "go", "echo", "/no/such", "--eddy: stat /no/such: no such file or directory"},
		{"x", "go", "echo", "../scaffold", "--eddy ../scaffold: its go.mod does not declare the module " + modpath.Module},
	} {
		if _, err := newProject(c.dir, c.lang, c.workload, c.checkout); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v, want one that begins with %q", c, err, c.want)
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
			t.Errorf("%q: got the error %v, want %q", c.args, err, c.want)
		}
	}
}
