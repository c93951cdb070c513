package cli

import (
	"os/exec"
	"strings"
	"testing"

	"eddy/internal/cli/help"
	"eddy/internal/test/eddytest"
)

func TestNodeWithoutArgumentsSaysWhatToAdd(t *testing.T) {
	t.Parallel()
	node := exec.Command(eddytest.Executable(t))
	node.Stdin = strings.NewReader(`{"src": "c0", "dest": "n0", "body": {"type": "init"}}`)
	out, err := node.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "add -- serve SERVICE after --bin") {
		t.Errorf("err %v, output %s", err, out)
	}
}

func TestProgramWithOneServiceServesMessagesWithoutArguments(t *testing.T) {
	t.Parallel()
	const init = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}` + "\n"
	for input, want := range map[string]string{init: `"init_ok"`, "\r\n " + init: `"init_ok"`, "\n": help.GroupRun, "": help.GroupRun, "hello\n": help.GroupRun} {
		node := exec.Command(eddytest.Executable(t))
		node.Args[0], node.Stdin = "echo-only", strings.NewReader(input)
		if out, err := node.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("input %q: err %v, output %s", input, err, out)
		}
	}
}
