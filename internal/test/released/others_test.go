//go:build check

package released

import (
	"cmp"
	"debug/buildinfo"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"eddy/internal/base/modpath"
	"eddy/internal/cli/scaffold"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/test/testscale"
)

// These are the ways in which a trial runs its program.
const (
	native    = "native" // in the simulator; off Linux, this is WebAssembly too
	wasm      = "wasm"
	processes = "processes"
)

// trial is a test of a program that is not one of Eddy's services.
type trial struct {
	engine   string
	program  string // see [workshop.command], followed by the program's arguments
	workload string
	fault    string // the value of --nemesis; may be empty
	flags    string // further flags
}

func (r trial) String() string {
	return fmt.Sprintf("%s/%s/%s,%s", r.engine, strings.Join(strings.Fields(r.program), ","), r.workload, cmp.Or(r.fault, "none"))
}

// args returns the arguments of eddy that run the trial. node is the command line of its program.
func (r trial) args(node []string, seed uint64) []string {
	line := map[string]string{native: "sim %s", wasm: "sim %s --wasm", processes: "test %s --engine builtin"}[r.engine]
	line = fmt.Sprintf(line+" --seed %d --node-count 3 --rate 20 --time-limit 3 --latency 10", r.workload, testscale.Offset()+seed)
	if r.fault != "" {
		line += " --nemesis-interval 1 --nemesis " + r.fault
	}
	if r.engine == processes {
		line += " --recovery 2s"
	}
	switch r.workload {
	case "lin-kv":
		line += " --concurrency 4n --rate 100"
	case "txn-rw-register":
		line += " --consistency-models read-uncommitted"
	}
	return slices.Concat(strings.Fields(line+" "+r.flags), []string{"--bin", node[0], "--"}, node[1:], strings.Fields(r.program)[1:])
}

// These trials have found a regression. The last kill of lateCrash lasts until the operations end.
var (
	slowStart = trial{processes, "habits slow-start", "broadcast", "kill", "--kill-targets one --kills-forget --time-limit 5"}
	slowInit  = trial{native, "habits slow-init", "broadcast", "kill", "--kill-targets one --kills-forget --time-limit 10"}
	lateCrash = trial{native, "habits lock-file", "unique-ids", "kill", "--kill-targets one --kill-duration 10s"}
	hub       = trial{native, "habits hub", "broadcast", "", "--node-count 5 --latency 50"}
)

// simulatedFaults returns no fault and every kind of fault but membership, which needs a service on Raft.
func simulatedFaults() []string {
	all := slices.Concat([]string{""}, nemesis.Known(), nemesis.Maintenance())
	return slices.DeleteFunc(all, func(fault string) bool { return fault == nemesis.FaultMembership })
}

// trials returns the trials of the quick comparison. The example in Go meets every kind of fault that each engine of the
// simulator has. The other programs take turns with the faults, and each further round moves them on by one.
func trials(rounds uint64) []trial {
	realCrash := lateCrash
	realCrash.engine = processes
	all, faults := []trial{slowStart, realCrash}, simulatedFaults()
	for _, engine := range []string{native, wasm} {
		for _, fault := range faults {
			all = append(all, trial{engine, "example-go", "broadcast", fault, ""})
		}
		for _, r := range []trial{slowInit, lateCrash, hub} {
			r.engine = engine
			all = append(all, r)
		}
	}
	var simulated []trial
	for _, mistake := range []string{"forget", "nobody", "invented"} {
		simulated = append(simulated, trial{program: "example-go -wrong " + mistake, workload: "broadcast"})
	}
	for _, mistake := range []string{"exit", "silent", "error", "field", "print"} {
		simulated = append(simulated, trial{program: "habits " + mistake, workload: "broadcast"})
	}
	for _, name := range scaffold.Workloads() {
		simulated = append(simulated, trial{program: "starter-go-library", workload: name})
	}
	real := []trial{
		{program: "example-python", workload: "broadcast"}, {program: "example-python --wrong once", workload: "broadcast"},
		{program: "example-javascript", workload: "broadcast"}, {program: "example-javascript --wrong string-ids", workload: "broadcast"},
		{program: "example-javascript --wrong endless", workload: "broadcast"},
		{program: "example-rust", workload: "broadcast"}, {program: "habits field", workload: "broadcast"},
		{program: "starter-python", workload: "kafka"}, {program: "starter-javascript", workload: "g-counter"},
		{program: "starter-rust", workload: "txn-list-append"},
	}
	realFaults := []string{"partition", "", "pause", "loss", "kill", "duplicate", "reorder", "latency"}
	for round := range int(rounds) {
		turn := int(testscale.Offset()) + round
		for i, r := range simulated {
			r.engine, r.fault = native, faults[(turn+i)%len(faults)]
			all = append(all, r)
			if r.program != "starter-go-library" || r.workload == "kafka" { // Each module takes seconds to compile.
				r.engine, r.fault = wasm, faults[(turn+i+len(faults)/2)%len(faults)]
				all = append(all, r)
			}
		}
		for i, r := range real {
			r.engine, r.fault = processes, realFaults[(turn+i)%len(realFaults)]
			all = append(all, r)
		}
	}
	return slices.DeleteFunc(all, func(r trial) bool {
		return r.fault == nemesis.FaultDisk && (r.engine == wasm || runtime.GOOS != "linux")
	})
}

// workshop prepares the programs of trials, each only once.
type workshop struct {
	dir  string
	eddy string // generates the starters

	lock     sync.Mutex
	prepared map[string][]string
}

func newWorkshop(t *testing.T, eddy string) *workshop {
	return &workshop{dir: t.TempDir(), eddy: eddy, prepared: map[string][]string{}}
}

// command returns the command line of a trial's program. Its name is habits, example-LANGUAGE or starter-LANGUAGE.
func (w *workshop) command(t *testing.T, r trial) []string {
	w.lock.Lock()
	defer w.lock.Unlock()
	name := strings.Fields(r.program)[0]
	key := name + "-" + r.workload
	if w.prepared[key] != nil {
		return w.prepared[key]
	}
	kind, language, _ := strings.Cut(name, "-")
	dir, script := absolute(t, "testdata/habits"), "broadcast"
	switch kind {
	case "example":
		dir = absolute(t, "../../../examples/nodes/"+language)
	case "starter":
		dir, script = filepath.Join(w.dir, key, "node"), "node"
		run(t, w.dir, w.eddy, "new", dir, "--lang", language, "--workload", r.workload)
	}
	command := []string{dir}
	switch language {
	case "python":
		command = []string{"python3", filepath.Join(dir, script+".py")}
	case "javascript":
		command = []string{"node", filepath.Join(dir, script+".js")}
	case "rust":
		cache, err := os.UserCacheDir()
		if err != nil {
			t.Fatal(err)
		}
		target := filepath.Join(cache, "eddy", "released", "cargo") // It lasts, so that dependencies are compiled once.
		run(t, dir, "cargo", "build", "--locked", "--target-dir", target)
		command = []string{filepath.Join(w.dir, key+".bin")}
		run(t, dir, "cp", filepath.Join(target, "debug", script), command[0])
	}
	w.prepared[key] = command
	return command
}

// side is one of the two versions in a comparison: an eddy program, and the command line of the node that it tests.
type side struct {
	eddy string
	node []string
}

// compareTrial returns the facts that a trial has lost, except for those that are intended since the release.
func compareTrial(t *testing.T, release string, r trial, older, newer side) []string {
	t.Log("eddy ", strings.Join(r.args(newer.node, 1), " "))
	return lostFacts(func(seed uint64) (before, after behaviour) {
		before, after = observe(t, older.eddy, r.args(older.node, seed)), observe(t, newer.eddy, r.args(newer.node, seed))
		if seed == 1 {
			t.Logf("before: %s\nnow: %s", headline(before.report), headline(after.report))
		}
		if !before.has("results:  exists") { // Two errors would be equal, although nothing has been compared.
			t.Fatalf("the older program has no results for seed %d:\n%s", seed, before.report)
		}
		return before, after
	}, func(fact string) bool {
		reason := intention(intended, release, r.String(), fact)
		if reason != "" {
			t.Logf("intended: %s: %s", fact, reason)
		}
		return reason != ""
	})
}

// headline returns the line of a report that has the verdict, or the whole report if there is none.
func headline(report string) string {
	for line := range strings.Lines(report) {
		if verdict, _, _ := strings.Cut(line, ":"); slices.Contains([]string{"VALID", "INVALID", "UNKNOWN"}, verdict) {
			return strings.TrimSpace(line)
		}
	}
	return report
}

// versions returns the name of the older version, and the two eddy programs that the flags select.
func versions(t *testing.T) (release, older, newer string) {
	all := releases(t)
	release = cmp.Or(*oldFlag, all[len(all)-1].commit)
	return release, program(t, release), program(t, *newFlag)
}

func TestOtherProgramsGetTheSameResults(t *testing.T) {
	testscale.DeepOnly(t)
	release, older, newer := versions(t)
	programs := newWorkshop(t, older)
	for _, r := range trials(cmp.Or(*runs, 1)) {
		t.Run(r.String(), func(t *testing.T) {
			t.Parallel()
			node := programs.command(t, r)
			for _, fact := range compareTrial(t, release, r, side{older, node}, side{newer, node}) {
				t.Errorf("no longer true: %s", fact)
			}
		})
	}
}

// A program on Eddy's actors changes with Eddy, so this test builds the older version's starter with each version.
func TestRebuiltActorProgramsGetTheSameResults(t *testing.T) {
	testscale.DeepOnly(t)
	release, older, newer := versions(t)
	dir := t.TempDir()
	before, after := filepath.Join(dir, "before", "node"), filepath.Join(dir, "after", "node")
	run(t, dir, older, "new", before)
	run(t, dir, newer, "new", after)

	// The older version may be from before tools/rename.
	built, err := buildinfo.ReadFile(older)
	if err != nil {
		t.Fatal(err)
	}
	const copyRenamed = `rm ./*.go && for file in "$0"/*.go; do sed "s#\"$1/#\"$2/#" "$file" >"${file##*/}"; done`
	run(t, after, "sh", "-c", copyRenamed, before, built.Main.Path, modpath.Module)

	for i, fault := range simulatedFaults() {
		r := trial{native, "starter-go", "broadcast", fault, ""}
		if i%2 == 0 {
			r.flags = "--trace full"
		}
		chosen := []trial{r}
		if fault == nemesis.FaultPartition {
			chosen = append(chosen, trial{wasm, r.program, r.workload, fault, ""}, trial{processes, r.program, r.workload, fault, "--trace full"})
		}
		for _, r := range chosen {
			t.Run(r.String(), func(t *testing.T) {
				for _, fact := range compareTrial(t, release, r, side{older, []string{before}}, side{newer, []string{after}}) {
					t.Errorf("no longer true: %s", fact)
				}
			})
		}
	}
}

// In 73d000d6, a restarted node got its peers' messages before it had handled init, and eddy trace missed a crash after
// the history and the values that a hub passes on.
func TestComparisonFindsKnownRegressionsOfOtherPrograms(t *testing.T) {
	testscale.DeepOnly(t)
	good, bad := program(t, "5f6bc854"), program(t, "73d000d6")
	programs := newWorkshop(t, good)
	for r, want := range map[trial]string{
		slowStart: "run: exit status 0", slowInit: "run: exit status 0",
		lateCrash: "trace: .crashes exists", hub: "trace: .slowest is a list",
	} {
		t.Run(r.String(), func(t *testing.T) {
			t.Parallel()
			node := programs.command(t, r)
			if lost := compareTrial(t, "5f6bc854", r, side{good, node}, side{bad, node}); !slices.Contains(lost, want) {
				t.Errorf("lost only %q, want %q", lost, want)
			}
			if lost := compareTrial(t, "5f6bc854", r, side{good, node}, side{good, node}); lost != nil {
				t.Errorf("a release differs from itself: %q", lost)
			}
		})
	}
}

func TestComparisonAcceptsOnlyTheIntendedChange(t *testing.T) {
	list := []change{{"a", "^wasm/", `\.key exists$`, "reason"}}
	got := []string{
		intention(list, "a", "wasm/node", "trace: .key exists"), intention(list, "b", "wasm/node", "trace: .key exists"),
		intention(list, "a", "native/node", "trace: .key exists"), intention(list, "a", "wasm/node", "trace: .other exists"),
	}
	if !slices.Equal(got, []string{"reason", "", "", ""}) {
		t.Errorf("the reasons are %q", got)
	}
}
