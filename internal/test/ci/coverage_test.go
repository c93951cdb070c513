//go:build unix

package ci

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/base/modpath"
	"eddy/internal/test/testscale"
)

// This file checks that no test falls between the gate and the set wide. It reads the source, and compares it with the
// commands that the script runs.

const root = "../../.."

// testCommand is a go test command of the script.
type testCommand struct {
	level string // the value of EDDY_CHECK
	args  []string
}

// commandsOf returns the go test commands of some steps.
func commandsOf(t *testing.T, steps ...string) (all []testCommand) {
	t.Helper()
	realGo, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("REAL_GO", realGo)
	out, status := run(t, "never", steps...)
	if status != 0 {
		t.Fatalf("status %d:\n%s", status, out)
	}

	for _, found := range regexp.MustCompile(`level=(\S*) .*\ncommand: go test (.*)`).FindAllStringSubmatch(out, -1) {
		all = append(all, testCommand{found[1], strings.Fields(found[2])})
	}
	return all
}

// has reports whether the command names the package in a directory, and has the build tag check.
func (c testCommand) has(dir string) bool {
	isNamed := slices.Contains(c.args, "./"+dir) || slices.Contains(c.args, modpath.Module+"/"+dir)
	return isNamed && c.flag("-tags") == "check"
}

// flag returns the value of a flag, or "" if the command does not have it.
func (c testCommand) flag(name string) string {
	if i := slices.Index(c.args, name); i >= 0 {
		return c.args[i+1]
	}
	return ""
}

// eachTestFile calls do for each test file of the main module that this system builds.
func eachTestFile(t *testing.T, do func(dir, text string)) {
	t.Helper()
	const format = `{{$dir := .ImportPath}}{{range .TestGoFiles}}{{$dir}}/{{.}} {{end}}{{range .XTestGoFiles}}{{$dir}}/{{.}} {{end}}`
	out, err := exec.Command("go", "list", "-C", root, "-tags", "check", "-f", format, "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	for file := range strings.FieldsSeq(string(out)) {
		file = strings.TrimPrefix(file, modpath.Module+"/")
		text, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		do(path.Dir(file), string(text))
	}
}

func TestGateRunsTheLongFormOfEachPackageThatHasOneAndNoOther(t *testing.T) {
	testscale.CheckOnly(t) // It lists all packages several times.
	commands := commandsOf(t, "clusters", "processes", "tests")
	for _, c := range commands {
		if c.level != "1" || c.flag("-run")+c.flag("-skip") != "" || slices.Contains(c.args, "-short") {
			t.Errorf("this command leaves out tests: EDDY_CHECK=%s go test %q", c.level, c.args)
		}
	}
	runs := func(dir string) (n int) {
		for _, c := range commands {
			if c.has(dir) {
				n++
			}
		}
		return n
	}

	isLong := regexp.MustCompile(`(?m)^//go:build .*\bcheck\b|/internal/test/testscale"|env\("EDDY_CHECK"\)`)
	long := 0
	eachTestFile(t, func(dir, text string) {
		if isLong.MatchString(text) {
			long++
			if n := runs(dir); n != 1 {
				t.Errorf("the long form of %s runs %d times, want once", dir, n)
			}
		}
	})
	if long == 0 {
		t.Error("no file has a long test: the search is broken")
	}
	if runs("internal/base/lazy") > 0 {
		t.Error("a package without a long form runs again")
	}
}

func TestWideRunsEveryTestThatTheGateLeavesToIt(t *testing.T) {
	testscale.CheckOnly(t)
	commands := commandsOf(t, "wide-tests")
	if len(commands) != 1 || commands[0].level != "wide" {
		t.Fatalf("got the commands %q, want one at the level wide", commands)
	}
	selected := regexp.MustCompile(commands[0].flag("-run"))

	found := 0
	eachTestFile(t, func(dir, text string) {
		if dir == "internal/test/testscale" || !strings.Contains(text, "testscale.Wide") {
			return
		}
		file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		for _, declaration := range file.Decls {
			if !leavesCasesToWide(declaration) {
				continue
			}
			found++

			f, ok := declaration.(*ast.FuncDecl)
			switch {
			case !ok || !strings.HasPrefix(f.Name.Name, "Test"):
				t.Errorf("%s: a helper leaves cases to wide, where they would never run: move the call into the test", dir)
			case !commands[0].has(dir) || !selected.MatchString(f.Name.Name):
				t.Errorf("%s: wide does not run %s", dir, f.Name.Name)
			}
		}
	})
	if found == 0 {
		t.Error("no test leaves cases to wide: the search is broken")
	}
}

// leavesCasesToWide reports whether a declaration refers to testscale.WideOnly or testscale.WideUnless.
func leavesCasesToWide(declaration ast.Decl) bool {
	for n := range ast.Preorder(declaration) {
		if s, ok := n.(*ast.SelectorExpr); ok && (s.Sel.Name == "WideOnly" || s.Sel.Name == "WideUnless") {
			return true
		}
	}
	return false
}

func TestWideFuzzesEveryTargetOfTheNode(t *testing.T) {
	testscale.CheckOnly(t)
	commands := commandsOf(t, "wide-fuzz")

	found := 0
	eachTestFile(t, func(dir, text string) {
		if dir != "actor/node" && dir != "actor/node/wire" {
			return
		}
		for _, target := range matches(`^func (Fuzz\w+)\(`, text) {
			found++
			fuzzes := func(c testCommand) bool { return c.args[0] == "./"+dir && c.flag("-fuzz") == "^"+target+"$" }
			if !slices.ContainsFunc(commands, fuzzes) {
				t.Errorf("wide does not fuzz %s in %s", target, dir)
			}
		}
	})
	if found == 0 {
		t.Error("there is no target: the search is broken")
	}
}

func TestRaceDetectorRunsTheLongFormOfTheRuntime(t *testing.T) {
	testscale.CheckOnly(t)
	commands := commandsOf(t, "processes", "race")
	for _, dir := range []string{"actor", "internal/remote", "internal/engine/realtime"} {
		detects := func(c testCommand) bool { return c.has(dir) && c.level == "1" && slices.Contains(c.args, "-race") }
		if !slices.ContainsFunc(commands, detects) {
			t.Errorf("the long form of %s does not run under the race detector", dir)
		}
	}
}

// A flag that selects tests by name or overrides their seeds would silently shorten a test that is renamed or added.
// The tests above check the two commands that have one.
func TestNoOtherCommandSelectsTests(t *testing.T) {
	text, err := os.ReadFile(script)
	if err != nil {
		t.Fatal(err)
	}
	selects := regexp.MustCompile(`go test.* -(run|skip|eddy\.seeds)\b`)
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", " ")) {
		if selects.MatchString(line) && !strings.Contains(line, " -fuzz ") && !strings.Contains(line, "EDDY_CHECK=wide") {
			t.Errorf("this command of .ci/run selects tests or seeds: %s", strings.TrimSpace(line))
		}
	}
}
