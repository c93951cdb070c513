package engine

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/engine/maelstrom"
	"eddy/workload"
)

func TestMissingPrerequisitesOfMaelstromAreNamedBeforeTheRun(t *testing.T) {
	const release = "#!/usr/bin/env bash\nexec java -Djava.awt.headless=true -jar lib/maelstrom.jar \"$@\"\n"
	for _, c := range []struct {
		script, installed string
		err, warning      string
	}{
		{release, "java git gnuplot dot", "", ""},
		{release, "git gnuplot dot", "Install Java 11 or later", ""},
		{release, "java gnuplot dot", "Install Git", ""},
		{release, "java git dot", "", "Install gnuplot"},
		{release, "java git gnuplot", "", "Install Graphviz"},
		{"#!/bin/sh\nPATH=/opt/tools/bin\nexec java -jar maelstrom.jar\n", "", "", ""},
		{"#!/bin/sh\nexec /opt/jre/bin/java -jar maelstrom.jar\n", "", "", ""},
	} {
		dir := t.TempDir()
		for _, name := range append(strings.Fields(c.installed), "maelstrom") {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(c.script), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		t.Setenv("PATH", dir)
		t.Setenv(maelstrom.Variable, "")
		chosen, err := ForWorkload(&workload.Workload{}, "", Maelstrom(false), Builtin(nil))
		if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("with %q, the error is %v, want %q", c.installed, err, c.err)
		}
		_, warning, _ := strings.Cut(chosen.Announcement, "warning: ")
		if chosen.Name != NameMaelstrom || (warning == "") != (c.warning == "") || !strings.Contains(warning, c.warning) {
			t.Errorf("with %q, the announcement is %q, want the warning %q", c.installed, chosen.Announcement, c.warning)
		}
	}
}
