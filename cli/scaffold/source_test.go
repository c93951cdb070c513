package scaffold

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckoutIsRecognisedInEveryFormOfGoMod(t *testing.T) {
	own, err := FindSource("")
	if err != nil {
		t.Fatal(err)
	}
	for text, valid := range map[string]bool{
		"module NAME\r\n\r\ngo 1.26.1\r\n":                     true,
		"module\t\"NAME\" // a comment\ngo  1.26.1 // another": true,
		"// module NAME\nmodule NAME2\ngo 1.26.1\n":            false,
	} {
		checkout := t.TempDir()
		if err := os.WriteFile(filepath.Join(checkout, "go.mod"), []byte(strings.ReplaceAll(text, "NAME", own.Module)), 0o644); err != nil {
			t.Fatal(err)
		}
		source, err := FindSource(checkout)
		if (err == nil) != valid {
			t.Errorf("%q: error %v", text, err)
		}
		if err != nil {
			continue
		}
		dir := t.TempDir()
		if _, err := Write(Project{Dir: dir, Lang: "go", Workload: "echo", Eddy: source}); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if mod, err := os.ReadFile(filepath.Join(dir, "go.mod")); !strings.Contains(string(mod), "\ngo 1.26.1\n") {
			t.Errorf("%q: the project's go.mod is %q, %v", text, mod, err)
		}
	}
}
