package cluster

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/logformat/crash"
)

func TestExitsAreMergedOnlyIfTheirReasonsAgree(t *testing.T) {
	var e ending
	exit := func(node string, status int, stderr ...string) {
		quoted := crash.Excerpt(crash.Condense(stderr), stderrLines)
		e.add(node, fmt.Sprint("exited with ", status, stderrIndent, strings.Join(quoted, stderrIndent)))
	}
	long := strings.Repeat("topology ", 200)
	exit("n10", 1, "greeted by n3", "n10 has no handler for "+long)
	exit("n2", 1, "n2 has no handler for "+long)
	exit("n3", 2, "n3 has no handler for "+long)
	exit("n4", 1, "disk is full")
	if len(e.failures) != 3 || fmt.Sprint(e.failures[0].nodes) != "[n2 n10]" {
		t.Errorf("want 3 failures, the first of n2 and n10, got: %v", e.Err())
	}
}

func TestPanicsAreMergedOnlyIfTheirLinesAgree(t *testing.T) {
	for _, reason := range []string{"nil map", strings.Repeat("long ", 400)} {
		var e ending
		for i, line := range []int{9, 13, 13} {
			stderr := crash.Condense([]string{fmt.Sprint("panic: ", reason, i), "main.f()", fmt.Sprint("\t/src/main.go:", line)})
			e.add(fmt.Sprint("n", i), "exited"+stderrIndent+strings.Join(stderr, stderrIndent))
		}
		if len(e.failures) != 2 || fmt.Sprint(e.failures[1].nodes) != "[n1 n2]" {
			t.Errorf("want 2 failures, the second of n1 and n2, got: %v", e.Err())
		}
	}
}
