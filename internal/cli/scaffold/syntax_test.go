package scaffold

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// The gate runs only a sample of the projects, so this test parses the scripts of all of them.
func TestScriptsHaveValidSyntax(t *testing.T) {
	for _, c := range []struct {
		lang, pattern, interpreter string
		isRecent                   []string // arguments that fail if the interpreter is too old for the starters
		parse                      []string // arguments that parse the file that follows them
	}{
		{"python", "*.py", "python3", []string{"-c", "import sys; sys.exit(sys.version_info < (3, 15))"}, []string{"-m", "py_compile"}},
		{"javascript", "*.js", "node", []string{"-e", "process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)"}, []string{"--check"}},
	} {
		t.Run(c.lang, func(t *testing.T) {
			t.Parallel()
			if err := exec.Command(c.interpreter, c.isRecent...).Run(); err != nil {
				t.Skipf("%s is missing or too old: %v", c.interpreter, err)
			}
			parsed := make(map[string]bool) // by contents, because the projects share most of their files
			for _, workload := range Workloads() {
				dir := filepath.Join(t.TempDir(), workload)
				if _, err := Write(Project{Dir: dir, Lang: c.lang, Workload: workload, Eddy: here}); err != nil {
					t.Fatal(err)
				}
				scripts, err := fs.Glob(os.DirFS(dir), c.pattern)
				if len(scripts) == 0 {
					t.Fatalf("%s has no file that matches %s; error %v", workload, c.pattern, err)
				}
				for _, name := range scripts {
					script := filepath.Join(dir, name)
					text, err := os.ReadFile(script)
					if err != nil {
						t.Fatal(err)
					}
					if parsed[string(text)] {
						continue
					}
					parsed[string(text)] = true
					if out, err := exec.Command(c.interpreter, append(c.parse, script)...).CombinedOutput(); err != nil {
						t.Errorf("%s of %s: %v\n%s", name, workload, err, out)
					}
				}
			}
		})
	}
}
