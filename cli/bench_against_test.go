package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
)

func TestStoredBenchmarkWithOldFlagsIsReplayedAndCompared(t *testing.T) {
	t.Parallel()
	const (
		short   = `"--seed=1","--seeds=1","--jitter=50us","--node-count=2","--rate=10","--time-limit=1",`
		columns = ",messages_per_op,runs,invalid,note\n"
		chunks  = `,"--","--strategy=chunks"`
	)
	for _, c := range []struct {
		name, command, axis string
		values              []string
		want                string
	}{
		{"node flag", `"txn-list-append",` + short + `"--baseline=shelf=99","--vary","shelf=16,99"` + chunks,
			"shelf", []string{"16", "99"}, "cache-chunks"},
		{"workload in a flag", short + `"--workload=txn-list-append","--vary","shelf=16,99"` + chunks,
			"shelf", []string{"16", "99"}, "cache-chunks"},
		{"test flag", `"echo",` + short + `"--vary-test","deeds=0.5s heal"`,
			"deeds", []string{"0.5s heal"}, "actions"},
		{"rows", `"txn-list-append",` + short + `"--config","--shelf 16","--config","--shelf=99"` + chunks,
			"configuration", []string{"--shelf 16", "--shelf=99"}, "--cache-chunks=99"},
		{"removed flag", short + `"--challenge=5a","--vary","idle=1s,2s"`,
			"idle", []string{"1s", "2s"}, "msgs|messages"},
		{"removed flag in rows", `"kafka",` + short + `"--config","--idle 1s","--config","--idle 2s"`,
			"configuration", []string{"--idle 1s", "--idle 2s"}, `\(default\)`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			text := "# eddy bench [" + c.command + "]\n" + c.axis + columns + strings.Join(c.values, ",2,1,0,\n")
			file := filepath.Join(t.TempDir(), "old.csv")
			if err := os.WriteFile(file, []byte(text+",2,1,0,\n"), 0o644); err != nil {
				t.Fatal(err)
			}

			out := eddytest.Output(t, "bench --quiet --replay", file, "--against", file)
			out += eddytest.Output(t, "bench", file, file)
			eddytest.ExpectMatches(t, out, c.want)
			eddytest.ExpectNone(t, out, "Nothing was compared|Only in the|shelf|deeds|idle")
		})
	}
}

func TestComparisonOfNothingExitsWithOne(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const (
		eddy  = "'my tools/eddy' "
		bench = eddy + "bench echo --quiet --time-limit 1 --seeds 1 "
		sim   = eddy + "sim echo --quiet --no-store --time-limit 2 --seed 1 --seeds 2 --keep-going "
		empty = `echo '{"workload":"echo","runs":[{"seed":1,"verdict":"vacuous"}]}' >empty.json && `
	)
	for _, c := range []struct {
		command string
		status  int
	}{
		{bench + "--vary rate=10,20 --csv a.csv", 0},
		{bench + "--vary rate=20,30 --against a.csv", 0},
		{bench + "--vary rate=30,40 --against a.csv --csv b.csv", 1},
		{eddy + "bench a.csv b.csv", 1},
		{eddy + "bench a.csv b.csv --json -", 1},
		{sim + "--json a.json", 0},
		{sim + "--against a.json", 0},
		{empty + sim + "--against empty.json", 1},
	} {
		out, status := run(c.command)
		if status != c.status || strings.Contains(out, "Nothing was compared") != (c.status == 1) {
			t.Errorf("%s: got the status %d, want %d:\n%s", c.command, status, c.status, out)
		}
	}
}
