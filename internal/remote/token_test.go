//go:build check

package remote

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"eddy/internal/nodekit/disk"
	"eddy/internal/remote/localtoken"
	"eddy/internal/remote/natsconfig"
	"eddy/remote/client"
)

func tokenFile(t *testing.T, address string) string {
	return natsconfig.TokenFile(must(localtoken.Dir())(t), address)
}

func tokenOf(t *testing.T, s *Server) string {
	return strings.TrimSpace(string(must(os.ReadFile(tokenFile(t, s.address)))(t)))
}

func TestServerWithoutCredentialsServesOnlyItsUser(t *testing.T) {
	t.Parallel()
	s := must(StartServer(ServerOptions{Listen: lastingAddress()}))(t)
	defer s.Close()
	if _, err := nats.Connect(s.URL()); !errors.Is(err, nats.ErrAuthorization) {
		t.Errorf("a client without the token gets the error %v, want a rejection", err)
	}
	expectRejected(t, Access{URL: s.URL(), Token: "wrong"}, "rejects these credentials")

	must(nats.Connect(s.URL(), nats.Token(tokenOf(t, s))))(t).Close()
	byName := strings.Replace(s.URL(), "127.0.0.1", "localhost", 1)
	for _, url := range []string{s.URL(), s.address, byName, "nats://" + tokenOf(t, s) + "@" + s.address} {
		must(client.Connect(url))(t).Close()
	}

	file := tokenFile(t, s.address)
	if mode := must(os.Stat(file))(t).Mode(); mode != 0o600 && runtime.GOOS != "windows" {
		t.Errorf("the token has the mode %v", mode)
	}
	s.Close()
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the token remains after its server: %v", err)
	}
}

func TestClientFindsTheNewTokenAfterARestart(t *testing.T) {
	t.Parallel()
	options := ServerOptions{Listen: lastingAddress()}
	s := must(StartServer(options))(t)
	old := tokenOf(t, s)
	reconnected := make(chan struct{}, 1)
	conn := must(client.Connect(s.URL(), nats.ReconnectWait(20*time.Millisecond), nats.MaxReconnects(-1),
		nats.ReconnectHandler(func(*nats.Conn) { reconnected <- struct{}{} })))(t)
	defer conn.Close()

	s.Close()
	s = must(StartServer(options))(t)
	defer s.Close()
	receive(t, reconnected)
	expectRejected(t, Access{URL: s.URL(), Token: old}, "rejects these credentials")
}

// sentTo returns the first line that a client sends to a listener that announces the given name.
func sentTo(t *testing.T, l net.Listener, name string) string {
	go func() {
		if c, err := Connect(Access{URL: l.Addr().String()}); err == nil {
			c.Close()
		}
	}()

	conn := must(l.Accept())(t)
	defer conn.Close()
	fmt.Fprintf(conn, `INFO {"server_name":%q,"auth_required":true,"max_payload":1024}`+"\r\n", name)
	return must(bufio.NewReader(conn).ReadString('\n'))(t)
}

func TestTokenIsSentToNoOtherServer(t *testing.T) {
	t.Parallel()
	token := tokenOf(t, serve(t))
	other := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	defer other.Close()

	if line := sentTo(t, other, localtoken.ServerName(token)); strings.Contains(line, token) {
		t.Error("a server with the same name at another address gets the token")
	}

	left := tokenFile(t, other.Addr().String())
	must(0, os.WriteFile(left, []byte(token+"\n"), 0o600))(t)
	defer os.Remove(left)
	if line := sentTo(t, other, "another"); strings.Contains(line, token) {
		t.Error("a server gets the token that an earlier one has left for its address")
	}
	if line := sentTo(t, other, localtoken.ServerName(token)); !strings.Contains(line, token) {
		t.Errorf("a server with the right address and name gets %q, want the token", line)
	}
}

func TestUserWithoutAPasswordIsRejected(t *testing.T) {
	t.Parallel()
	_, err := StartServer(ServerOptions{Listen: "127.0.0.1:0", User: "eddy"})
	if err == nil || !strings.Contains(err.Error(), "has no password") {
		t.Errorf("got the error %v, want one about the missing password", err)
	}
}

func TestLastingDirectoryIsSyncedAndHasOneServer(t *testing.T) {
	t.Parallel()
	options := ServerOptions{Listen: "127.0.0.1:0", Data: t.TempDir()}
	if c := must(options.serverConfig("127.0.0.1", 0))(t); !c.Sync {
		t.Error("the server is not told to sync")
	}

	defer must(StartServer(options))(t).Close()
	if _, err := StartServer(options); !errors.Is(err, disk.ErrLocked) {
		t.Errorf("a second server gets the error %v, want one that says that the directory is in use", err)
	}
}

// The program of an earlier release would neither sync nor store its token.
func TestServerProgramOfAnEarlierReleaseIsRejected(t *testing.T) {
	t.Parallel()
	earlier := exec.Command("sh", "-c", "echo at 127.0.0.1:4222; cat >/dev/null")
	_, err := startServerProcess(earlier, natsconfig.Server{})
	if err == nil || !strings.Contains(err.Error(), "another release") {
		t.Errorf("got the error %v, want one about another release", err)
	}
}

func TestInvalidURLIsReportedWithoutItsSecret(t *testing.T) {
	t.Parallel()
	_, err := Connect(Access{URL: "nats://eddy:hush%zz@127.0.0.1:port"})
	if err == nil || strings.Contains(err.Error(), "hush") {
		t.Errorf("got the error %v, want one without the password", err)
	}
}
