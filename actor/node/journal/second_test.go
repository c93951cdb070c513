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
	in := strings.NewReader(`{"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"],"msg_id":1}}`)
	if err := node.Run(serve, node.Options{In: in, Out: io.Discard, Log: zap.NewNop()}); err != nil || errs[0] != nil {
		t.Fatalf("Run returned %v, and the calls of Load %v", err, errs)
	}
	for _, err := range errs[1:] {
		if err == nil || !strings.Contains(err.Error(), "only one journal") || !strings.Contains(err.Error(), "first") {
			t.Errorf("a later Load returned %v", err)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "second")); !os.IsNotExist(err) {
		t.Errorf("the second directory exists, or cannot be checked: %v", err)
	}
}
