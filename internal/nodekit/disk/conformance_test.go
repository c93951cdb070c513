//go:build check

package disk_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/engine/guest"
	"eddy/internal/engine/native"
	"eddy/internal/engine/wasi"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/disk"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
	"eddy/testbench/engine/sim"
)

// scenario starts with a durable file a of two old sectors, runs commands of testdata/script, and cuts the power.
// outcomes lists every state that may follow, and each must occur. A state shows a letter for each sector of each
// file: o for old, n for new and 0 for zeros. A file that ends within a sector has a + in its place.
type scenario struct {
	commands, outcomes string
	needs              int
}

// What a scenario needs, and what an implementation offers.
const (
	flat        = iota // files in one directory
	directories        // also directories and O_SYNC
	linux              // also links, mappings and the system calls of Linux
)

var setup = []string{"create a", "old a 0 1024", "sync a", "sync ."}

// groups are the scenarios that can share a disk.
var groups = []struct {
	name      string
	model     crashmodel.Model
	fault     string
	seeds     uint64
	scenarios []scenario
}{
	{"strict", crashmodel.Strict, "", 150, []scenario{
		{"write a 0 1024", "a=oo, a=on, a=no, a=nn", flat},
		{"write a 0 1024; sync a", "a=nn", flat},
		{"write a 0 512; sync .", "a=oo, a=no", flat},
		{"write a 1024 512", "a=oo, a=oo+, a=oo0, a=oon", flat},
		{"truncate a 0; write a 0 512", "a=oo, a=, a=+, a=0, a=n", flat},
		{"truncate a 512; sync a", "a=o", flat},
		{"remove a", ", a=oo", flat},
		{"remove a; sync .", "", flat},
		{"create b; write b 0 512; sync b", "a=oo, a=oo b=n", flat},
		{"create b; create c", "a=oo, a=oo b=, a=oo c=, a=oo b= c=", flat},
		{"create b; write b 0 512; sync b; rename b a", "a=oo, a=oo b=n, a=n", flat},
		{"create b; write b 0 512; rename b a; sync .", "a=, a=+, a=0, a=n", flat},
		{"create b; write b 0 512; sync b; rename b a; sync .", "a=n", flat},
		{"osync a 0 512; write a 512 512", "a=no, a=nn", directories},
		{"mkdir d; create d/b; sync d", "a=oo, a=oo d/b=", directories},
		{"mkdir d; rename a d/a; sync d", "d/a=oo", directories},
		{"mkdir d; rename a d/a; sync .; rename d e", "d/a=oo, e/a=oo", directories},
		{"copy a 0 512", "a=oo, a=no", directories},
		{"link a b; sync .; write b 0 512", "a=oo b=oo, a=no b=no", linux},
		{"truncate a 2048", "a=oo, a=oo00", directories},
		{"store a 0 512", "a=oo, a=no", linux},
		{"store a 0 512; sync a", "a=no", linux},
		{"truncate a 1536; store a 1024 512; write a 0 512; msync a", "a=non", linux},
		{"dsync a 1024 512", "a=oon", linux},
	}},
	{"syncfs", crashmodel.Strict, "", 8, []scenario{{"create b; write b 0 512; syncfs a", "a=oo b=n", linux}}},
	{"ext4", crashmodel.Ext4, "", 60, []scenario{
		{"create b; write b 0 512; sync b", "a=oo b=n", flat},
		{"write a 0 1024", "a=oo, a=on, a=no, a=nn", flat},
		{"write a 1024 512", "a=oo, a=oon", flat},
		{"write a 1024 512; write a 1536 512", "a=oo, a=oon, a=oonn", flat},
		{"write a 1024 7168", "a=oo, a=oonnnnnn, a=oonnnnnnnnnnnnnn", flat},
		{"create b; create c", "a=oo, a=oo b=, a=oo b= c=", flat},
	}},
	// The scenarios of a group share a journal, so each of these needs a disk of its own.
	{"ext4 clean file", crashmodel.Ext4, "", 20, []scenario{{"create b; sync a", "a=oo, a=oo b=", flat}}},
	{"ext4 overwrite", crashmodel.Ext4, "", 20, []scenario{{"create b; write a 0 512; sync a", "a=no, a=no b=", flat}}},
	{"ext4 later name", crashmodel.Ext4, "", 20, []scenario{
		{"create b; create c; create d; sync c", "a=oo b= c=, a=oo b= c= d=", flat},
	}},
	{"ext4 append", crashmodel.Ext4, "", 8, []scenario{{"create b; write a 1024 512; sync a", "a=oon b=", flat}}},
	{"ext4 new block", crashmodel.Ext4, "", 8, []scenario{
		{"truncate a 4608; sync a; create b; write a 4096 512; sync a", "a=oo000000n b=", directories},
	}},
	{"ext4 rename", crashmodel.Ext4, "", 8, []scenario{{"create b; write b 0 512; rename b a; sync .", "a=n", flat}}},
	{"failed sync", crashmodel.Strict, nemesis.DiskSync, 8, []scenario{{"write a 0 512; sync a; sync a", "a=oo", flat}}},
	{"failed O_SYNC", crashmodel.Strict, nemesis.DiskSync, 8, []scenario{{"osync a 0 512", "a=oo", directories}}},
	{"full", crashmodel.Strict, nemesis.DiskFull, 2, []scenario{{"write a 1024 1024; sync a", "a=oon", flat}}},
}

// implementation runs scripts, each in a directory of its own, and returns their files after a power cut.
type implementation func(seed uint64, model crashmodel.Model, fault string, scripts [][]string) []map[string][]byte

func TestEveryDiskFollowsTheCrashModel(t *testing.T) {
	inputs.Module()
	t.Run("actors", func(t *testing.T) { conform(t, flat, onSimulated) })
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = t.TempDir()
	}
	cache = filepath.Join(cache, "eddy")
	t.Run("native", func(t *testing.T) {
		program, err := native.Build{}.Load("testdata/script", cache)
		if errors.Is(err, native.ErrUnsupported) {
			t.Skip(err)
		} else if err != nil {
			t.Fatal(err)
		}
		conform(t, linux, onProgram(t, program))
	})
	t.Run("wasm", func(t *testing.T) {
		testscale.CheckOnly(t)
		host, err := wasi.NewHost(cache)
		if err != nil {
			t.Fatal(err)
		}
		program, err := host.Load("testdata/script")
		if err != nil {
			t.Fatal(err)
		}
		conform(t, directories, onProgram(t, program))
	})
}

func conform(t *testing.T, offers int, run implementation) {
	for _, g := range groups {
		scenarios := slices.DeleteFunc(slices.Clone(g.scenarios), func(s scenario) bool { return s.needs > offers })
		var scripts [][]string
		var seen []map[string]bool
		for _, s := range scenarios {
			scripts, seen = append(scripts, strings.Split(s.commands, "; ")), append(seen, map[string]bool{})
		}
		for seed := uint64(0); seed < g.seeds && len(scripts) > 0; seed++ {
			for i, files := range run(seed, g.model, g.fault, scripts) {
				seen[i][state(files)] = true
			}
		}
		for i, s := range scenarios {
			got, want := slices.Sorted(maps.Keys(seen[i])), slices.Sorted(strings.SplitSeq(s.outcomes, ", "))
			if !slices.Equal(got, want) {
				t.Errorf("%s: %s: got %q, want %q", g.name, s.commands, got, want)
			}
		}
	}
}

func state(files map[string][]byte) string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		text := name + "="
		for sector := range slices.Chunk(files[name], crashmodel.SectorBytes) {
			switch {
			case strings.Trim(string(sector), string(sector[:1])) != "":
				text += "?" // torn within a sector
			case len(sector) < crashmodel.SectorBytes:
				text += "+"
			default:
				text += strings.ReplaceAll(string(sector[:1]), "\x00", "0")
			}
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func onSimulated(seed uint64, model crashmodel.Model, fault string, scripts [][]string) (all []map[string][]byte) {
	rng := rand.New(rand.NewPCG(seed, 1))
	for _, script := range scripts {
		s := &disk.Simulated{}
		s.Files().Model = model
		opened := s.Open()
		for _, command := range setup {
			opened.Do(command)
		}
		s.Faults = disk.Faults{Full: fault == nemesis.DiskFull, SyncFails: fault == nemesis.DiskSync}
		for _, command := range script {
			opened.Do(command)
		}
		s.Files().PowerCut(rng)
		files := make(map[string][]byte)
		for path, f := range s.Files().All() {
			if name := strings.TrimPrefix(path, disk.Suffix); name != "" {
				files[name] = make([]byte, f.Size())
				_, _ = f.ReadAt(files[name], 0)
			}
		}
		all = append(all, files)
	}
	return all
}

func onProgram(t *testing.T, program guest.Executable) implementation {
	return func(seed uint64, model crashmodel.Model, fault string, scripts [][]string) (all []map[string][]byte) {
		simulator := actor.NewSimulator(seed)
		config := guest.NewCluster([]string{"n1"}, []guest.Executable{program}, guest.Config{}).Config()
		var dump map[string][]byte
		start := func() sim.Process {
			return config.Start(simulator, "n1", func(line []byte) { _ = json.Unmarshal(line, &dump) })
		}
		node := start()
		feed := func(dir int, commands []string) {
			for _, command := range commands {
				node.Feed(fmt.Appendf(nil, "%d %s", dir, command))
			}
			simulator.Run(time.Second)
		}
		drive := config.Disk("n1")
		drive.(interface{ Files() *crashmodel.Disk }).Files().Model = model
		for dir := range scripts {
			feed(dir, slices.Concat([]string{"mkdir .", "sync .."}, setup))
		}
		drive.(nemesis.DiskFaulty).BreakDisk(fault, 1)
		for dir, script := range scripts {
			feed(dir, script)
		}
		node.Kill()
		drive.Killed(simulator.Rand())
		node = start()
		defer node.(sim.Attached).Close()
		node.Feed([]byte("dump"))
		if simulator.Run(time.Second); dump == nil {
			t.Fatalf("seed %d: the program printed no files: %v", seed, node.Err())
		}
		for dir := range scripts {
			files := make(map[string][]byte)
			for path, data := range dump {
				if name, inside := strings.CutPrefix(path, fmt.Sprint(dir, "/")); inside {
					files[name] = data
				}
			}
			all = append(all, files)
		}
		return all
	}
}
