package journal_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// inDirectory starts a node n1 on a real directory, sends it requests, and returns its output and its failure.
func inDirectory(t *testing.T, o journal.Options, requests ...string) (output string, err error) {
	t.Helper()
	simulator := actor.NewSimulator(1)
	n := node.Simulate(simulator, "n1", list(o), func(l node.Line) { output += string(l.Data) }, node.Options{})
	n.Feed([]byte(`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":0,"node_id":"n1","node_ids":["n1"]}}`))
	for _, r := range requests {
		n.Feed([]byte(`{"src":"c1","dest":"n1","body":{"msg_id":1,` + r + `}}`))
		simulator.Run(time.Second)
	}
	simulator.Run(time.Second)
	err = n.Err()
	n.Kill()
	simulator.Run(time.Second)
	return output, err
}

func TestEarlierDataIsImportedOnceAndKept(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "n1.db")
	if err := os.WriteFile(file, []byte("\x00old"), 0o644); err != nil {
		t.Fatal(err)
	}

	reads := 0
	o := journal.Options{Dir: dir, Earlier: &journal.Earlier{Suffix: ".db", Read: func(path string) ([][]byte, error) {
		reads++
		if path != file {
			t.Errorf("Read got the path %s, want %s", path, file)
		}
		return [][]byte{[]byte("[7]"), []byte("[8]")}, nil
	}}}

	for _, want := range []string{`"all":[7,8,1]`, `"all":[7,8,1,2]`} {
		n := string(want[len(want)-2])
		output, err := inDirectory(t, o, `"type":"add","n":`+n, `"type":"read"`)
		if err != nil || !strings.Contains(output, want) {
			t.Errorf("got %s, %v, want %s", output, err, want)
		}
	}

	if reads != 1 {
		t.Errorf("the file was read %d times, want once", reads)
	}
	if all, err := os.ReadFile(file); string(all) != "\x00old" {
		t.Errorf("the file has %q, %v, want its old contents", all, err)
	}
}

func TestUnreadableEarlierDataPreventsStart(t *testing.T) {
	broken := &journal.Earlier{Suffix: ".db", Read: func(string) ([][]byte, error) {
		return nil, errors.New("it is of version 3")
	}}

	for _, c := range []struct {
		name, content string
		earlier       *journal.Earlier
		want          string // with DIR for the directory; empty if the node starts
	}{
		{"n1.db", "\x00\x01", nil, "the node has no journal yet, and DIR/n1.db may hold its data, " +
			"which this service cannot read: start the service and the eddy that wrote it. " +
			"If the node is to start without data, move the file to another directory"},
		{"n1.log2", "eddy log 2\n", nil, "the node has no journal yet, and DIR/n1.log2 may hold its data"},
		{"n1.db", "\x00\x01", broken, "the data of an earlier eddy in DIR/n1.db cannot be read: it is of version 3"},
		{"n1.log", "a line for people: \u00e9\n", nil, ""},
		{"n1.journal.bak", "\x00", nil, ""},
		{"n12.db", "\x00\x01", nil, ""},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, c.name)
		if err := os.WriteFile(file, []byte(c.content), 0o644); err != nil {
			t.Fatal(err)
		}

		want := strings.Replace(c.want, "DIR/", dir+string(filepath.Separator), 1)
		for range 2 { // A failed start must leave nothing behind that affects the next.
			_, err := inDirectory(t, journal.Options{Dir: dir, Earlier: c.earlier})
			switch {
			case want == "":
				if err != nil {
					t.Errorf("with %s: got %v, want no error", c.name, err)
				}
			case err == nil || !strings.Contains(err.Error(), want):
				t.Errorf("with %s: got %v, want %s", c.name, err, want)
			}
		}
	}
}
