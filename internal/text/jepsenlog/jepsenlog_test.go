package jepsenlog

import (
	"fmt"
	"os"
	"path/filepath"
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
