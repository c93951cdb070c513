package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"

	"eddy/internal/base/setting"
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

	log *os.File // receives the server's warnings and errors; the default is the standard error
}

// ListenDefault is the default address of a [Server]. It is reachable only from this machine.
const ListenDefault = "127.0.0.1:4222"

// Server is a NATS server with JetStream that this program started, and that exits when this program does. If its
// process dies, it is restarted with the same address, credentials and directory.
type Server struct {
	address   string
	scheme    string
	temporary string // directory to delete on Close

	program string
	config  natsconfig.Server
	log     *os.File

	closing context.Context // done once Close is called
	stop    context.CancelFunc
	stopped chan struct{} // closed when the last process has exited, after err is set
	err     error         // why the server was given up; nil after Close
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

	s := &Server{scheme: "nats", program: program, config: c, log: cmp.Or(o.log, os.Stderr)}
	if o.Cert != "" || o.Key != "" {
		s.scheme = "tls"
	}
	if o.Data == "" {
		s.temporary, err = os.MkdirTemp("", "eddy-nats-")
		if err != nil {
			return nil, err
		}
		s.config.Data = s.temporary
	}

	if err := s.start(); err != nil {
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

// start starts the first process, and a goroutine that supervises it.
func (s *Server) start() error {
	p, err := s.launch()
	if err != nil {
		return err
	}

	// A restart keeps the port, even if the system chose it.
	s.address = p.address
	_, port, _ := net.SplitHostPort(p.address)
	s.config.Port, _ = strconv.Atoi(port)

	s.closing, s.stop = context.WithCancel(context.Background())
	s.stopped = make(chan struct{})
	go func() {
		defer close(s.stopped)
		s.err = s.supervise(p)
	}()
	return nil
}

// Connect is like the function [Connect], for this server. If the server dies and cannot be restarted, the connection
// is closed, and its methods return the reason.
func (s *Server) Connect(a Access) (*Conn, error) {
	a.URL = s.URL()
	c, err := Connect(a)
	if err != nil {
		return nil, err
	}

	c.server = s
	go func() {
		<-s.stopped
		if s.err != nil {
			c.nc.Close()
		}
	}()
	return c, nil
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
	<-s.stopped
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
