package strategies

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

func TestDocumentedCommandCatchesEachFalseClaim(t *testing.T) {
	testscale.WideOnly(t) // It compiles three packages of tests again.
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(root, "CONTRIBUTING.md"))
	if err != nil {
		t.Fatal(err)
	}
	command := regexp.MustCompile(`go test (-tags check) \./internal/test/\{(.*)\} -run '(.*/)mine'`).FindStringSubmatch(string(page))
	if command == nil {
		t.Fatal("CONTRIBUTING.md has no command that tests a strategy's claims")
	}
	overlay := filepath.Join(t.TempDir(), "overlay.json")
	text, _ := json.Marshal(map[string]any{"Replace": map[string]string{"gossip/weak.go": "internal/test/strategies/testdata/weak.go"}})
	if err := os.WriteFile(overlay, text, 0o644); err != nil {
		t.Fatal(err)
	}
	args := append([]string{"test", "-v", "-vet=off", "-overlay", overlay, "-run", command[3] + "weak-"}, strings.Fields(command[1])...)
	for name := range strings.SplitSeq(command[2], ",") {
		args = append(args, "./internal/test/"+name)
	}
	run := exec.Command("go", args...)
	run.Dir, run.Env = root, append(os.Environ(), "EDDY_CHECK=", "EDDY_SEED_OFFSET=")
	out, _ := run.CombinedOutput() // The command must fail.
	for _, want := range []string{
		"FAIL: TestClaimsInHardScenarios/broadcast/weak-gives-up/partition ",
		"FAIL: TestClaimsInHardScenarios/broadcast/weak-never-rests/partition ",
		"FAIL: TestContract/broadcast/weak-no-handshake,memory/all_disks_replaced_while_idle ",
		"FAIL: TestClaims/broadcast/weak-no-relay ",
		"FAIL: TestClaims/broadcast/weak-needs-hub ",
		"FAIL: TestClaims/broadcast/weak-no-handshake-after-kill ",
		"PASS: TestClaimsInHardScenarios/broadcast/weak-control/partition ",
		"PASS: TestContract/broadcast/weak-control,disk ",
	} {
		if !strings.Contains(string(out), "--- "+want) {
			t.Errorf("the output lacks %q", want)
		}
	}
	if t.Failed() || regexp.MustCompile(`--- FAIL: \S*weak-control`).Match(out) {
		t.Errorf("every weak strategy but the control must fail:\n%s", out)
	}
}
