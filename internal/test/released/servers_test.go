//go:build check

package released

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/remote"
	"eddy/internal/test/inputs"
)

// testdata/servers has a directory of the embedded server for each format of its list of checksums, after one send to
// kafka's strategy cas. The directory "unchecked" is from 39e3d4e1, which wrote no list.
func TestServerDirectoriesOfEveryFormatOpen(t *testing.T) {
	t.Parallel()
	inputs.Module()
	const block = "jetstream/$G/streams/KV_eddy_nodes/msgs/1.blk"

	copyOf := func(format string) string {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "servers", format))); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	open := func(dir string) error {
		server, err := remote.StartServer(remote.ServerOptions{Listen: "127.0.0.1:0", Data: dir})
		if err == nil {
			server.Close()
		}
		return err
	}

	for _, format := range []string{"unchecked", "checksums-1"} {
		dir := copyOf(format)
		before, err := os.ReadFile(filepath.Join(dir, block))
		if err != nil {
			t.Fatal(err)
		}
		if err := open(dir); err != nil {
			t.Fatalf("%s: %v", format, err)
		}
		if after, err := os.ReadFile(filepath.Join(dir, block)); string(after) != string(before) {
			t.Errorf("%s: the records are now %q (%v), want %q", format, after, err, before)
		}
	}

	damaged := copyOf("checksums-1")
	if err := os.Truncate(filepath.Join(damaged, block), 1); err != nil {
		t.Fatal(err)
	}
	if err := open(damaged); err == nil || !strings.Contains(err.Error(), "1.blk") {
		t.Errorf("got the error %v, want one that names the damaged file", err)
	}
}
