// Package localtoken lets a user's clients find the token of an embedded server that the same user has started.
//
// A server without other credentials has a new random token for each start. While it listens, it keeps that token in a
// file that is named after its address, and that only its user can read. It also announces a hash of the token as its
// name. A client sends the token only if both the address that it has reached and the name match. Nobody else can
// listen on that address while the server does, and afterwards the token is worthless.
package localtoken

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"eddy/internal/base/statedir"
	"eddy/internal/remote/natsconfig"
)

// Dir returns the directory of the token files.
func Dir() (string, error) { return statedir.Path("tokens") }

// ServerName returns the name that a server with the given token announces to its clients.
func ServerName(token string) string {
	hash := sha256.Sum256([]byte(token))
	return fmt.Sprintf("eddy-%x", hash[:16])
}

// Find is the option that makes a connection look for the token whenever it connects or reconnects. It must be the last
// option, because it has no effect if the others or the URL provide credentials or a dialer.
func Find(o *nats.Options) error {
	hasUser := func(url string) bool { return strings.Contains(url, "@") }
	hasSecret := o.Token != "" || o.TokenHandler != nil || o.User != "" || o.UserInfo != nil
	hasKey := o.Nkey != "" || o.UserJWT != nil
	if hasSecret || hasKey || slices.ContainsFunc(o.Servers, hasUser) || o.CustomDialer != nil {
		return nil
	}

	d := &dialer{Timeout: o.Timeout}
	if o.Dialer != nil {
		d.Dialer = *o.Dialer
	}
	o.CustomDialer = d
	o.TokenHandler = func() string { return d.token }
	return nil
}

// dialer finds the token for each server that it dials. The NATS client dials and then asks for the token in one
// goroutine, while it holds the lock of its connection.
type dialer struct {
	net.Dialer
	token string // the token for the server that was dialled last; empty if there is none
}

// Dial implements [nats.CustomDialer].
func (d *dialer) Dial(network, address string) (net.Conn, error) {
	d.token = ""
	conn, err := d.Dialer.Dial(network, address)
	if err != nil {
		return nil, err
	}

	dir, err := Dir()
	if err != nil {
		return conn, nil
	}
	stored, err := os.ReadFile(natsconfig.TokenFile(dir, conn.RemoteAddr().String()))
	if err != nil {
		return conn, nil
	}

	// After a crash of the machine, the file may remain although another server has taken the address.
	token := strings.TrimSpace(string(stored))
	buffered := bufferedConn{conn, bufio.NewReader(conn)}
	if buffered.peekName() == ServerName(token) {
		d.token = token
	}
	return buffered, nil
}

// bufferedConn is a connection whose first bytes can be inspected before the NATS client reads them.
type bufferedConn struct {
	net.Conn
	reader *bufio.Reader
}

func (c bufferedConn) Read(p []byte) (int, error) { return c.reader.Read(p) }

// infoTimeout is how long to wait for a server's first line.
const infoTimeout = 5 * time.Second

// peekName returns the name in the INFO line with which a server begins, even with TLS. It returns "" if there is none.
func (c bufferedConn) peekName() string {
	_ = c.SetReadDeadline(time.Now().Add(infoTimeout)) // If the connection is broken, the read fails too.
	defer c.SetReadDeadline(time.Time{})

	var line []byte
	for !bytes.HasSuffix(line, []byte("\n")) {
		var err error
		line, err = c.reader.Peek(len(line) + 1)
		if err != nil {
			return ""
		}
	}

	var info struct {
		Name string `json:"server_name"`
	}
	_ = json.Unmarshal(bytes.TrimPrefix(line, []byte("INFO ")), &info) // Any other line leaves the name empty.
	return info.Name
}
