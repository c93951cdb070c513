package remote

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"

	"eddy/internal/base/setting"
	"eddy/internal/base/shell"
	"eddy/internal/nodekit/disk"
	"eddy/internal/remote/localtoken"
	"eddy/internal/remote/natsconfig"
)

// ServerOptions configures a NATS server that this program starts.
type ServerOptions struct {
	Listen string // host:port; port 0 picks a free one; the default is ListenDefault
	Data   string // directory for JetStream's data, in which each write is synced; empty for a temporary one
	// Access holds the credentials that clients must present. Cert and Key are the server's own, and if CA is set,
	// clients need a certificate. Without credentials, the server makes a random token, which [Connect] and
	// [eddy/remote/client.Connect] find by themselves if they run as the same user.
	Access
}

// ListenDefault is the default address of a [Server]. It is reachable only from this machine.
const ListenDefault = "127.0.0.1:4222"

// Server is a NATS server with JetStream that this program started, and that exits when this program does.
type Server struct {
	address   string
	scheme    string
	stop      func()
	temporary string // directory to delete on Close
}

// StartServer starts a server. It returns an error if the server would be reachable from other machines without
// credentials.
func StartServer(o ServerOptions) (*Server, error) {
	if o.Listen == "" {
		o.Listen = ListenDefault
	}
	host, portText, err := net.SplitHostPort(o.Listen)
	port, portErr := strconv.Atoi(portText)
	if err != nil || portErr != nil {
		return nil, setting.Errorf("{listen} %s: expected an address and a port, such as %s", o.Listen, ListenDefault)
	}
	if !loopback(host) && o.Token == "" && o.User == "" {
		return nil, setting.Errorf("{listen} %s: other machines could use the server without credentials: "+
			"add {nats-token}, or {nats-user} and {nats-password}, or listen on 127.0.0.1", o.Listen)
	}
	if o.User != "" && o.Password == "" {
		return nil, setting.Errorf("{nats-user} %s has no password, so anyone could use the server: "+
			"set EDDY_NATS_PASSWORD", o.User)
	}
	if port == 0 {
		port = -1
	}
	c, err := o.serverConfig(host, port)
	if err != nil {
		return nil, err
	}

	program, err := serverProgram()
	if err != nil {
		return nil, err
	}

	s := &Server{scheme: "nats"}
	if o.Cert != "" || o.Key != "" {
		s.scheme = "tls"
	}
	if o.Data == "" {
		s.temporary, err = os.MkdirTemp("", "eddy-nats-")
		if err != nil {
			return nil, err
		}
		c.Data = s.temporary
	}

	if err := s.start(exec.Command(program), c); err != nil {
		s.clean()
		if reason, taken := strings.CutPrefix(err.Error(), natsconfig.CannotListen); taken {
			return nil, setting.Errorf("{listen} %s: %s; if a NATS server runs there, "+
				"connect to it with {nats} nats://%s, or listen on another port", o.Listen, reason, o.Listen)
		}
		if err.Error() == natsconfig.DataInUse {
			err = fmt.Errorf("%s: %w", o.Data, disk.ErrLocked)
		}
		return nil, fmt.Errorf("the NATS server cannot start: %w", err)
	}
	return s, nil
}

// serverConfig returns the configuration for a server program that listens on the given host and port.
func (o ServerOptions) serverConfig(host string, port int) (natsconfig.Server, error) {
	c := natsconfig.Server{
		Host:       host,
		Port:       port,
		PayloadMax: payloadMax,
		Data:       o.Data,
		Sync:       o.Data != "",
		Token:      o.Token,
		User:       o.User,
		Password:   o.Password,
		Cert:       o.Cert,
		Key:        o.Key,
		CA:         o.CA,

		// The user may use only the subjects of Eddy and of JetStream.
		Publish: []string{
			"eddy.>", "$JS.API.>", "$JS.ACK.>", "$JS.FC.>",
			"$KV.eddy_sweeps.>", storePrefix + ">", "$O." + programBucket + ".>",
		},
		Subscribe: []string{"eddy.>", "$KV.eddy_sweeps.>"},
	}

	needsCertificate := o.Cert != "" && o.CA != ""
	if o.Token != "" || o.User != "" || needsCertificate {
		return c, nil
	}

	var err error
	c.Token = rand.Text()
	c.Name = localtoken.ServerName(c.Token)
	c.TokenDir, err = localtoken.Dir()
	if err != nil {
		return c, fmt.Errorf("the NATS server cannot store its token, because %w", err)
	}
	return c, nil
}

// start starts the server program, which runs until its input is closed, and waits for it to print its address.
func (s *Server) start(program *exec.Cmd, c natsconfig.Server) error {
	program.Stderr = os.Stderr
	input, err := program.StdinPipe()
	if err != nil {
		return err
	}
	output, err := program.StdoutPipe()
	if err != nil {
		return err
	}

	if err := program.Start(); err != nil {
		return err
	}
	s.stop = func() {
		_ = input.Close()
		_ = program.Wait()
	}

	writeErr := json.NewEncoder(input).Encode(c)
	line, err := bufio.NewReader(output).ReadString('\n')
	address, ready := strings.CutPrefix(strings.TrimSpace(line), natsconfig.Listening)
	if ready {
		s.address = address
		return nil
	}

	_ = input.Close() // An outdated program is running, and would never close its output.
	rest, _ := io.ReadAll(output)
	s.stop()
	switch {
	case line == "":
		return fmt.Errorf("%s printed no output: %w", program.Path, errors.Join(writeErr, err))
	case program.ProcessState.Success():
		return fmt.Errorf("%s is from another release: replace it with the one from this release's archive, "+
			"or build it in Eddy's source with go build -o %s ./cmd/%s",
			program.Path, shell.Quote(program.Path), serverName)
	}
	return errors.New(strings.TrimSpace(line + string(rest)))
}

// URL returns the address of the server.
func (s *Server) URL() string {
	host, port, _ := net.SplitHostPort(s.address)
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return fmt.Sprintf("%s://%s", s.scheme, net.JoinHostPort(host, port))
}

// Close stops the server and deletes its streams if they are temporary.
func (s *Server) Close() {
	s.stop()
	s.clean()
}

func (s *Server) clean() {
	if s.temporary != "" {
		_ = os.RemoveAll(s.temporary)
	}
}

func loopback(host string) bool {
	if host == "localhost" {
		return true
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}
