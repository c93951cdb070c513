package rules

import (
	"go/parser"
	gotoken "go/token"
	"io/fs"
	"os/exec"
	pathpkg "path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/modpath"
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

// layers lists the directories from the bottom up. One that is not listed is in the layer of its parent. The
// directories of one layer may import each other.
var layers = []string{
	"internal/base",
	"internal/logformat",
	"internal/actorkit",
	"actor",
	"actor/node internal/nodekit",
	"internal/servicekit",
	services,
	"workload internal/workloadkit",
	"trace",
	"internal/cluster internal/chart",
	"internal/stored",
	"internal/findings",
	"testbench",
	"internal/recheck",
	"internal/engine testbench/engine internal/vet",
	"internal/explain internal/traceview",
	"internal/bench",
	"internal/sweeps",
	"internal/show",
	"remote internal/remote",
	"simtest",
	command,
	"cmd",
	"docs examples tools internal/perf internal/test",
}

const (
	services = "counter echo gossip kafka internal/services"
	command  = "cli internal/cli"
)

// layer returns the layer of a package, or -1 if it is in none.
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
	eachImport(t, func(path, name string) {
		from := layer(pathpkg.Dir(path))
		if from < 0 {
			t.Errorf("%s is in no layer", path)
		}

		imported, own := strings.CutPrefix(name, modpath.Module+"/")
		if own && layer(imported) > from {
			t.Errorf("%s imports %s, which is above it", path, name)
		}
	})
}

func TestTheTestBenchImportsNoService(t *testing.T) {
	ofServices := slices.Index(layers, services)
	eachImport(t, func(path, name string) {
		from := layer(pathpkg.Dir(path))
		isOfTestBench := from > ofServices && from < slices.Index(layers, command)
		imported, own := strings.CutPrefix(name, modpath.Module+"/")
		if isOfTestBench && own && layer(imported) == ofServices {
			t.Errorf("%s imports the service %s", path, name)
		}
	})
}

func TestOnlyThePackagesForNATSImportIt(t *testing.T) {
	allowed := []string{"remote/", "internal/remote/", "cmd/eddy-nats/", "examples/nats/"}
	eachImport(t, func(path, name string) {
		isAllowed := slices.ContainsFunc(allowed, func(dir string) bool { return strings.HasPrefix(path, dir) })
		if strings.Contains(name, "/nats-io/") && !isAllowed {
			t.Errorf("%s imports %s, which only %q may", path, name, allowed)
		}
	})
}

// public lists the packages that users can import. Each is a promise, so it must be one that the manual shows.
var public = strings.Fields(`
	actor actor/zaplog actor/node actor/node/journal actor/node/nodetest actor/node/task actor/node/wire
	counter echo gossip kafka kafka/raft
	cli cli/builtin cli/service remote/client simtest testbench testbench/engine/sim trace
	workload workload/builtin workload/checker workload/history workload/report workload/set
	workload/broadcast workload/counter workload/echo workload/gset workload/kafka workload/linkv workload/listappend
	workload/lock workload/rwregister workload/uniqueids`)

func TestOnlyTheListedPackagesCanBeImported(t *testing.T) {
	inputs.Module()
	const format = `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`
	out, err := exec.Command("go", "list", "-C", root, "-tags", "check", "-f", format, "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	var got []string
	for path := range strings.FieldsSeq(string(out)) {
		if !strings.Contains(path+"/", "/internal/") {
			got = append(got, strings.TrimPrefix(path, modpath.Module+"/"))
		}
	}
	slices.Sort(got)
	if want := slices.Sorted(slices.Values(public)); !slices.Equal(got, want) {
		t.Errorf("users can import\n%q, want\n%q", got, want)
	}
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
		if name == "eddy/internal/vet" && layer(pathpkg.Dir(path)) < layer("simtest") {
			t.Errorf("%s imports %s, which only cli and simtest may", path, name)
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
	if count("eddy/internal/services/kv") == 0 {
		t.Fatal("kv seems not to import Raft: this test searches for the wrong names")
	}
	for _, pkg := range []string{"eddy/examples/counter", "eddy/simtest", "eddy/cli", "eddy/gossip", "eddy/kafka"} {
		if n := count(pkg); n > 0 {
			t.Errorf("%s imports %d packages of protobuf and Raft, want none", pkg, n)
		}
	}
}

// Users wait for this build before their first verdict.
func TestSimulatedNodeCompilesNoOtherCommand(t *testing.T) {
	inputs.Module()
	heavy := []string{"eddy/testbench", "eddy/trace", "github.com/nats-io/nats.go", "github.com/spf13/cobra",
		"github.com/tetratelabs/wazero"}

	for tag, want := range map[string]bool{"": true, hosted.BuildTag: false, hosted.WASIBuildTag: false} {
		out, err := exec.Command("go", "list", "-deps", "-tags", tag, "eddy/examples/counter").CombinedOutput()
		if err != nil {
			t.Fatalf("go list: %v\n%s", err, out)
		}
		for _, pkg := range heavy {
			if got := slices.Contains(strings.Fields(string(out)), pkg); got != want {
				t.Errorf("with the tag %q, a program on cli.Main imports %s: %t, want %t", tag, pkg, got, want)
			}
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
