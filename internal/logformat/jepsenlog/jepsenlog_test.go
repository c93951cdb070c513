package jepsenlog

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestStartDoesNotDependOnTheNameOfTheDirectory(t *testing.T) {
	const log = "2027-01-02 18:41:14,067{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:\n" +
		"{:args []\n :start-time\n #object[org.joda.time.DateTime \"0x9b3be1c\" \"2027-01-02T18:41:06.824%s\"]\n}\n" +
		"2027-01-02 18:41:15,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Relative time begins now\n"
	for offset, want := range map[string]string{"Z": "18:41:15", "+05:30": "13:11:15", "-08:00": "02:41:15"} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, File), fmt.Appendf(nil, log, offset), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := Start(dir).UTC().Format(time.TimeOnly); got != want {
			t.Errorf("offset %s: the run starts at %s UTC, want %s", offset, got, want)
		}
	}
}

func logWith(t *testing.T, text string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, File), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

const stamp = "2027-01-04 11:26:23,423{GMT}\tINFO\t"

func TestArgumentsAreThoseThatWereTyped(t *testing.T) {
	const logged = `test --bin "my nodes/it's [1].py" "" "a\"b\\c\$d" it's|#~! "two` + "\n" + `lines" --rate 5`
	want := []string{"test", "--bin", "my nodes/it's [1].py", "", `a"b\c$d`, "it's|#~!", "two\nlines", "--rate", "5"}
	if got := CommandMessage(want); got != "Command line:\nlein run "+logged {
		t.Errorf("the message is %q", got)
	}

	for _, end := range []string{"\n", "\r\n"} {
		dir := logWith(t, stamp+"[jepsen test runner] jepsen.core: Command line:"+end+"lein run "+logged+end+stamp+"more"+end)
		if got := Arguments(dir); !slices.Equal(got, want) {
			t.Errorf("with the line ending %q: got %q, want %q", end, got, want)
		}
	}
}

func TestUnclosedQuoteIsPartOfItsArgument(t *testing.T) {
	dir := logWith(t, "Command line:\nlein run test \"a b\nlater {:name \"echo\"}\n")
	if got, want := Arguments(dir), []string{"test", `"a`, "b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOperationsHaveEitherLoggerInEitherLayout(t *testing.T) {
	for _, logger := range []string{"jepsen.util", "jepsen.print"} {
		const operation = "3\t:ok\t:read\t[1 2]\n"
		inFile := stamp + "[jepsen worker 3] " + logger + ": " + operation
		onStdout := "INFO [2027-01-04 11:26:23,423] jepsen worker 3 - " + logger + " " + operation
		for _, line := range []string{inFile, onStdout} {
			if typ, ofClient := ParseEntry([]byte(line)).Operation(); typ != "ok" || !ofClient {
				t.Errorf("%q has the type %q; of a client: %t", line, typ, ofClient)
			}
		}

		quotedByNode := stamp + "[n0 stderr] maelstrom.process: " + logger + ": " + operation
		entries, _, err := Operations(logWith(t, quotedByNode+inFile))
		if err != nil || string(entries) != inFile {
			t.Errorf("%s: the operations are %q, error %v", logger, entries, err)
		}
	}
}
