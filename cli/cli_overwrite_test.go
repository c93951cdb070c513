package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/cli/outfile"
	"eddy/internal/test/eddytest"
)

// notOutputs lists the flags that mention a file in their help, but replace none. They name an input, or a directory in
// which Eddy chooses the names.
var notOutputs = strings.Fields(`against allow-bin bin data eddy nats-ca nats-cert nats-creds nats-data nats-key
	nats-nkey read record replay store`)

// writingCommands has a short command line for each command with output flags. See [runIn].
var writingCommands = map[string]string{
	"bench":   "bench echo --seeds 1 --time-limit 1 --quiet",
	"cause":   "cause RUN",
	"check":   "check RUN",
	"glomers": "glomers --only 1 --quiet",
	"hunt":    "hunt broadcast --repetitions 1 --seeds 1 --quiet",
	"play":    "play",
	"runs":    "runs --store STORE",
	"sim":     "sim echo --time-limit 1 --quiet",
	"test":    "test echo --engine builtin --time-limit 1 --quiet",
	"trace":   "trace RUN",
}

// outputFlags returns the output flags of each command. It fails for a flag that may be an output, but is not declared
// as one.
func outputFlags(t *testing.T) map[string][]string {
	mentionsFile := regexp.MustCompile(`(?i)\b(file|directory|path|folder)\b|^(also )?(write|save|export)\b`)
	all := make(map[string][]string)
	var visit func(name string, cmd *cobra.Command)
	visit = func(name string, cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			isSuspect := f.Value.Type() == "string" && mentionsFile.MatchString(f.Usage) && f.Name != "actor"
			if outfile.IsOutput(f) {
				all[name] = append(all[name], f.Name)
			} else if isSuspect && !slices.Contains(notOutputs, f.Name) {
				t.Errorf("%s --%s: declare it with outfile.Var, or list it in notOutputs", name, f.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			visit(name+" "+sub.Name(), sub)
		}
	}

	for _, c := range (commandLine{program: eddy}).subcommands() {
		visit(c.name, c.cobra(eddy))
	}
	return all
}

// runIn runs eddy in dir, with the stored run in the place of RUN, and its store in the place of STORE.
func runIn(t *testing.T, dir, line, run string) (stdout, stderr string, status int) {
	t.Helper()
	args := strings.Fields(line)
	for i := range args {
		args[i] = strings.NewReplacer("RUN", run, "STORE", filepath.Dir(run)).Replace(args[i])
	}
	command := eddytest.Command(t, args...)
	command.Dir = dir
	return eddytest.Finish(t, command)
}

func TestNoOutputFlagOverwritesALog(t *testing.T) {
	t.Parallel()
	const log = `{"level":"info","time":1,"event":"start"}` + "\n"
	_, run := eddytest.ScriptedRun(t, "echo", "1s end")
	for name, flags := range outputFlags(t) {
		if writingCommands[name] == "" {
			t.Errorf("add %s to writingCommands", name)
			continue
		}

		for _, flag := range flags {
			dir, file, value := t.TempDir(), "n1.log", "n1.log"
			if flag == "export" {
				file, value = "index.html", "."
			}
			if err := os.WriteFile(filepath.Join(dir, file), []byte(log), 0o644); err != nil {
				t.Fatal(err)
			}

			line := writingCommands[name] + " --" + flag + " " + value
			stdout, stderr, status := runIn(t, dir, line, run)
			if status != 2 || stdout != "" || !strings.Contains(stderr, "--"+flag+" "+file+": the file exists") {
				t.Errorf("%s: exit status %d:\n%s%s", line, status, stdout, stderr)
			}
			if text := eddytest.FileText(t, filepath.Join(dir, file)); text != log {
				t.Errorf("%s: the log now holds %.80q", line, text)
			}
			if left, _ := os.ReadDir(dir); len(left) > 1 {
				t.Errorf("%s has begun its work, and left %v", line, left)
			}
		}
	}
}

// The names have no extension, so only its content shows that a file is an earlier output.
func TestOutputsReplaceEarlierOnes(t *testing.T) {
	t.Parallel()
	_, run := eddytest.ScriptedRun(t, "echo --trace full", "1s end")
	for _, line := range []string{
		writingCommands["bench"] + " --vary-test rate=5,6 --json a --csv b --html c --svg d --markdown e --benchstat f",
		writingCommands["sim"] + " --json a --html b",
		writingCommands["sim"] + " --seeds 2 --json a",
		writingCommands["glomers"] + " --json a",
		writingCommands["runs"] + " --json a",
		"trace RUN --perfetto a",
		"trace RUN --otlp a",
	} {
		dir := t.TempDir()
		for range 2 {
			if _, stderr, status := runIn(t, dir, line, run); status != 0 {
				t.Errorf("%s: exit status %d:\n%s", line, status, stderr)
			}
		}
	}
}

func TestBenchKeepsTheFilesThatItReads(t *testing.T) {
	t.Parallel()
	dir, bench := t.TempDir(), writingCommands["bench"]
	if _, stderr, status := runIn(t, dir, bench+" --csv a.csv", ""); status != 0 {
		t.Fatal(stderr)
	}
	content := func() string {
		return eddytest.FileText(t, filepath.Join(dir, "a.csv")) +
			eddytest.FileText(t, filepath.Join(dir, "a-seeds.csv"))
	}

	before := content()
	for line, want := range map[string]string{
		"bench --replay a.csv --csv ./a.csv":         "reads this file",
		"bench --replay a.csv --csv a-seeds.csv":     "reads this file",
		"bench a.csv --markdown a.csv":               "reads this file",
		bench + " --against a.csv --csv a.csv":       "reads this file",
		bench + " --markdown a.csv":                  "the file exists",
		bench + " --csv b.csv --json b-seeds.csv":    "the same file",
		bench + " --csv " + os.DevNull + " --json -": "",
	} {
		_, stderr, status := runIn(t, dir, line, "")
		if (status == 0) != (want == "") || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit status %d, want %q in:\n%s", line, status, want, stderr)
		}
	}
	if content() != before {
		t.Error("the files have changed")
	}
}
