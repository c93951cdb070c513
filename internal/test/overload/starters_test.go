//go:build check

package overload

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"eddy/actor/node"
	"eddy/internal/cli/scaffold"
)

// starters holds the nodes that eddy new writes, by workload. They exist only as templates, so TestMain generates them,
// and runs the tests in a second build of this package, to which an overlay adds them and the file that fills this map.
var starters map[string]node.Service

func TestMain(m *testing.M) {
	flag.Parse()
	if starters != nil {
		debug.SetGCPercent(400) // Simulated runs produce a lot of garbage.
		os.Exit(m.Run())
	}
	if err := runWithStarters(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runWithStarters() error {
	scratch, err := os.MkdirTemp("", "eddy-overload-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	overlay, err := writeOverlay(scratch)
	if err != nil {
		return err
	}
	binary := filepath.Join(scratch, "overload.test")
	build := exec.Command("go", "test", "-c", "-tags", "check", "-vet=off", "-ldflags=-s -w", "-overlay", overlay, "-o", binary)
	if said, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build the test with the starters: %w\n%s", err, said)
	}
	run := exec.Command(binary, os.Args[1:]...)
	run.Stdout, run.Stderr = os.Stdout, os.Stderr
	return run.Run()
}

// writeOverlay turns each starter into a package below this one, and returns the file for the flag -overlay.
func writeOverlay(scratch string) (string, error) {
	here, err := os.Getwd()
	if err != nil {
		return "", err
	}
	source, err := scaffold.FindSource(filepath.Join(here, "../../.."))
	if err != nil {
		return "", err
	}
	files := make(map[string][]byte) // by their path in this directory
	var imports, entries string
	for _, s := range subjects {
		if s.flags != starter {
			continue
		}
		name := strings.ReplaceAll(s.workload, "-", "")
		project := scaffold.Project{Dir: filepath.Join(scratch, name), Lang: "go", Workload: s.workload, Eddy: source}
		written, err := scaffold.Write(project)
		if err != nil {
			return "", err
		}
		for _, file := range written.Files {
			if filepath.Ext(file) != ".go" || strings.HasPrefix(file, "main") {
				continue
			}
			text, err := os.ReadFile(filepath.Join(project.Dir, file))
			if err != nil {
				return "", err
			}
			files[filepath.Join(name, file)] = bytes.Replace(text, []byte("package main"), []byte("package "+name), 1)
		}
		files[filepath.Join(name, "export.go")] = fmt.Appendf(nil, "package %s\n\nvar Serve = serve\n", name)
		imports += fmt.Sprintf("import %q\n", source.Module+"/internal/test/overload/"+name)
		entries += fmt.Sprintf("%q: %s.Serve,\n", s.workload, name)
	}
	files["generated_test.go"] = fmt.Appendf(nil, "package overload\n\nimport %q\n%s\nfunc init() {\nstarters = map[string]node.Service{\n%s}\n}\n",
		source.Module+"/actor/node", imports, entries)

	replace := make(map[string]string)
	for path, text := range files {
		stored := filepath.Join(scratch, strings.ReplaceAll(path, string(filepath.Separator), "-"))
		if err := os.WriteFile(stored, text, 0o600); err != nil {
			return "", err
		}
		replace[filepath.Join(here, path)] = stored
	}
	overlay := filepath.Join(scratch, "overlay.json")
	text, _ := json.Marshal(map[string]any{"Replace": replace})
	return overlay, os.WriteFile(overlay, text, 0o600)
}
