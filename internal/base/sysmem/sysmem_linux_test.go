package sysmem

import (
	"os"
	"os/exec"
	"testing"
)

func TestLimitOnTheDataOfAProcessApplies(t *testing.T) {
	const variable, limit = "EDDY_TEST_LIMITED", 900 << 20
	if os.Getenv(variable) != "" {
		if got := Usable(); got <= 0 || got > limit {
			t.Fatalf("%g bytes are usable, want at most %d", got, limit)
		}
		return
	}

	command := exec.Command("sh", "-c", `ulimit -d 921600 && exec "$0" -test.run "$1"`, os.Args[0], t.Name())
	command.Env = append(os.Environ(), variable+"=1")
	if out, err := command.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
