package cli

import (
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
)

func TestCommandsSayWhatARunsFilesLack(t *testing.T) {
	t.Parallel()
	const eddy = "'my tools/eddy' "
	const dropLines = `sed '$d' "$f" | sed '$d' > cut && mv cut "$f"`
	for name, c := range map[string]struct{ damage, command, want string }{
		"complete":            {"true", "trace", ""},
		"complete history":    {"true", "check store/latest", ""},
		"CRLF":                {`f=store/latest/messages.jsonl; awk '{ printf "%s\r\n", $0 }' $f > crlf && mv crlf $f`, "trace", ""},
		"no log":              {"rm store/latest/node-logs/n1.log", "trace", "The run has no log of n1, so"},
		"half a line":         {`printf '{"time":1' >> store/latest/messages.jsonl`, "trace", "messages.jsonl ends in the middle of a line"},
		"messages cut":        {"f=store/latest/messages.jsonl; " + dropLines, "trace", "messages.jsonl has only "},
		"history cut":         {"f=store/latest/history.jsonl; " + dropLines, "trace", "history.jsonl has only "},
		"checked history cut": {"f=store/latest/history.jsonl; " + dropLines, "check store/latest", "history.jsonl has only "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := eddytest.Shell(t)(eddy + "sim broadcast --node-count 3 --time-limit 1 --seed 1 --trace full > /dev/null 2>&1 && { " +
				c.damage + "; } && echo damaged && " + eddy + c.command)
			out = strings.Join(strings.Fields(out), " ")
			if !strings.HasPrefix(out, "damaged") || !strings.Contains(out, c.want) || strings.Contains(out, "warning") != (c.want != "") {
				t.Errorf("want the warning %q, got: %s", c.want, out)
			}
		})
	}
}
