package manual

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
)

func TestTheManualsQuestionsHaveTheirAnswers(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/traces.md")
	if err != nil {
		t.Fatal(err)
	}
	page = append(page, eddytest.FileText(t, "testdata/questions.md")...)
	rows := regexp.MustCompile("(?m)^\\| ([\\w-]+): .*\\? \\| `(.*)` \\| `(.*)` \\|$").FindAllStringSubmatch(string(page), -1)
	if len(rows) < 12 {
		t.Fatalf("found only %d questions", len(rows))
	}
	stores := make(map[string]string)
	for _, row := range rows {
		workload, command, answer := row[1], row[2], row[3]
		if stores[workload] == "" {
			stores[workload] = t.TempDir()
			args := []string{"--actions", "3s kill n0; 9s restart n0", "--store", stores[workload], "--", "--data", "simulated"}
			if workload == "broadcast" {
				args = append(args, "--strategy", "paced")
			}
			eddytest.Output(t, "sim --node-count 3 --concurrency 6 --rate 10 --time-limit 14 --latency 20 --seed 1 --trace full "+workload, args...)
		}
		got := eddytest.Output(t, "trace "+command, "--store", stores[workload])
		eddytest.ExpectMatches(t, got, regexp.MustCompile(`\d+`).ReplaceAllLiteralString(regexp.QuoteMeta(answer), `\d+`))
		if lines := strings.Count(got, "\n"); lines > 50 {
			t.Errorf("%s: eddy trace %s prints %d lines", workload, command, lines)
		}
	}
}
