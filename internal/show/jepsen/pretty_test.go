package jepsen

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

var lineBreak = regexp.MustCompile(`\n *`)

func TestResultsHaveTheLinesOfJepsens(t *testing.T) {
	files, _ := filepath.Glob("../../test/workloadtest/testdata/recordings/*/*/results.edn")
	if len(files) < 10 {
		t.Fatalf("only %d recordings", len(files))
	}
	for _, path := range files {
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := pretty(lineBreak.ReplaceAll(want[:len(want)-1], []byte(" "))); string(got)+"\n" != string(want) {
			for i := range got {
				if got[i] != want[i] {
					t.Errorf("%s\n%.200s\nwant\n%.200s", path, got[max(0, i-100):], want[max(0, i-100):])
					break
				}
			}
		}
	}
}
