//go:build check

package released

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/base/glob"
	"eddy/internal/base/modpath"
	"eddy/internal/cli/scaffold"
	"eddy/internal/test/testscale"
)

// The programs that users have copied from the docs of the last release still build, and pass their own tests. They
// form one module of a user, so that a single go command builds them, and none can import Eddy's internal packages.
func TestProgramsOfTheLastReleaseBuildAndRun(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	all := releases(t)
	last := all[len(all)-1]
	m := newUserModule(t, last.source(t))

	m.addStarters(last.eddy(t))
	for _, dir := range m.packages() {
		switch {
		case strings.HasPrefix(dir, "examples/"), strings.HasPrefix(dir, "docs/tutorial/"):
			m.addPackage(dir, withTests)
		case isImportable(dir):
			m.addExampleFunctions(dir)
		}
	}

	upgrade(t, m.dir)

	command := exec.Command("go", "test", "-tags", "check", "-short", "-vet=off", "./...")
	if broken := brokenOnPurpose[last.commit]; broken != "" {
		command.Args = append(command.Args, "-skip", "^("+broken+")$")
	}
	command.Dir = m.dir
	command.Env = append(os.Environ(), "EDDY_CHECK=", "GOWORK=off") // Without EDDY_CHECK, the long tests are skipped.
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("go test: %v\n%s", err, out)
	}
	t.Logf("%s", out)

	for _, kind := range []string{"starters/", "docs/tutorial/", "examples/", "actor"} {
		if !regexp.MustCompile(`(?m)^ok\s+` + userModuleName + "/" + kind + `\S*\s+\S+$`).Match(out) {
			t.Errorf("no test has run in %s", kind)
		}
	}
}

// brokenOnPurpose matches the functions of a release whose results have changed on purpose. They must still compile, and
// CHANGELOG.md must have the upgrade step. An entry has no effect once a later release exists.
var brokenOnPurpose = map[string]string{}

const userModuleName = "user"

// userModule is a module that requires the working tree, and has programs of a release in their original directories.
type userModule struct {
	t      *testing.T
	dir    string
	source string // the directory of the release
}

func newUserModule(t *testing.T, source string) *userModule {
	m := &userModule{t: t, dir: t.TempDir(), source: source}
	m.write("go.mod", m.read(filepath.Join(source, "go.mod")))
	m.write("go.sum", m.read(filepath.Join(source, "go.sum")))
	run(t, m.dir, "go", "mod", "edit", "-module", userModuleName, "-require", modpath.Module+"@v0.0.0",
		"-replace", modpath.Module+"="+absolute(t, "../../.."))
	return m
}

func (m *userModule) read(path string) string {
	m.t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		m.t.Fatal(err)
	}
	return string(text)
}

// write writes a file. Its name is relative to the module.
func (m *userModule) write(name, text string) {
	m.t.Helper()
	path := filepath.Join(m.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		m.t.Fatal(err)
	}
}

// names returns the names of the files in dir that have the suffix.
func (m *userModule) names(dir, suffix string) (names []string) {
	m.t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		m.t.Fatal(err)
	}
	for _, e := range entries {
		if !e.IsDir() && strings.HasSuffix(e.Name(), suffix) {
			names = append(names, e.Name())
		}
	}
	return names
}

// packages returns the directories of the packages in the release's main module.
func (m *userModule) packages() (dirs []string) {
	err := fs.WalkDir(os.DirFS(m.source), ".", func(dir string, e fs.DirEntry, err error) error {
		if err != nil || !e.IsDir() || dir == "." {
			return err
		}

		isOtherModule := len(m.names(filepath.Join(m.source, dir), "go.mod")) > 0
		if isOtherModule || e.Name() == "testdata" {
			return fs.SkipDir
		}
		if len(m.names(filepath.Join(m.source, dir), ".go")) > 0 {
			dirs = append(dirs, dir)
		}
		return nil
	})
	if err != nil {
		m.t.Fatal(err)
	}
	return dirs
}

// isImportable reports whether users can import the package in a directory of the working tree.
func isImportable(dir string) bool {
	hasPackage := len(glob.In(filepath.Join("../../..", dir), "*.go")) > 0
	return hasPackage && !strings.Contains("/"+dir+"/", "/internal/")
}

// addStarters adds the starter on Eddy's actors for each workload, as the release's command writes it.
func (m *userModule) addStarters(eddy string) {
	help := run(m.t, m.dir, eddy, "new", "--help")
	projects := m.t.TempDir()
	for _, workload := range scaffold.Workloads() {
		if !strings.Contains(help, workload) {
			continue // The workload is newer than the release.
		}

		project := filepath.Join(projects, workload)
		run(m.t, m.source, eddy, "new", project, "--workload", workload)
		for _, name := range m.names(project, ".go") {
			m.write(path.Join("starters", workload, name), m.read(filepath.Join(project, name)))
		}
	}
}

// These are the arguments of [userModule.addPackage].
const (
	withTests    = true
	withoutTests = false
)

// helperImport matches the import of a helper for tests. Users cannot import those, so the module gets a copy.
var helperImport = regexp.MustCompile(`"` + regexp.QuoteMeta(modpath.Module) + `/(internal/[^"]+)"`)

// addPackage copies a package of the release, with the helpers that it imports.
func (m *userModule) addPackage(dir string, tests bool) {
	for _, name := range m.names(filepath.Join(m.source, dir), "") {
		if !tests && strings.HasSuffix(name, "_test.go") {
			continue
		}

		text := m.read(filepath.Join(m.source, dir, name))
		for _, helper := range helperImport.FindAllStringSubmatch(text, -1) {
			m.addPackage(helper[1], withoutTests)
		}
		m.write(path.Join(dir, name), helperImport.ReplaceAllString(text, `"`+userModuleName+`/$1"`))
	}
}
