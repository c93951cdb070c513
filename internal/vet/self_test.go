package vet

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"eddy/internal/actorkit/recording"
)

// checkedProgram stores the finished check of a program with one file and one finding, and returns that file. The only
// go command on the PATH fails, so any new check ends with its error.
func checkedProgram(t *testing.T, self recording.Program) (mainFile string) {
	dir := t.TempDir()
	for _, variable := range []string{"HOME", "XDG_CACHE_HOME", "PATH"} {
		t.Setenv(variable, dir)
	}
	const failing = "#!/bin/sh\necho checked again >&2; exit 1\n"
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(failing), 0o755); err != nil {
		t.Fatal(err)
	}
	mainFile = filepath.Join(dir, "main.go")
	edit(t, mainFile, "package main", self.Built.Add(-time.Hour))

	files := []string{mainFile}
	text, err := json.Marshal(progress{
		Source: Source{Dir: dir, Files: files}, Digest: digest(files),
		Finished: true, Findings: []Finding{{Rule: "clock"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	writeCache(filepath.Join(cacheDir("vetted"), keyOf(self.Build, "")+".json"), text)
	return mainFile
}

// edit writes a file with the given modification time.
func edit(t *testing.T, path, text string, at time.Time) {
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes(path, at, at); err != nil {
		t.Fatal(err)
	}
}

func TestAStoredResultHoldsOnlyWhileTheSourceIsUnchanged(t *testing.T) {
	self := recording.Program{Path: "/bin/node", Build: "1", Built: processStart}
	mainFile := checkedProgram(t, self)
	if r, err := checkSelf(self, &debug.BuildInfo{}, mainFile); err != nil || len(r.Findings) != 1 {
		t.Fatalf("got %+v, %v, want the stored finding", r, err)
	}

	// A comment leaves the executable unchanged, but may suppress the finding.
	edit(t, mainFile, "package main //eddyvet:ignore clock it is harmless", self.Built.Add(-time.Minute))
	if r, err := checkSelf(self, &debug.BuildInfo{}, mainFile); err == nil || err.Error() != "checked again" {
		t.Errorf("got %+v, %v, want a new check", r, err)
	}
}

func TestAnEditBeforeGoRunDoesNotPreventTheCheck(t *testing.T) {
	cached := "/cache/ab/" + strings.Repeat("ab", 32) + "-d/node"
	for _, c := range []struct {
		executable string
		editedAt   time.Duration // relative to the start of the process
		want       string
	}{
		{cached, -time.Minute, "checked again"},
		{cached, time.Minute, "is newer than the program"},
		{"/bin/node", -time.Minute, "is newer than the program"},
	} {
		self := recording.Program{Path: c.executable, Build: "1", Built: processStart.Add(-time.Hour)}
		mainFile := checkedProgram(t, self)
		edit(t, mainFile, "package main // a comment", processStart.Add(c.editedAt))

		_, err := checkSelf(self, &debug.BuildInfo{}, mainFile)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v, want one that contains %q", c, err, c.want)
		}
	}
}
