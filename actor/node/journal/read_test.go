package journal_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/actor/node/journal"
)

func TestReadFollowsTheListOfSegments(t *testing.T) {
	const released = "../../../internal/test/released/testdata/6edf5685/journals/broadcast"
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(released)); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "n1.journal")
	all, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	c, err := journal.Read(file, all)
	if err != nil {
		t.Fatalf("Read returned %v, want no error", err)
	}
	if len(c.Batches) == 0 || len(c.Segments) != 1 {
		t.Errorf("Read returned %+v, want one segment and its batches", c)
	}

	c, err = journal.Parse(file, all)
	if err != nil {
		t.Fatalf("Parse returned %v, want no error", err)
	}
	if len(c.Batches) != 0 || len(c.Segments) != 1 {
		t.Errorf("Parse returned %+v, want one segment and no batches", c)
	}

	if err := os.Remove(file + ".1"); err != nil {
		t.Fatal(err)
	}
	if _, err := journal.Read(file, all); err == nil || !strings.Contains(err.Error(), "n1.journal.1") {
		t.Errorf("without the segment, Read returned %v, want an error that names it", err)
	}
}
