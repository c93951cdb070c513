package scaffold

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"eddy/internal/test/testscale"
)

func TestAddressesBecomeModulePaths(t *testing.T) {
	for address, want := range map[string]string{
		"https://example.org/team/eddy.git":          "example.org/team/eddy.git HEAD",
		"https://me:secret@Example.org/eddy/":        "example.org/eddy.git HEAD",
		"ssh://git@example.org/team/eddy.git@v1.2.3": "example.org/team/eddy.git v1.2.3",
		"git@example.org:team/eddy.git@0123abcd":     "example.org/team/eddy.git 0123abcd",
		"example.org/eddy@main":                      "example.org/eddy.git main",
		"git@github.com:team/eddy.git":               "github.com/team/eddy HEAD",
		"https://me:secret@example.org:8443/eddy":    "without a port",
		"git@server:eddy.git":                        "a host with a dot",
		"file:///srv/eddy.git":                       "insteadOf",
		"https://me:secret@example.org/a b":          "no space",
		"example.org/my%20team/eddy.git":             "no space",
		"example.org/eddy.git@feature/x":             "give its commit",
		"git@example.org:team/eddy.git@HEAD~1":       "give its commit",
		"https://example.org/eddy.git@":              "after @ is missing",
		"missing/my eddy":                            "--eddy: stat",
		"../missing/eddy":                            "--eddy: stat",
		"missing/eddy":                               "--eddy: stat",
	} {
		s, err := FindSource(address)
		got := fmt.Sprint(err)
		if err == nil {
			got = s.repository.Path + " " + s.repository.Revision
		}
		if !strings.Contains(got, want) || err == nil && got != want || strings.Contains(got, "secret") {
			t.Errorf("%s: got %s, want %s", address, got, want)
		}
	}
}

func TestOnlyAProjectThatNeedsEddyTakesARepository(t *testing.T) {
	source, err := FindSource(testRepository)
	if err == nil {
		_, err = Write(Project{Dir: t.TempDir(), Lang: "python", Workload: "echo", Eddy: source})
	}
	if !strings.Contains(fmt.Sprint(err), "remove --eddy") {
		t.Errorf("got the error %v, want one that says to remove --eddy", err)
	}
}

func TestCommitMustHaveTheGenerationOfTheStarters(t *testing.T) {
	old := fstest.MapFS{
		"internal/cli/scaffold/generation.go": {Data: []byte("package scaffold\n\nconst generation = 0\n")},
	}
	if isOld, isCurrent := suitsStarters(old), suitsStarters(os.DirFS("../../..")); isOld || !isCurrent {
		t.Errorf("an old commit suits the starters: %v; this one does: %v", isOld, isCurrent)
	}
}

var compile = flag.Bool("compile", false, "also compile, run and vet the project that gets Eddy from a repository, which takes minutes")

const testRepository = "git.example.org/team/eddy.git"

// publish commits this checkout to a bare repository, which Git finds under the address testRepository. Git can reach
// nothing else. It returns the directory of the checkout.
func publish(t *testing.T, r reader) (checkout string) {
	checkout, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	config := fmt.Sprintf("[url %q]\ninsteadOf = https://%s\n[protocol]\nallow = never\n[protocol \"file\"]\nallow = always\n"+
		"[user]\nname = Test\nemail = test@example.org\n[core]\ncompression = 0\n", "file://"+home+"/eddy", strings.TrimSuffix(testRepository, ".git"))
	if err := os.WriteFile(filepath.Join(home, "config"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(home, "config"))
	t.Setenv("CHECKOUT", checkout)
	r.run(t, home, `git init -q --bare eddy.git && cd eddy.git && git --work-tree "$CHECKOUT" add -A && git --work-tree "$CHECKOUT" commit -qm Eddy`)
	return checkout
}

func TestProjectOfARepositoryBuildsOnAnotherMachine(t *testing.T) {
	testscale.WideOnly(t)
	r, parent := reader{path: os.Getenv("PATH")}, t.TempDir()
	checkout := publish(t, r)
	// The other modules come from this machine's cache, as far as it has them.
	settings := strings.Split(r.run(t, parent, "go env GOMODCACHE GOPROXY"), "\n")
	t.Setenv("GOPROXY", "file://"+settings[0]+"/cache/download,"+settings[1])
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOFLAGS", "-modcacherw -trimpath -buildvcs=false")
	t.Setenv("GOMODCACHE", t.TempDir())
	create := func(name, address string) error {
		source, err := FindSource(address)
		if err == nil {
			_, err = Write(Project{Dir: filepath.Join(parent, name), Lang: "go", Workload: "echo", Eddy: source})
		}
		return err
	}

	err := create("missing", testRepository+"@nothing")
	if _, statErr := os.Stat(filepath.Join(parent, "missing")); !strings.Contains(fmt.Sprint(err), "cannot fetch") || statErr == nil {
		t.Errorf("an unknown revision gives the error %v, and leaves a directory: %v", err, statErr == nil)
	}
	if err := cmp.Or(create("pinned", "https://"+testRepository), create("local", checkout)); err != nil {
		t.Fatal(err)
	}

	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GONOPROXY", testRepository)
	pinned := filepath.Join(parent, "pinned")
	r.run(t, pinned, `! grep -rF "$CHECKOUT" . && grep -q `+testRepository+` go.sum`)
	r.run(t, pinned, "go list -deps -test . tool") // This fetches the packages, and verifies them against go.sum.
	if *compile {
		const simulate = "go build -o node . && ./node sim echo --time-limit 1 --no-store"
		if text := r.run(t, pinned, simulate); strings.Contains(text, "rules for actors") {
			t.Errorf("the source is not checked, or has findings:\n%s", text)
		}
		const habit = `package main; import ("time"; "eddy/actor/node/task"); func habit(*task.Task) { time.Now() }`
		if text := r.run(t, pinned, "echo '"+habit+"' >habit.go && "+simulate+" && rm habit.go"); !strings.Contains(text, "because habit.go:1") {
			t.Errorf("the verdict is not in doubt:\n%s", text)
		}
		r.run(t, pinned, "go build -o eddyvet eddy/cmd/eddyvet && go vet -vettool=./eddyvet ./...")
	}
	r.run(t, pinned, "go mod vendor && GOPROXY=off GONOPROXY=none go list -deps -test . tool && rm -r vendor")

	// The commands in the help change the other project to the repository, and back.
	help, err := os.ReadFile("../../../cli/help/new.txt")
	if err != nil {
		t.Fatal(err)
	}
	_, commands, _ := strings.Cut(string(help), "To change a project")
	local, fill := filepath.Join(parent, "local"), strings.NewReplacer("REPO", testRepository, "COMMIT", "HEAD", "DIR", "$CHECKOUT")
	for line := range strings.Lines(strings.ReplaceAll(commands, "\\\n", "")) {
		if strings.HasPrefix(line, "  go work init") {
			r.run(t, local, "cmp go.sum ../pinned/go.sum")
		}
		if !*compile {
			line = strings.Replace(line, "go build -o eddyvet", "go list -deps", 1)
		}
		if strings.HasPrefix(line, "  ") {
			r.run(t, local, fill.Replace(line))
		}
	}
	if dir := strings.TrimSpace(r.run(t, local, "go list -f {{.Dir}} eddy/actor")); dir != filepath.Join(checkout, "actor") {
		t.Errorf("the workspace uses %s", dir)
	}
}
