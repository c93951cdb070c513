package main

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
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

func TestOwnReportsCategoriesAndFollowsCallsBetweenPackages(t *testing.T) {
	t.Chdir(testdata(t))
	var out bytes.Buffer
	args := []string{"-tags=unused", "./clock/...", "./globals/...", "./stdout", "./helper", "./blocking"}
	if err := checkOwn(&out, args); err != nil {
		t.Fatal(err)
	}
	var findings []finding
	if err := json.Unmarshal(out.Bytes(), &findings); err != nil {
		t.Fatal(err)
	}
	categories := map[string]string{
		"a goroutine waits": "goroutine", "rand.Int ignores": "random", "create it in the service": "service",
		"standard output": "stdout", "makes an ID": "ids", "helper.Stamp at helper.go": "",
		": remove the lock, and keep": "lock",
	}
	missing := maps.Clone(categories)
	for _, f := range findings {
		for text, category := range categories {
			if !strings.Contains(f.Message, text) {
				continue
			}
			delete(missing, text)
			if f.Category != category || !filepath.IsAbs(f.File) || !strings.HasSuffix(f.Message, "("+f.Rule+")") {
				t.Errorf("got %+v, want the category %q, an absolute path and the rule", f, category)
			}
		}
	}
	if len(missing) > 0 {
		t.Errorf("no findings for %v", missing)
	}
}

// Only the compiler rejects the program, for a misplaced directive.
func TestOwnAnalyzesAMainPackageWithoutCompilingIt(t *testing.T) {
	t.Chdir(testdata(t))
	var out bytes.Buffer
	if err := checkOwn(&out, []string{"./uncompiled"}); err != nil {
		t.Fatal(err)
	}
	if want := `uncompiled/main.go","Line":13,`; !strings.Contains(out.String(), want) {
		t.Errorf("got %s, want %s in it", &out, want)
	}
}

func TestOwnRejectsBadArguments(t *testing.T) {
	for _, args := range [][]string{nil, {"-race"}, {"./missing"}, {"-unknown", "."}} {
		var out bytes.Buffer
		if err := checkOwn(&out, args); err == nil || out.Len() > 0 {
			t.Errorf("%q: got %q, %v, want an error and no output", args, &out, err)
		}
	}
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
		t.Errorf("got %q, %v, want the version devel with a build ID", out, err)
	}
}
