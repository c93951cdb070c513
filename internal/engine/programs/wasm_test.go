//go:build check

package programs

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"eddy/internal/engine/native"
	"eddy/internal/test/testscale"
)

func TestOnlyProgramsWithoutSocketsFallBackToWebAssembly(t *testing.T) {
	testscale.CheckOnly(t) // It compiles three programs to WebAssembly, without a cache.
	for statement, accepted := range map[string]bool{
		`println(net.ParseIP("::1") == nil)`: true,
		`net.Listen("tcp", ":80")`:           false,
		`net.ListenUDP("udp", nil)`:          false,
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"go.mod":  "module node\n\ngo 1.27.0\n",
			"main.go": "package main\n\nimport \"net\"\n\nfunc main() { " + statement + " }\n",
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		notice := ""
		b := builder{cache: t.TempDir(), notify: func(text string) { notice = text },
			modules: make(chan moduleRequest),
			closed:  make(chan struct{})}
		go b.serveModules()
		_, err := b.wasmInstead(dir, Build{}, native.ErrUnsupported)
		close(b.closed)
		switch {
		case accepted && (err != nil || strings.Contains(notice, "runs as WebAssembly") != (runtime.GOOS == "linux")):
			t.Errorf("%s: error %v, notice %q", statement, err, notice)
		case !accepted && (err == nil || !strings.Contains(err.Error(), "listens on sockets") || notice != ""):
			t.Errorf("%s: error %v, notice %q", statement, err, notice)
		}
	}
}
