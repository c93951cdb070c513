package journal_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/actor/node/journal"
)

func TestSecondJournalIsRejectedBeforeItCreatesFiles(t *testing.T) {
	dir := t.TempDir()
	var errs []error
	serve := func(n *node.Node) error {
		for _, name := range []string{"first", "second", "first"} {
			o := journal.Options{Dir: filepath.Join(dir, name), Holds: "log", Format: 1}
			_, err := journal.Load[any](n, o, func(journal.Position, []byte) error { return nil })
			errs = append(errs, err)
		}
		return nil
	}

	in := strings.NewReader(
		`{"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"],"msg_id":1}}`)
	if err := node.Run(serve, node.Options{In: in, Out: io.Discard, Log: zap.NewNop()}); err != nil {
		t.Fatalf("Run returned %v, want no error", err)
	}

	if errs[0] != nil {
		t.Fatalf("the first Load returned %v, want no error", errs[0])
	}
	for _, err := range errs[1:] {
		for _, want := range []string{"only one journal", "first"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("a later Load returned %v, want an error with %q", err, want)
			}
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "second")); !os.IsNotExist(err) {
		t.Errorf("the second directory exists, or cannot be checked: %v", err)
	}
}
