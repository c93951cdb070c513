package cmdline

import (
	"strings"
	"testing"

	"eddy/testbench"
	"eddy/workload/builtin"
)

func TestCommandOfARunDoesNotNameTheTemporaryProgramOfGoRun(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload = "echo"
	if _, line := Written("/tmp/go-build123/b001/exe/node")(o, nil, nil); !strings.HasPrefix(line, "go run ") {
		t.Errorf(`got %q, want a command that begins with "go run"`, line)
	}
}
