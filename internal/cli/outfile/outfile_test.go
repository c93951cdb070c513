package outfile

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

// prepare calls Prepare for a command line with the flags --json, --html and --csv.
func prepare(t *testing.T, line string, inputs ...string) error {
	t.Helper()
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	for name, format := range map[string]Format{"json": JSON, "html": HTML, "csv": CSV} {
		Var(flags, new(string), name, format, "")
	}
	if err := flags.Parse(strings.Fields(line)); err != nil {
		t.Fatal(err)
	}
	_, err := Prepare(flags, inputs...)
	return err
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// link gives a file a hard link and a symbolic link.
func link(t *testing.T, path, hard, symbolic string) {
	t.Helper()
	if err := os.Link(path, hard); err != nil {
		t.Skip(err)
	}
	if err := os.Symlink(path, symbolic); err != nil {
		t.Skip(err)
	}
}

func expectError(t *testing.T, what string, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got the error %v, want one that contains %q", what, err, want)
	}
}

func TestLogsAndHistoriesAreKeptUnderAnyName(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, text := range []string{
		`{"level":"info","time":1,"event":"start"}` + "\n",
		"starting\n" + `{"n":1}` + "\n" + `{"n":2}` + "\n",
		`{"index":0,"type":"invoke","process":0,"f":"read"}`,
		"\ufeff" + `[{"type":"invoke","value":[1],"f":"read"}]`,
		"[\n  {\n    \"type\": \"invoke\",\n    \"f\": \"read\"\n  }\n]\n",
		"{\n  \"time\": 0,\n  \"src\": \"c0\"\n}\n",
		"{:index 0, :type :invoke}\n",
		"[#jepsen.history.Op{:index 0}]\n",
		"0\t:invoke\t:read\tnil\n",
		"\x1f\x8b\x08\x00",
		"2027/01/05 10:46:38 started\n",
		"INFO:root:started\n",
		"time=2027-01-05T10:46:38Z level=INFO msg=started\n",
	} {
		for _, line := range []string{"--json out", "--json out.json", "--html out.html", "--csv out.csv"} {
			write(t, strings.Fields(line)[1], text)
			expectError(t, line+" over "+text, prepare(t, line), "the file exists")
		}
	}
}

func TestOnlyOutputsAndEmptyFilesAreReplaced(t *testing.T) {
	t.Chdir(t.TempDir())
	const page, sweep = "<!doctype html>\n<html>", "# eddy bench [\"echo\"]\nruns\n"
	for _, c := range []struct {
		line, text string
		isReplaced bool
	}{
		{"--html tmp.x1", "", true},
		{"--html n1.log", "", false},
		{"--html n1.txt", "Received a message\n", false},
		{"--html node.py", "import sys\n", false},
		{"--html page", page, true},
		{"--json page", page, true},
		{"--html page.html", "<p>mine</p>", true},
		{"--json out.json", `{"valid?":true}` + "\n", true},
		{"--json out.log", "{\n  \"valid?\": true\n}\n", true},
		{"--json run.json", "{\n  \"valid?\": true,\n  \"workload\": {}\n}\n", true},
		{"--csv sweep", sweep, true},
		{"--html sweep.csv", sweep, false},
	} {
		path := strings.Fields(c.line)[1]
		write(t, path, c.text)
		if err := prepare(t, c.line); (err == nil) != c.isReplaced {
			t.Errorf("%s over %q: got the error %v; want none: %v", c.line, c.text, err, c.isReplaced)
		}
		if text, _ := os.ReadFile(path); string(text) != c.text {
			t.Errorf("%s: the file now holds %q", c.line, text)
		}
	}
}

func TestAnInputIsKeptUnderAllItsNames(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	write(t, "sub/other", "")
	write(t, "in.csv", "# eddy bench []\n")
	link(t, "in.csv", "hard.csv", "symbolic.csv")
	for _, name := range []string{"in.csv", "sub/../in.csv", "hard.csv", "symbolic.csv"} {
		expectError(t, name, prepare(t, "--csv "+name, "missing", filepath.Join(dir, "in.csv")), "reads this file")
	}
}

func TestTheFilesOfAStoredRunAreKept(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "run/run.json", "{\n  \"workload\": \"echo\"\n}\n")
	write(t, "run/results.json", "{\n  \"valid?\": true\n}\n")
	write(t, "run/history.jsonl", "")
	write(t, "run/node-logs/n0.log", "")
	write(t, "run/mine.json", "{\n  \"valid?\": true\n}\n")
	link(t, "run/node-logs/n0.log", "hard", "symbolic")

	for _, name := range []string{"run/run.json", "run/results.json", "run/history.jsonl", "symbolic"} {
		expectError(t, name, prepare(t, "--json "+name), name+": the file ")
	}
	expectError(t, "a hard link", prepare(t, "--json hard", "run"), "reads this file")
	if err := prepare(t, "--json run/mine.json", "run"); err != nil {
		t.Error(err)
	}
}

func TestTwoOutputsCannotShareAFile(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "old", "")
	link(t, "old", "hard", "symbolic")
	if err := os.Symlink("new", "dangling"); err != nil {
		t.Fatal(err)
	}

	for _, pair := range [][2]string{{"new", "./new"}, {"new", "dangling"}, {"dangling", "new"}, {"old", "hard"},
		{"old", "symbolic"}, {Stdout, Stdout}} {
		line := "--html " + pair[0] + " --json " + pair[1]
		expectError(t, line, prepare(t, line), "--html writes to the same file")
	}
	if err := prepare(t, "--html "+os.DevNull+" --json "+os.DevNull+" --csv dangling"); err != nil {
		t.Error(err)
	}

	if _, err := os.Lstat("new"); err == nil {
		t.Error("a file was left")
	}
	if _, err := os.Lstat("dangling"); err != nil {
		t.Errorf("the link is gone: %v", err)
	}
}

func TestAnOutputThatCannotBeWrittenIsRejected(t *testing.T) {
	t.Chdir(t.TempDir())
	expectError(t, "a missing directory", prepare(t, "--json no/such"), "--json: cannot write the output: open ")
}

func TestRedirectedStandardOutputIsNotTruncated(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "all.log", "earlier\n")
	log, err := os.OpenFile("all.log", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()

	stdout := os.Stdout
	os.Stdout = log
	prepareErr := prepare(t, "--json all.log") // This is the file that /dev/stdout would name.
	writeErr := Write("all.log", func(w io.Writer) error { return EncodeJSON(w, 1) })
	os.Stdout = stdout

	if text, _ := os.ReadFile("all.log"); prepareErr != nil || writeErr != nil || string(text) != "earlier\n1\n" {
		t.Errorf("the log holds %q; the errors are %v and %v", text, prepareErr, writeErr)
	}
}

func TestEmptyFileOfAnInheritedDescriptorIsAcceptedUnderAnyName(t *testing.T) {
	t.Chdir(t.TempDir())
	file, err := os.Create("new.log")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	if err := prepare(t, fmt.Sprintf("--json /dev/fd/%d", file.Fd())); err != nil {
		t.Error(err)
	}
}
