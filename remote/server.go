package remote

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"

	"eddy/internal/setting"
	"eddy/remote/eddy-nats/config"
)

// ServerOptions configures a NATS server that this program starts.
type ServerOptions struct {
	Listen string // host:port; port 0 picks a free one; the default is ListenDefault
	Data   string // directory for JetStream's data; empty for a temporary one
	// Access holds the credentials that clients must present. Cert and Key are the server's own, and if CA is set,
	// clients need a certificate.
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
	if port == 0 {
		port = -1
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
		o.Data = s.temporary
	}

	if err := s.start(exec.Command(program), o.serverConfig(host, port)); err != nil {
		s.clean()
		if reason, taken := strings.CutPrefix(err.Error(), config.CannotListen); taken {
			return nil, setting.Errorf("{listen} %s: %s; if a NATS server runs there, "+
				"connect to it with {nats} nats://%s, or listen on another port", o.Listen, reason, o.Listen)
		}
		return nil, fmt.Errorf("the NATS server cannot start: %w", err)
	}
	return s, nil
}

// serverConfig returns the configuration for a server program that listens on the given host and port.
func (o ServerOptions) serverConfig(host string, port int) config.Server {
	return config.Server{
		Host:       host,
		Port:       port,
		PayloadMax: payloadMax,
		Data:       o.Data,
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
}

// start starts the server program, which runs until its input is closed, and waits for it to print its address.
func (s *Server) start(program *exec.Cmd, c config.Server) error {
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
	address, ready := strings.CutPrefix(strings.TrimSpace(line), "at ")
	if ready {
		s.address = address
		return nil
	}

	rest, _ := io.ReadAll(output)
	s.stop()
	if line == "" {
		return fmt.Errorf("%s printed no output: %w", program.Path, errors.Join(writeErr, err))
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
