package vet

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

func TestToolIsBuiltAgainAfterAnEditOrItsRemoval(t *testing.T) {
	testscale.CheckOnly(t) // It builds programs.
	dir := t.TempDir()
	write := func(name, text string) { writeCache(filepath.Join(dir, name), []byte(text)) }
	write("go.mod", "module checker\ngo 1.27.0\n")
	write("main.go", `package main; import "checker/rule"; func main() { print(rule.Name) }`)
	build := func(name string) string {
		t.Helper()
		write("rule/rule.go", strings.Replace(`package rule; const Name = "NAME"`, "NAME", name, 1))
		path, err := new(Source).buildToolIn(dir)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { os.Remove(path) })
		if out, err := exec.Command(path).CombinedOutput(); string(out) != name {
			t.Fatalf("the tool prints %q with the error %v, want %q", out, err, name)
		}
		return path
	}
	build("old")
	if err := os.Remove(build("new")); err != nil {
		t.Fatal(err)
	}
	build("new")
}
