//go:build check

package remote

import (
	"bufio"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// silentServer returns the URL of a server that completes one handshake, in which it advertises another server. After
// that it neither reads, writes nor closes the connection, like a machine that has lost its power.
func silentServer(t *testing.T, other net.Addr) string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		fmt.Fprintf(conn, `INFO {"headers":true,"max_payload":1048576,"connect_urls":[%q]}`+"\r\n", other)
		for lines := bufio.NewScanner(conn); lines.Scan() && lines.Text() != "PING"; {
		}
		fmt.Fprint(conn, "PONG\r\n")
		<-t.Context().Done()
	}()
	return "nats://" + listener.Addr().String()
}

func TestConnectionMovesFromASilentServerToAnother(t *testing.T) {
	t.Parallel()
	other := startForeign(t, server.Options{})
	url := foreignURL(t, other)
	short := defaultWaits
	short.silence = 200 * time.Millisecond
	for name, message := range map[string][]byte{"short messages": nil, "blocked writes": make([]byte, 1<<20)} {
		c := must(connectWith(Access{URL: silentServer(t, other.Addr())}, short))(t)
		defer c.Close()
		for deadline := time.Now().Add(timeout); c.nc.ConnectedUrl() != url; time.Sleep(5 * time.Millisecond) {
			_ = c.nc.Publish("eddy.test", message) // This fails while the server is silent.
			if time.Now().After(deadline) {
				t.Fatalf("%s: the connection stays with the silent server", name)
			}
		}
	}
}
