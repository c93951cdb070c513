package wasi

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/engine/guest"
	"eddy/internal/test/testscale"
	"eddy/testbench/engine/sim"
)

// These functions encode the parts of a handwritten module.
func wasmVector(parts ...string) string {
	return string(uleb(uint64(len(parts)))) + strings.Join(parts, "")
}
func wasmText(s string) string                   { return string(uleb(uint64(len(s)))) + s }
func wasmSection(id byte, content string) string { return string([]byte{id}) + wasmText(content) }

// module returns a handwritten module that exports an empty function under the name export. If from is not empty,
// the module also imports the function name from it.
func module(export, from, name string) string {
	code := "\x00asm\x01\x00\x00\x00" + wasmSection(1, wasmVector("\x60\x00\x00"))
	function := "\x00"
	if from != "" {
		code += wasmSection(sectionImport, wasmVector(wasmText(from)+wasmText(name)+"\x00\x00"))
		function = "\x01"
	}
	return code + wasmSection(3, wasmVector("\x00")) + wasmSection(5, wasmVector("\x00\x01")) +
		wasmSection(sectionExport, wasmVector(wasmText(export)+"\x00"+function, wasmText("memory")+"\x02\x00")) +
		wasmSection(sectionCode, wasmVector(wasmText("\x00\x0b")))
}

func TestInvalidModulesAreRefusedWithARemedy(t *testing.T) {
	h, err := host()
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ file, want string }{
		"text":              {"hello", "not a WebAssembly module: build the node for WASI (Go: GOOS=wasip1"},
		"empty":             {"", "the file is empty: build"},
		"python":            {"#!/usr/bin/env python3\n", "a script (/usr/bin/env python3), which cannot be built for WASI"},
		"executable":        {"\x7fELF\x02", "a native executable, not a WASI program"},
		"component":         {"\x00asm\x0d\x00\x01\x00", "a WebAssembly component (WASI preview 2 or later)"},
		"cut":               {module("_start", "", "")[:30], "this WebAssembly module is corrupt: the module is truncated"},
		"library":           {module("run", "", ""), "has no _start function"},
		"foreign import":    {module("_start", "env", "emscripten_sleep"), "imports env.emscripten_sleep, which belongs to a different host"},
		"browser":           {module("_start", "gojs", "runtime.wasmExit"), "a Go program for browsers (GOOS=js)"},
		"unstable":          {module("_start", "wasi_unstable", "fd_write"), "an obsolete version of WASI"},
		"unknown function":  {module("_start", moduleName, "thread_spawn"), "not a WASI preview 1 function"},
		"another signature": {module("_start", moduleName, "fd_sync"), ""}, // This is detected only when a node starts.
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "node.wasm")
			if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
				t.Fatal(err)
			}
			_, err := h.Load(path)
			if c.want == "" {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			if err == nil || !strings.Contains(err.Error(), c.want) || !strings.HasPrefix(err.Error(), path+": ") {
				t.Errorf("error %v, want one with %q", err, c.want)
			}
		})
	}
	if _, err := h.Load("nowhere.wasm"); err == nil || !strings.Contains(err.Error(), "there is no such file") {
		t.Errorf("got the error %v, want one that says that there is no such file", err)
	}
}

func TestDirectoryThatDoesNotBuildIsRefusedWithItsRemedy(t *testing.T) {
	testscale.CheckOnly(t) // It compiles the standard library for WASI.
	h, err := host()
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"no Go":        {map[string]string{"node.py": "print()"}, "for a node in another language, such as Python, use eddy test --bin"},
		"library":      {map[string]string{"go.mod": "module node\n", "a.go": "package node\n"}, "this is the Go package node, a library"},
		"below":        {map[string]string{"go.mod": "module node\n", "cmd/n/a.go": "package main\nfunc main() {}\n", "cmd/m/a.go": "package main\nfunc main() {}\n"}, "several programs"},
		"syntax error": {map[string]string{"go.mod": "module node\n", "a.go": "package main\nfunc main() { x }\n"}, "undefined: x"},
		"no module":    {map[string]string{"a.go": "package main\nimport \"example.invalid/x\"\nfunc main() { x.X() }\n"}, "go mod"},
		"signals": {map[string]string{"go.mod": "module node\n", "a.go": "package main\nimport \"syscall\"\nfunc main() { syscall.Setpgid(0, 0) }\n"},
			"WASI has no signals, processes or sockets"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			for file, text := range c.files {
				path := filepath.Join(dir, file)
				if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			_, err := h.Load(dir)
			if err == nil || !strings.Contains(err.Error(), c.want) || !strings.HasPrefix(err.Error(), dir+": ") {
				t.Errorf("error %v, want one with %q", err, c.want)
			}
		})
	}
}

func TestOldLogrusIsNamedAsTheCause(t *testing.T) {
	err := target("").Failure("node", errors.New("../sirupsen/logrus@v1.9.0/terminal_check_unix.go:13:7: undefined: ioctlReadTermios"))
	if want := "go get github.com/sirupsen/logrus@v1.9.4"; !strings.Contains(err.Error(), want) {
		t.Errorf("error %v, want one with %q", err, want)
	}
}

func TestMissingToolchainIsNamed(t *testing.T) {
	h, err := host()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", t.TempDir())
	if _, err := h.Load("testdata/echo"); err == nil || !strings.Contains(err.Error(), "go is not on the PATH") {
		t.Errorf("got the error %v, want one that says that go is not on the PATH", err)
	}
}

func TestClusterMayMixPrograms(t *testing.T) {
	o := options("broadcast")
	nodes := guest.NewCluster(o.Nodes(), []guest.Executable{program(t, "flood"), program(t, "echo")}, guest.Config{})
	out := sim.Run(o, nodes.Config())
	if out.Err == nil { // The second node does not implement broadcast, so it does not reply to topology.
		t.Fatal("every node was of the first program")
	}
	if !strings.HasPrefix(out.Err.Error(), "node n1 exited") {
		t.Errorf("error %v, want one of n1", out.Err)
	}
}
