package scaffold

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

// declareGeneration gives a checkout the generation n.
func declareGeneration(t *testing.T, checkout string, n int) {
	dir := filepath.Join(checkout, "internal", "cli", "scaffold")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	text := fmt.Appendf(nil, "package scaffold\n\nconst generation = %d\n", n)
	if err := os.WriteFile(filepath.Join(dir, "any.go"), text, 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyAGoProjectRejectsACheckoutThatIsTooOld(t *testing.T) {
	for _, c := range []struct {
		lang       string
		generation int // 0 if the checkout declares none
		isRejected bool
	}{
		{"go", 0, true},
		{"go", generation + 1, false},
		{"python", 0, false},
	} {
		source := here
		source.Checkout = t.TempDir()
		mod := "module " + source.Module + "\ngo 1.27.0\n"
		if err := os.WriteFile(filepath.Join(source.Checkout, "go.mod"), []byte(mod), 0o644); err != nil {
			t.Fatal(err)
		}
		if c.generation > 0 {
			declareGeneration(t, source.Checkout, c.generation)
		}

		dir := filepath.Join(t.TempDir(), "node")
		_, err := Write(Project{Dir: dir, Lang: c.lang, Workload: "echo", Eddy: source})
		if strings.Contains(fmt.Sprint(err), tooOld) != c.isRejected {
			t.Errorf("%+v: got the error %v", c, err)
		}
		if _, err := os.Stat(dir); (err != nil) != c.isRejected {
			t.Errorf("%+v: looking for the project gives the error %v", c, err)
		}
	}
}

func TestCheckoutIsRecognisedInEveryFormOfGoMod(t *testing.T) {
	own, err := FindSource("")
	if err != nil {
		t.Fatal(err)
	}
	for text, valid := range map[string]bool{
		"module NAME\r\n\r\ngo 1.27.1\r\n":                     true,
		"module\t\"NAME\" // a comment\ngo  1.27.1 // another": true,
		"// module NAME\nmodule NAME2\ngo 1.27.1\n":            false,
	} {
		checkout := t.TempDir()
		if err := os.WriteFile(filepath.Join(checkout, "go.mod"), []byte(strings.ReplaceAll(text, "NAME", own.Module)), 0o644); err != nil {
			t.Fatal(err)
		}
		declareGeneration(t, checkout, generation)
		source, err := FindSource(checkout)
		if (err == nil) != valid {
			t.Errorf("%q: got the error %v; want it to be accepted: %v", text, err, valid)
		}
		if err != nil {
			continue
		}
		dir := t.TempDir()
		if _, err := Write(Project{Dir: dir, Lang: "go", Workload: "echo", Eddy: source}); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if mod, err := os.ReadFile(filepath.Join(dir, "go.mod")); !strings.Contains(string(mod), "\ngo 1.27.1\n") {
			t.Errorf("%q: the project's go.mod is %q, %v", text, mod, err)
		}
	}
}

// The module cache cannot serve as a checkout, because its copy of Eddy has no eddyvet.
func TestEveryDownloadedVersionIsPublished(t *testing.T) {
	const module, untagged = "example.org/eddy", "v0.1.1-0.20270104100000-0123456789ab"
	for _, c := range []struct{ version, sum, want string }{
		{"v0.1.0", "h1:x", "v0.1.0"},
		{"v0.1.0-rc.1", "h1:x", "v0.1.0-rc.1"},
		{untagged, "h1:x", untagged},
		{"v0.1.0", "", "v0.1.0"},
		{"v0.1.0+dirty", "", ""},
		{untagged, "", ""},
		{"(devel)", "", ""},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Path: module, Version: c.version, Sum: c.sum}}
		if got := released(info, module); got != c.want {
			t.Errorf("version %s with the checksum %q: got %q, want %q", c.version, c.sum, got, c.want)
		}
	}
}

func TestProjectFindsACheckoutWithAnyName(t *testing.T) {
	for _, name := range []string{"my course [2027]", `"eddy"`, "it's (new)"} {
		parent := filepath.Join(t.TempDir(), name)
		source := here
		source.Checkout = filepath.Join(parent, "eddy")
		if err := os.MkdirAll(source.Checkout, 0o755); err != nil {
			t.Fatal(err)
		}
		mod := "module " + source.Module + "\ngo 1.27.0\n"
		if err := os.WriteFile(filepath.Join(source.Checkout, "go.mod"), []byte(mod), 0o644); err != nil {
			t.Fatal(err)
		}
		declareGeneration(t, source.Checkout, generation)

		dir := filepath.Join(parent, "node")
		if _, err := Write(Project{Dir: dir, Lang: "go", Workload: "echo", Eddy: source}); err != nil {
			t.Fatal(err)
		}

		out, err := exec.Command("go", "-C", dir, "list", "-m", "-f", "{{.Dir}}", source.Module).CombinedOutput()
		if got := strings.TrimSpace(string(out)); got != source.Checkout {
			t.Errorf("the project finds Eddy in %q with the error %v, want %q", got, err, source.Checkout)
		}
	}
}
