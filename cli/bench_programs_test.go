package cli

import (
	"os"
	"path/filepath"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/testbench"
)

func TestBenchOffersProcessesForProgramsThatCannotBeSimulated(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	files := map[string]string{"native": "\x7fELF\x02", "script": "#!/bin/sh\n", "node.py": "print()"}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}

	native := filepath.Join(dir, "native")
	bins := []string{native, native + "," + native, filepath.Join(dir, "script"), filepath.Join(dir, "node.py"), dir}
	for _, bin := range bins {
		_, stderr, status := eddytest.Run(t, "bench", "echo", "--bin", bin, "--quiet")
		if status != testbench.ExitCouldNot {
			t.Errorf("--bin %s: the status is %d, want %d", bin, status, testbench.ExitCouldNot)
		}
		eddytest.ExpectMatches(t, stderr, `--engine\s+builtin`)
		eddytest.ExpectNone(t, stderr, `eddy\s+test`)
	}
}
