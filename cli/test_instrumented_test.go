package cli

import (
	"os"
	"strings"
	"testing"

	"eddy/internal/test/built"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// The example keeps maelstrom.Node, and has the option node.Instrument.
func TestToolsWorkWithMaelstromsLibrary(t *testing.T) {
	testscale.CheckOnly(t) // It links another program.
	t.Parallel()
	example := built.Program(t, "../examples/maelstromnode")
	// This node logs metrics but ignores --actor, like a program that uses package zaplog.
	ignoring := example + "-ignoring"
	err := os.WriteFile(ignoring, []byte("#!/bin/sh\nunset EDDY_ACTORS\nexec '"+example+"'\n"), 0o755)
	if err != nil {
		t.Fatal(err)
	}
	const flags = " broadcast --engine builtin --node-count 3 --rate 50 --time-limit 1 --recovery 2s --seed 1 --quiet --bin "
	const notApplied = "no node has applied this setting"
	type step struct {
		command string
		status  int
		want    string
	}
	for name, steps := range map[string][]step{
		"traced run with lost messages": {
			{"test" + flags + example + " --p-loss 0.1 --trace full --actor 'link/*:mailbox=1'", 0, "none lost"},
			{"trace", 0, "actor and message type"},
			{"trace --json", 0, `"type": "main.acknowledged"`}, // The table has only the types that took longest.
			{"trace --node n1 --type gossip", 0, "gossip from n0"},
			{"trace --follow 0", 0, "value 0 is on 3 of 3 nodes"},
			{"top", 0, "ticker"},
		},
		"bench":                 {{"bench" + flags + example + " --seeds 1 --vary set:mailbox=1,64", 0, "mailbox"}},
		"wrong pattern":         {{"test" + flags + example + " --actor sets:mailbox=1", 2, "matched no actor"}},
		"ignored flag in test":  {{"test" + flags + ignoring + " --actor set:mailbox=1", 0, notApplied}},
		"ignored flag in bench": {{"bench" + flags + ignoring + " --seeds 1 --vary set:mailbox=1,64", 2, notApplied}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := eddytest.Shell(t)
			for _, s := range steps {
				text, status := run("'my tools/eddy' " + s.command)
				if status != s.status || !strings.Contains(text, s.want) {
					t.Fatalf("%s: status %d, expected %d and %q in\n%s", s.command, status, s.status, s.want, text)
				}
				if s.want != notApplied && strings.Contains(text, notApplied) {
					t.Errorf("%s: the setting was not applied:\n%s", s.command, text)
				}
			}
		})
	}
}
