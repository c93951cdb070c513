//go:build check

package released_test

import (
	"bufio"
	"bytes"
	"io"
	"strings"
	"testing"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/gossip"
	"eddy/kafka"
)

// objectStore is a disk of a user's own, with only one file.
type objectStore struct{ data []byte }

func (*objectStore) Name() string             { return "object store" }
func (o *objectStore) Read() ([]byte, error)  { return bytes.Clone(o.data), nil }
func (o *objectStore) Append(p []byte) error  { o.data = append(o.data, p...); return nil }
func (*objectStore) Sync() error              { return nil }
func (o *objectStore) Truncate(n int64) error { o.data = o.data[:n]; return nil }
func (o *objectStore) Replace(p []byte) error { o.data = bytes.Clone(p); return nil }

func TestADiskOfOnesOwnKeepsTheData(t *testing.T) {
	options := journal.Options{Dir: "any"}
	for _, c := range []struct {
		name              string
		service           node.Service
		write, read, want string
	}{
		{"broadcast", gossip.Broadcast(gossip.Config{Journal: options}), `"type":"broadcast","message":7`, `"type":"read"`, `[7]`},
		{"kafka", kafka.Service(kafka.Config{Journal: options}), `"type":"send","key":"k","msg":7`, `"type":"poll","offsets":{"k":0}`, `,7]`},
	} {
		d := &objectStore{}
		if reply := asked(t, c.service, d, c.write); !strings.Contains(reply, "_ok") {
			t.Errorf("%s: got %s, want a successful reply to the write", c.name, reply)
		}
		if reply := asked(t, c.service, d, c.read); !strings.Contains(reply, c.want) {
			t.Errorf("%s after a restart: %s", c.name, reply)
		}
	}
}

// asked starts a node, and returns its reply to a request.
func asked(t *testing.T, s node.Service, d node.Disk, body string) (reply string) {
	t.Helper()
	in, to := io.Pipe()
	from, out := io.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- node.Run(s, node.Options{In: in, Out: out, Disk: d}) }()
	lines := bufio.NewScanner(from)
	for i, b := range []string{`"type":"init","node_id":"n1","node_ids":["n1"]`, body} {
		if _, err := io.WriteString(to, `{"src":"c1","dest":"n1","body":{"msg_id":`+string(rune('1'+i))+`,`+b+"}}\n"); err != nil {
			t.Fatal(err)
		}
		lines.Scan()
	}
	reply = lines.Text()
	_ = to.Close()
	go func() { _, _ = io.Copy(io.Discard, from) }()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	return reply
}
