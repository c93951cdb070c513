package manual

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"eddy/internal/cli/bench"
	"eddy/internal/cli/command"
	"eddy/internal/engine/maelstrom"
	"eddy/internal/test/inputs"
)

func TestComparisonsOfTheManualHaveValidConfigurations(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	page, err := os.ReadFile("../../../docs/benchmarks.md")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(maelstrom.Variable, inputs.Declare("../../engine/maelstrom/testdata/maelstrom"))
	tried := 0
	for line := range strings.Lines(string(page)) {
		if line, ok := strings.CutPrefix(line, "eddy bench "); ok && !strings.Contains(line, "--bin") {
			words, err := exec.Command("sh", "-c", `printf '%s\n' `+line).Output()
			if err != nil {
				t.Fatal(err)
			}
			c := bench.New(eddy)
			cmd := c.Cobra()
			if err := cmd.ParseFlags(strings.Split(strings.TrimSpace(string(words)), "\n")); err != nil {
				t.Fatalf("eddy bench %s: %v", line, err)
			}
			own, given := command.SplitAtDash(cmd, cmd.Flags().Args())
			if err := c.Prepare(cmd.Flags(), own, given); err != nil {
				t.Errorf("eddy bench %s: %v", line, err)
			}
			tried++
		}
	}
	if tried < 3 {
		t.Errorf("only %d commands were found", tried)
	}
}
