package gossip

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

// This test adds a strategy with a flag as CONTRIBUTING.md describes, and runs the package's tests with it.
func TestRecipeForANewStrategyWithAFlagPassesTheTests(t *testing.T) {
	testscale.WideOnly(t) // It compiles the package again.
	if _, err := os.Stat("mine.go"); err == nil {
		t.Skip("this clone has followed the recipe, so the other tests cover it")
	}

	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	find := func(text, pattern string) string {
		found := regexp.MustCompile(pattern).FindString(text)
		if found == "" {
			t.Fatalf("the recipe is outdated: nothing matches %s", pattern)
		}
		return found
	}
	insertAfter := func(text, pattern, addition string) string {
		found := find(text, pattern)
		return strings.Replace(text, found, found+addition, 1)
	}

	// The flag gets another name than on the page, which the clone may have used for a strategy of its own.
	rename := strings.NewReplacer("pushPull", "mine", "PushPull", "Mine", "push-pull", "mine").Replace
	entry := strings.NewReplacer("fanout", "recipe", "Fanout", "Recipe").
		Replace(find(read("../CONTRIBUTING.md"), `\{Name: "fanout".*\n`))
	const rowPattern = `(?s)\t\{\n\t\tName: +"push-pull".*?\n\t\},\n`
	table := read("strategies.go")
	row := insertAfter(rename(find(table, rowPattern)), `Flags: +"`, "recipe mailbox ")
	config := insertAfter(read("config.go"), `type Config struct \{\n`, "Recipe int\n")
	strategy := rename(read("pushpull.go"))

	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	strategy = strings.Replace(strategy, find(strategy, `min\(mineFanout`), "min(p.store.config.Recipe", 1)
	replaced := make(map[string]string)
	replaced["mine.go"] = write("mine.go", strategy)
	replaced["strategies.go"] = write("strategies.go", insertAfter(table, rowPattern, row))
	replaced["config.go"] = write("config.go", insertAfter(config, `setting.List\{\n\t\tstrategy,\n`, entry))
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		t.Fatal(err)
	}
	overlayPath := write("overlay.json", string(overlay))

	out, err := exec.Command("go", "test", "-short", "-v", "-vet=off", "-overlay", overlayPath, ".").CombinedOutput()
	if err != nil {
		t.Fatalf("the tests fail with %v, want them to pass:\n%s", err, out)
	}
	if !strings.Contains(string(out), "/mine") {
		t.Errorf("no subtest is named mine, want the tests to cover the new strategy:\n%s", out)
	}
}
