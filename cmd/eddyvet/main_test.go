package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"golang.org/x/tools/go/analysis/analysistest"

	"eddy/cmd/eddyvet/internal/blocking"
	"eddy/cmd/eddyvet/internal/ignore"
)

// The test data is a module that imports the real runtime. It has a package for each rule, in which a comment marks
// each line that must be reported.
func testdata(t *testing.T) string {
	dir, err := filepath.Abs("internal/testdata")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestRulesReportMistakesAndNothingElse(t *testing.T) {
	for _, rule := range rules {
		t.Run(rule.Name, func(t *testing.T) {
			analysistest.RunWithSuggestedFixes(t, testdata(t), rule, "./"+rule.Name+"/...")
		})
	}
}

func TestCommentsSuppressReports(t *testing.T) {
	analysistest.Run(t, testdata(t), blocking.Analyzer, "./ignore")
}

func TestMalformedCommentsAreReported(t *testing.T) {
	analysistest.Run(t, testdata(t), ignore.Analyzer, "./ignore/malformed")
}

// The go command splits this line at spaces, so it must not contain the path of the executable.
func TestVersionDoesNotDependOnThePath(t *testing.T) {
	const variable = "EDDYVET_TEST_MAIN"
	if os.Getenv(variable) != "" {
		os.Args = []string{"eddyvet", "-V=full"}
		main()
	}
	command := exec.Command(os.Args[0], "-test.run="+t.Name())
	command.Env = append(os.Environ(), variable+"=1")
	out, err := command.Output()
	if err != nil || !regexp.MustCompile(`^eddyvet version devel buildID=[0-9a-f]{64}\n$`).Match(out) {
		t.Errorf("got %q, %v", out, err)
	}
}
