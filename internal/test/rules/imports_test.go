package rules

import (
	"go/parser"
	gotoken "go/token"
	"io/fs"
	"maps"
	"os/exec"
	pathpkg "path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"eddy/internal/actorkit/modpath"
	"eddy/internal/test/inputs"
)

const root = "../../.."

// TestNoLocksOutsideTests enforces the rule that all state has a single owner: only tests may import sync or
// sync/atomic.
func TestNoLocksOutsideTests(t *testing.T) {
	eachImport(t, func(path, name string) {
		if strings.HasPrefix(name+"/", "sync/") || strings.HasPrefix(name+"/", "golang.org/x/sync/") {
			t.Errorf("%s imports %s: state has one owner, reached through its mailbox", path, name)
		}
	})
}

// layers lists the packages from the bottom up. A package that is not listed is in the layer of its parent directory.
var layers = []string{
	"actor",
	"actor/node",
	services,
	"workload/checker workload/history workload/internal workload/reach workload/report internal/storedrun/exits",
	"workload",
	"trace internal/storedrun/runfiles",
	"testbench actor/node/nodetest internal/storedrun",
	"remote simtest",
	"cli",
	"cmd",
}

const services = "counter echo gossip kafka kv lock txn uniqueids"

// layer returns the layer of a package, or -1 if it is in none, like those in the top-level internal.
func layer(path string) int {
	for ; path != "."; path = pathpkg.Dir(path) {
		if i := slices.IndexFunc(layers, func(l string) bool { return slices.Contains(strings.Fields(l), path) }); i >= 0 {
			return i
		}
	}
	return -1
}

// TestPackagesImportOnlyLowerLayers enforces the layering that CONTRIBUTING.md describes.
func TestPackagesImportOnlyLowerLayers(t *testing.T) {
	ofServices, cli := slices.Index(layers, services), slices.Index(layers, "cli")
	eachImport(t, func(path, name string) {
		from := layer(pathpkg.Dir(path))
		if strings.Contains(name, "/nats-io/") && !strings.HasPrefix(path, "remote/") && !strings.HasPrefix(path, "examples/nats/") { // a module of its own
			t.Errorf("%s imports %s, which only remote may", path, name)
		}
		imported, own := strings.CutPrefix(name, modpath.Module+"/")
		if !own || from < 0 {
			return
		}
		to := layer(imported)
		if to > from {
			t.Errorf("%s imports %s, which is above it", path, name)
		}
		if to == ofServices && from > ofServices && from < cli {
			t.Errorf("%s imports the service %s: the test bench knows none", path, name)
		}
	})
}

func TestFeaturesOfTheRuntimeImportOnlyTheKernel(t *testing.T) {
	features := []string{"actor/internal/sim", "actor/internal/replay", "actor/internal/monitor"}
	eachImport(t, func(path, name string) {
		if slices.Contains(features, strings.TrimPrefix(name, modpath.Module+"/")) && pathpkg.Dir(path) != "actor" {
			t.Errorf("%s imports %s, which only package actor may", path, name)
		}
	})
}

// The check of the source belongs to the whole process, and may wait for a compiler.
func TestOnlyTheCommandAndSimtestCheckTheSource(t *testing.T) {
	eachImport(t, func(path, name string) {
		top, _, _ := strings.Cut(path, "/")
		if name == "eddy/internal/vet" && top != "cli" && top != "simtest" {
			t.Errorf("%s imports %s, which only cli and simtest may", path, name)
		}
	})
}

// TestTopLevelInternalIsShared checks that no package of the top-level internal directory could move to a lower one.
func TestTopLevelInternalIsShared(t *testing.T) {
	users := make(map[string]map[string]bool) // by package, the top-level directories that import it
	eachImportWithTests(t, func(path, name string) {
		imported, _ := strings.CutPrefix(name, modpath.Module+"/")
		if !strings.HasPrefix(name, "eddy/internal/") || pathpkg.Dir(path) == imported {
			return
		}
		if users[imported] == nil {
			users[imported] = make(map[string]bool)
		}
		top, _, _ := strings.Cut(path, "/")
		users[imported][top] = true
	})
	if len(users) == 0 {
		t.Fatal("no import of an internal package found: the search is broken")
	}
	for imported, tops := range users {
		if len(tops) == 1 && !tops["internal"] {
			top := slices.Collect(maps.Keys(tops))[0]
			t.Errorf("only %s imports %s: move it to an internal directory in %s", top, imported, top)
		}
	}
}

// TestTopLevelInternalImportsNothingAboveNode exempts test helpers, which are the packages that only tests and
// other helpers import, and the packages that have a layer.
func TestTopLevelInternalImportsNothingAboveNode(t *testing.T) {
	inProduct := make(map[string]bool)
	eachImport(t, func(path, name string) {
		inProduct[name] = inProduct[name] || !strings.HasPrefix(path, "internal/test/")
	})
	eachImport(t, func(path, name string) {
		imported, own := strings.CutPrefix(name, modpath.Module+"/")
		if own && strings.HasPrefix(path, "internal/") && layer(pathpkg.Dir(path)) < 0 && inProduct[modpath.Module+"/"+pathpkg.Dir(path)] && layer(imported) > layer("actor/node") {
			t.Errorf("%s imports %s, which is above actor/node", path, name)
		}
	})
}

func TestOnlyProgramsWithRaftCompileProtobuf(t *testing.T) {
	inputs.Module()
	count := func(pkg string) int {
		out, err := exec.Command("go", "list", "-deps", pkg).CombinedOutput()
		if err != nil {
			t.Fatalf("go list %s: %v\n%s", pkg, err, out)
		}
		all := "\n" + string(out)
		return strings.Count(all, "\ngoogle.golang.org/protobuf/") + strings.Count(all, "\ngo.etcd.io/raft/")
	}
	if count("eddy/kv") == 0 {
		t.Fatal("kv seems not to import Raft: this test searches for the wrong names")
	}
	for _, pkg := range []string{"eddy/examples/counter", "eddy/simtest", "eddy/cli", "eddy/gossip", "eddy/kafka"} {
		if n := count(pkg); n > 0 {
			t.Errorf("%s imports %d packages of protobuf and Raft, want none", pkg, n)
		}
	}
}

// eachImport calls do for each import in the project's non-test files.
func eachImport(t *testing.T, do func(path, name string)) {
	t.Helper()
	eachImportWithTests(t, func(path, name string) {
		if !strings.HasSuffix(path, "_test.go") {
			do(path, name)
		}
	})
}

// eachImportWithTests calls do for each import in the project's Go files.
func eachImportWithTests(t *testing.T, do func(path, name string)) {
	t.Helper()
	files := 0
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == "store" || d.Name() == ".git" || d.Name() == "testdata") {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, ".go") {
			return nil
		}
		files++
		file, err := parser.ParseFile(gotoken.NewFileSet(), path, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, spec := range file.Imports {
			name, _ := strconv.Unquote(spec.Path.Value)
			do(filepath.ToSlash(path)[len(root+"/"):], name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if files < 10 {
		t.Fatalf("only %d files looked at: the walk is broken", files)
	}
}
