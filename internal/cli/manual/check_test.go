package manual

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
)

// The table in docs/examples/histories/README.md lists the supported input formats. Each of its commands must give the
// verdict shown next to it.
func TestEveryFormOfThePageIsReadAndJudged(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/examples/histories/README.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile("\\| `eddy check ([^`]*)` \\| ([a-z ]+) \\|").FindAllStringSubmatch(string(page), -1)
	if len(rows) < 16 {
		t.Fatalf("%d rows: the table or this test is broken", len(rows))
	}
	for _, row := range rows {
		args := strings.Fields(row[1])
		args[len(args)-1] = filepath.Join("../../..", args[len(args)-1])
		verdict := "not read"
		if last := regexp.MustCompile(`(?m)^\S+: (valid|invalid|unknown)\b`).FindStringSubmatch(eddytest.Output(t, "check", args...)); last != nil {
			verdict = last[1]
		}
		if verdict != row[2] {
			t.Errorf("%s: %s, the page says %s", row[1], verdict, row[2])
		}
	}
	// Every example file must have a row in the table.
	err = filepath.WalkDir("../../../docs/examples/histories", func(path string, d fs.DirEntry, err error) error {
		file := strings.TrimPrefix(filepath.ToSlash(path), "../../../")
		if err == nil && !d.IsDir() && d.Name() != "README.md" && !strings.Contains(string(page), file+"`") && !strings.Contains(string(page), filepath.ToSlash(filepath.Dir(file))+"`") {
			t.Errorf("%s stands in no row", file)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
