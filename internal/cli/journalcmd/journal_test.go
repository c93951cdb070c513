package journalcmd

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/counter"
	"eddy/internal/cli/program"
	"eddy/internal/services/kv"
)

// serveLines sends requests to a node whose journal is on a real disk, and returns the node's replies.
func serveLines(t *testing.T, s node.Service, bodies ...string) string {
	t.Helper()
	in := `{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}` + "\n"
	for _, body := range bodies {
		in += `{"src":"c1","dest":"n1","body":{"msg_id":2,` + body + "}}\n"
	}
	var out bytes.Buffer
	err := node.Run(s, node.Options{In: strings.NewReader(in), Out: &out, Log: zap.NewNop()})
	if err != nil {
		return err.Error()
	}
	return out.String()
}

func printed(t *testing.T, path string, quiet bool) (text string, sound bool) {
	t.Helper()
	files, err := journalFiles([]string{path})
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	sound, err = printJournal(&out, files[0], quiet, (&journalCommand{program: eddy}).records)
	if err != nil {
		t.Fatal(err)
	}
	return out.String(), sound
}

func TestJournalsArePrintedAndVerified(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	service := counter.GCounter(counter.Config{Journal: journal.Options{Dir: dir}})
	serveLines(t, service, `"type":"add","delta":3`)
	if got := serveLines(t, service, `"type":"add","delta":4`, `"type":"read"`); !strings.Contains(got, `"add_ok"`) {
		t.Fatalf("the node replied %s", got)
	}
	file := filepath.Join(dir, "n1.journal.1")
	got, sound := printed(t, dir, false)
	lines := strings.Split(strings.TrimSpace(got), "\n")
	if !sound || len(lines) != 3 || lines[0] != file+": g-counter --strategy crdt, format 2, of node n1: 2 records in 2 batches, 185 bytes" ||
		!strings.HasPrefix(lines[1], `      97  {"n1-`) || !strings.HasSuffix(lines[2], `":[4,0]}`) {
		t.Errorf("sound %v:\n%s", sound, got)
	}

	all, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	write := func(bytes []byte) {
		if err := os.WriteFile(file, bytes, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(all[:182])
	for _, path := range []string{dir, file} {
		const want = "is damaged at byte 141: it has only 182 of the 185 bytes that were synced"
		if got, sound := printed(t, path, true); sound || !strings.Contains(got, want) || strings.Contains(got, "torn") {
			t.Errorf("%s, cut after an orderly stop: sound %v:\n%s", path, sound, got)
		}
	}

	// After a kill, the list does not have the final length.
	list, err := os.ReadFile(filepath.Join(dir, "n1.journal"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(filepath.Join(dir, "n1.journal"), int64(bytes.IndexByte(list, '\n')+1)); err != nil {
		t.Fatal(err)
	}
	if got, sound := printed(t, file, true); !sound || !strings.HasSuffix(got, ": 1 record in 1 batch, 141 bytes\n41 bytes after the last batch belong to a torn write: they will be truncated when the node next starts\n") {
		t.Errorf("a torn end: sound %v:\n%s", sound, got)
	}
	flipped := bytes.Clone(all)
	flipped[122] ^= 4
	write(flipped)
	want := file + " is damaged at byte 97: batch 1: its checksum is "
	if got, sound := printed(t, dir, false); sound || !strings.Contains(got, want) {
		t.Errorf("a flipped bit: sound %v:\n%s", sound, got)
	}
	if got := serveLines(t, service, `"type":"read"`); !strings.Contains(got, want) {
		t.Errorf("a node on a damaged journal: %s", got)
	}
	if now, err := os.ReadFile(file); err != nil || !bytes.Equal(now, flipped) {
		t.Errorf("the damaged file was changed: %v", err)
	}
	write(nil)
	if got, sound := printed(t, dir, false); sound || !strings.HasPrefix(got, file+" is empty, but it is the newest") {
		t.Errorf("an empty segment: sound %v:\n%s", sound, got)
	}
	empty := filepath.Join(t.TempDir(), "n1.journal")
	if err := os.WriteFile(empty, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if got, sound := printed(t, empty, false); !sound || got != empty+" is empty: its node starts without data\n" {
		t.Errorf("an empty file: sound %v:\n%s", sound, got)
	}
	if err := os.WriteFile(empty+".1", all, 0o644); err != nil {
		t.Fatal(err)
	}
	if got, sound := printed(t, empty, false); sound || !strings.Contains(got, "does not list it") {
		t.Errorf("an empty file next to a segment: sound %v:\n%s", sound, got)
	}
	write(all)
	other := filepath.Join(t.TempDir(), "n7.journal")
	if err := os.WriteFile(other, all, 0o644); err != nil {
		t.Fatal(err)
	}
	if got, sound := printed(t, other, true); sound || !strings.HasSuffix(got, "n7 would reject this file, which holds the data of n1\n") {
		t.Errorf("the file of another node: sound %v:\n%s", sound, got)
	}
	if got := serveLines(t, counter.PNCounter(counter.Config{Journal: journal.Options{Dir: dir}})); !strings.Contains(got, "holds the data of g-counter --strategy crdt, and this is pn-counter --strategy crdt") {
		t.Errorf("another service: %s", got)
	}
	if now, err := os.ReadFile(file); err != nil || !bytes.Equal(now, all) {
		t.Errorf("the other service's file was changed: %v", err)
	}
}

func TestJournalOfRaftIsPrintedInWords(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	serveLines(t, kv.Service(kv.Config{Data: dir}))
	got, sound := printed(t, dir, false)
	if !sound || !strings.Contains(got, "lin-kv, format 3, of node n1: ") {
		t.Errorf("sound %v:\n%s", sound, got)
	}
}

func TestJournalOfNothingSaysWhatIsMissing(t *testing.T) {
	t.Parallel()
	if _, err := journalFiles([]string{t.TempDir()}); err == nil || !strings.Contains(err.Error(), "has no *.journal file. Specify a --data directory") {
		t.Errorf("got the error %v, want one that says that there is no *.journal file, and suggests --data", err)
	}
	if _, err := journalFiles([]string{"nowhere"}); err == nil {
		t.Error("no error")
	}
}

func TestDataOfAnEarlierRunIsRefused(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := program.CheckUnused(dir); err != nil {
		t.Error(err)
	}
	serveLines(t, kv.Service(kv.Config{Data: dir}))
	if err := program.CheckUnused(dir); err == nil || !strings.Contains(err.Error(), "contains journals from an earlier run") {
		t.Errorf("got the error %v, want one about journals from an earlier run", err)
	}
}

func TestSegmentsArePrintedAsOneJournal(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	segments := func(n *node.Node) error {
		_, err := journal.Load[int](n, journal.Options{Dir: dir, Holds: "numbers", Format: 1},
			func(journal.Position, []byte) error { return nil })
		return err
	}
	serveLines(t, segments)
	file := filepath.Join(dir, "n1.journal")
	if got, sound := printed(t, dir, true); !sound || !strings.Contains(got, file+".1: numbers, format 1, of node n1: 0 records") {
		t.Errorf("sound %v:\n%s", sound, got)
	}
	if err := os.Remove(file + ".1"); err != nil {
		t.Fatal(err)
	}
	if got, sound := printed(t, dir, false); sound || !strings.Contains(got, file+".1") {
		t.Errorf("a missing segment: sound %v:\n%s", sound, got)
	}
}
