package journal_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/actor/node/journal"
)

func TestReadFollowsTheListOfSegments(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../internal/test/released/testdata/6edf5685/journals/broadcast")); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "n1.journal")
	all, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if c, err := journal.Read(file, all); err != nil || len(c.Batches) == 0 || len(c.Segments) != 1 {
		t.Errorf("Read: %+v, %v", c, err)
	}
	if c, err := journal.Parse(file, all); err != nil || len(c.Batches) != 0 || len(c.Segments) != 1 {
		t.Errorf("Parse: %+v, %v", c, err)
	}
	if err := os.Remove(file + ".1"); err != nil {
		t.Fatal(err)
	}
	if _, err := journal.Read(file, all); err == nil || !strings.Contains(err.Error(), "n1.journal.1") {
		t.Errorf("without the segment: %v", err)
	}
}
