package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"eddy/actor/node"
	"eddy/internal/test/eddytest"
)

func TestAdviceForATraceFitsTheCommandOfTheRun(t *testing.T) {
	t.Parallel()
	const flag, variable = "--trace full", node.TraceVariable + "=full"
	_, ofMaelstrom := crashedStore(t)
	writeRun(t, ofMaelstrom, "", map[string]string{"results.edn": "{:valid? true}"}) // This ends --tail and top.
	ofEddy := eddytest.TracedRun(t, "echo --trace off", "")

	for _, command := range []string{
		"trace --actor store", "trace --type decision", "trace --slowest 1", "trace --tail --actor store", "top",
	} {
		for _, c := range []struct{ dir, right, wrong string }{{ofMaelstrom, variable, flag}, {ofEddy, flag, variable}} {
			stdout, stderr, _ := eddytest.Run(t, append(strings.Fields(command), c.dir)...)
			text := stdout + stderr
			if !strings.Contains(text, "If the nodes are built on Eddy, repeat the run with "+c.right) {
				t.Errorf("%s does not advise %s:\n%s", command, c.right, text)
			}
			if strings.Contains(text, c.wrong) {
				t.Errorf("%s advises %s:\n%s", command, c.wrong, text)
			}
		}
	}

	expectOutput(t, []string{"trace", filepath.Join(ofEddy, "node-logs", "n0.log")}, 0, flag, variable)
}

func TestAdviceWorksUnderTheLinkNamedMaelstrom(t *testing.T) {
	t.Parallel()
	const eddy = "'my tools/eddy' "
	const test = "./maelstrom test -w echo --bin bin/eddy --node-count 1 --rate 50 --time-limit 0.3 -- serve echo"
	run := eddytest.Shell(t)
	expect := func(line string, phrases ...string) {
		t.Helper()
		out, _ := run(line)
		for _, phrase := range phrases {
			if !strings.Contains(out, phrase) {
				t.Fatalf("%s: %q is missing from:\n%s", line, phrase, out)
			}
		}
	}

	expect("mkdir bin && ln -s '../my tools/eddy' bin/eddy && ln -s 'my tools/eddy' maelstrom && echo linked", "linked")
	expect(test+"; "+eddy+"top; "+eddy+"replay", "EDDY_TRACE=full in front", `--record "$PWD/recordings"`)
	expect("EDDY_TRACE=full "+test+` --record "$PWD/recordings"`, "Everything looks good")
	expect(eddy+"trace --actor echo; "+eddy+"replay", "echo  waited", "IDENTICAL")
}
