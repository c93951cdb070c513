//go:build linux && check

package native

import (
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/engine/guest"
	"eddy/testbench/engine/sim"
)

// port matches an ephemeral port.
var port = regexp.MustCompile(`:(3[3-9]|[45]\d)\d{3}\b`)

var loadSockets = sync.OnceValues(func() (*Program, error) { return Build{}.Load("testdata/sockets", cacheDir()) })

// use runs one case of testdata/sockets, and returns the program's standard error.
func use(t *testing.T, what, actions string) string {
	t.Helper()
	p, err := loadSockets()
	if err != nil {
		t.Fatal(err)
	}
	o := options("echo")
	o.NodeCount, o.LatencyMs, o.TimeLimit = 3, 10, 4*time.Second
	if strings.Contains(what, "no answer") {
		o.TimeLimit, o.Rate = 200*time.Second, 1
	}
	what, o.KillProcess = strings.CutSuffix(what, ", its machine does not")
	if o.Actions, err = action.Parse(actions); err != nil {
		t.Fatal(err)
	}
	var description strings.Builder
	out := sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: []string{what}, Log: func(_ string, text []byte) { description.Write(text) }}).Config())
	if out.Err != nil {
		t.Errorf("%s: %v", what, out.Err)
	}
	for _, p := range out.Results.Problems {
		t.Errorf("%s: want no problems, got: %s", what, p.Text)
	}
	return strings.TrimSpace(description.String())
}

func TestSocketsBetweenNodes(t *testing.T) {
	for _, c := range []struct{ what, actions, want string }{
		{"echo", "", "hello"},
		{"half-close", "", "hello to you from 10.0.0.2:80"},
		{"refused", "", "dial tcp 10.0.0.2:81: connect: connection refused"},
		{"unknown", "", "dial tcp: lookup example.com: no such host"},
		{"outside", "", "dial tcp 192.0.2.1:80: connect: network is unreachable"},
		{"nowhere", "", "dial tcp 10.0.9.9:80: connect: no route to host"},
		{"timed out", "0s cut n0 n1", "dial tcp 10.0.0.2:80: i/o timeout"},
		{"no answer", "0s cut n0 n1", "dial tcp 10.0.0.2:80: connect: connection timed out 2m7s"},
		{"reset", "", ", read tcp 10.0.0.1:PORT->10.0.0.2:80: read: connection reset by peer"},
		{"deadline", "", "true"},
		{"full buffers", "", "4 MiB, true"},
		{"split writes", "", "2000 bytes: split true, whole true; 500 bytes: split false, whole true"},
		{"joined writes", "", "consecutive: joined true, separate true; 1 ms apart: joined true, separate true"},
		{"much", "200ms cut n0 n1; 500ms heal", "10"},
		{"user timeout, no answer", "1s cut n0 n1", "20.2s true"},
		{"garbage", "", "100 MiB received, heap below 32 MiB: true"},
		{"multicast", "", "setsockopt: protocol not available, sendto: network is unreachable"},
		{"unix forever", "", "time passes"},
		{"much", "", "10"},
		{"file", "", "700000"},
		{"buffers", "", "one two three"},
		{"taken port", "", "listen tcp :80: bind: address already in use, then <nil>"},
		{"shared port", "", "<nil>"},
		{"names", "", "n0[10.0.0.3] 10.0.0.1 10.0.0.2:80 [::]:7 127.0.0.1:8"},
		{"epoll", "", "operation not permitted"},
		{"interfaces", "", "lo[127.0.0.1/8 ::1/128]eth0[10.0.0.1/8 fd00::1/64]"},
		{"IPv6", "", "[fd00::2]:80"},
		{"unix", "", "hello, then dial unix socket: connect: no such file or directory"},
		{"UDP", "", "hello, 10.0.0.1"},
		{"several datagrams", "", "2: one\x003 two 4, cut true"},
		{"UDP refused", "", "read udp 10.0.0.1:PORT->10.0.0.2:54: read: connection refused"},
		{"HTTP", "", "200 OK hello you"},
		{"many", "", "still here"},
		{"itself", "", "dial tcp 10.0.0.1:80: socket: too many open files"},
		{"peer ends", "1s kill n1", "read tcp 10.0.0.1:PORT->10.0.0.2:80: i/o timeout"},
		{"peer ends, its machine does not", "1s kill n1", "read tcp 10.0.0.1:PORT->10.0.0.2:80: read: connection reset by peer"},
	} {
		t.Run(c.what, func(t *testing.T) {
			if description := port.ReplaceAllString(use(t, c.what, c.actions), ":PORT"); description != c.want {
				t.Errorf("the program printed %q, want %q", description, c.want)
			}
		})
	}
}
