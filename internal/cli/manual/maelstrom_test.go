package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/engine/maelstrom"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/inputs"
)

// A command in the manual that does not specify an engine runs under Maelstrom if Maelstrom is installed.
func TestCommandsOfTheManualWorkUnderMaelstromOrNameTheirEngine(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	pages, _ := filepath.Glob("../../../docs/*.md")
	steps, _ := filepath.Glob("../../../docs/tutorial/*/README.md")
	help, _ := filepath.Glob("../../../cli/help/*.txt")
	topics, _ := filepath.Glob("../../../cli/help/topics/*.txt")
	help = append(help, topics...)
	command := regexp.MustCompile("(?m)(?:^\\s*(?:\\$ )?|`)(?:(?:\\./)?eddy test|task test-([a-z-]+)(?: --)?)((?: [^ `\n|>#]+)*)")
	found := map[string]string{}
	for _, page := range append(append(append(pages, steps...), help...), "../../../README.md", "../../../examples/README.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range command.FindAllStringSubmatch(string(text), -1) {
			flags, _, _ := strings.Cut(match[2]+" ", " -- ")
			if match[1] != "" {
				flags = "broadcast" + flags
			}
			if !strings.Contains(flags, "--engine") && !strings.Contains(flags, "--help") {
				found[flags] = page
			}
		}
	}
	if len(found) < 10 {
		t.Fatalf("found only %d commands", len(found))
	}
	fake := inputs.Declare("../../engine/maelstrom/testdata/maelstrom")
	t.Setenv(maelstrom.Variable, fake)
	run := eddytest.Shell(t)
	const rejected = "the Maelstrom engine does not support"
	if out, _ := run("'my tools/eddy' test echo --p-loss 0.1"); !strings.Contains(out, rejected) || !strings.Contains(out, "--engine builtin") {
		t.Errorf("an unsupported option is not rejected with a remedy:\n%s", out)
	}
	for flags, page := range found {
		if out, _ := run("'my tools/eddy' test " + flags); strings.Contains(out, rejected) {
			t.Errorf("%s: eddy test %s\n%s", page, flags, out)
		}
	}
}
