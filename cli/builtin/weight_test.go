package builtin_test

import (
	"os/exec"
	"strings"
	"testing"

	"eddy/internal/base/modpath"
	"eddy/internal/test/testscale"
)

// goOutput runs the go command, and returns its standard output.
func goOutput(t *testing.T, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	command := exec.Command("go", args...)
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// The compiler instantiates every generic type that it can reach from an imported type, and takes about 1 ms for each
// function. An importer pays that again after every edit of a service.
func TestImportersCompileNoMailboxOfAService(t *testing.T) {
	testscale.CheckOnly(t) // The go command first builds the tool nm.
	count := func(pkg string) (functions, ofMailboxes int) {
		symbols := goOutput(t, "tool", "nm", goOutput(t, "list", "-export", "-f", "{{.Export}}", pkg))
		return strings.Count(symbols, " T "), strings.Count(symbols, " T "+modpath.Kernel+".(*Cell[")
	}
	if _, ofMailboxes := count("../../gossip"); ofMailboxes == 0 {
		t.Fatal("gossip seems to have no mailbox: this test searches for the wrong name")
	}
	const functionsMax = 600 // The mailboxes of gossip and kafka would add more than 1,500.
	for _, pkg := range []string{"./testdata/importer", "."} {
		functions, ofMailboxes := count(pkg)
		t.Logf("%s has %d functions", pkg, functions)
		if ofMailboxes > 0 || functions > functionsMax {
			t.Errorf("%s has %d functions, of which %d are methods of mailboxes; want at most %d and none. "+
				"See the rule about generic types in CONTRIBUTING.md", pkg, functions, ofMailboxes, functionsMax)
		}
	}
}
