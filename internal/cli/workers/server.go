package workers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/statedir"
	"eddy/internal/nodekit/disk"
	"eddy/internal/remote"
)

// accessFlags are the names of the flags that [DeclareAccess] declares.
var accessFlags = []string{
	"nats-token", "nats-user", "nats-password", "nats-creds", "nats-nkey", "nats-ca", "nats-cert", "nats-key",
}

// Secrets can be passed in these environment variables, because other users of a machine can read a process's flags but
// not its environment.
const (
	tokenVariable    = "EDDY_NATS_TOKEN"
	passwordVariable = "EDDY_NATS_PASSWORD"
)

// DeclareAccess declares the flags that give access to a NATS server.
func DeclareAccess(flags *pflag.FlagSet) *remote.Access {
	a := &remote.Access{}
	flags.StringVar(&a.Token, "nats-token", "", "token for the NATS server; it is safer to set $"+tokenVariable)
	flags.StringVar(&a.User, "nats-user", "", "user name for the NATS server")
	flags.StringVar(&a.Password, "nats-password", "",
		"password for the NATS server; it is safer to set $"+passwordVariable)
	flags.StringVar(&a.Creds, "nats-creds", "", "credentials file for the NATS server, as written by nsc")
	flags.StringVar(&a.NKey, "nats-nkey", "", "file that contains an nkey seed")
	flags.StringVar(&a.CA, "nats-ca", "", "CA certificate file for verifying the NATS server")
	flags.StringVar(&a.Cert, "nats-cert", "", "certificate file of this client, or of the embedded server")
	flags.StringVar(&a.Key, "nats-key", "", "key file for --nats-cert")
	return a
}

// accessArguments returns the flags that reproduce the access settings, omitting secrets.
func accessArguments(a *remote.Access) []string {
	flags := []struct{ name, value string }{
		{"--nats-user", a.User},
		{"--nats-creds", a.Creds},
		{"--nats-nkey", a.NKey},
		{"--nats-ca", a.CA},
		{"--nats-cert", a.Cert},
		{"--nats-key", a.Key},
	}

	var args []string
	for _, f := range flags {
		if f.value != "" {
			args = append(args, f.name, f.value)
		}
	}
	return args
}

// withEnvironment fills in secrets from the environment, unless flags have already supplied credentials.
func withEnvironment(a remote.Access) remote.Access {
	if a.Token == "" && a.User == "" && a.Creds == "" && a.NKey == "" {
		a.Token = os.Getenv(tokenVariable)
	}
	if a.User != "" && a.Password == "" {
		a.Password = os.Getenv(passwordVariable)
	}
	return a
}

// Dial connects to a NATS server with the given client name, using the credentials from the flags and the environment.
func Dial(url, name string, given *remote.Access) (*remote.Conn, error) {
	access := withEnvironment(*given)
	access.URL = url
	access.Name = name
	return remote.Connect(access)
}

// Server holds the flags that select a NATS server, which is either external or started by this process.
type Server struct {
	url       string
	listen    string
	data      string // the embedded server's directory; if it is empty, the server is temporary or that of a worker
	temporary bool
	access    *remote.Access
	own       []string // names of the flags for the embedded server
}

// Declare declares the flags. dataFlag is the name of the flag that sets the embedded server's data directory.
func (n *Server) Declare(flags *pflag.FlagSet, dataFlag string) {
	flags.StringVar(&n.url, "nats", "",
		"URL of the NATS server, or of several in a cluster, separated by commas (default: an embedded server)")
	flags.StringVar(&n.listen, "listen", remote.ListenDefault,
		"address of the embedded server; if other machines can reach it, it needs credentials")
	flags.StringVar(&n.data, dataFlag, "",
		"directory for the data of the embedded server (default: a lasting one, which it prints)")
	n.access = DeclareAccess(flags)
	n.own = []string{"listen", dataFlag}
}

func (n *Server) check(flags *pflag.FlagSet) error {
	if n.url != "" && slices.ContainsFunc(n.own, flags.Changed) {
		return fmt.Errorf("--%s cannot be used with --nats: they configure the embedded server",
			strings.Join(n.own, " and --"))
	}
	if n.url == "" && (n.access.Creds != "" || n.access.NKey != "") {
		return errors.New("--nats-creds and --nats-nkey need --nats: the embedded server accepts a token or a password")
	}
	return nil
}

// Connect connects to the server. If --nats is not set, it first starts the embedded server and prints a sentence that
// explains how to reach it; others is the beginning of that sentence.
func (n *Server) Connect(flags *pflag.FlagSet, name, others string) (conn *remote.Conn, end func(), err error) {
	if err := n.check(flags); err != nil {
		return nil, nil, err
	}
	access := withEnvironment(*n.access)
	access.URL = n.url
	access.Name = name

	connect := remote.Connect
	closeServer := func() {}
	if n.url == "" {
		server, err := n.start(access)
		if err != nil {
			return nil, nil, err
		}
		closeServer = server.Close
		connect = server.Connect
		if access.CA == "" { // The certificate and key belong to the server, which then asks its clients for none.
			access.Cert = ""
			access.Key = ""
		}

		host, _, _ := net.SplitHostPort(n.listen)
		fmt.Fprintf(os.Stdout, "NATS server at %s, on %s, with its data in %s. %s %s.\n",
			server.URL(), host, cmp.Or(n.data, "a temporary directory"), others, server.URL())
	}

	conn, err = connect(access)
	if err != nil {
		closeServer()
		return nil, nil, err
	}
	return conn, func() {
		conn.Close()
		closeServer()
	}, nil
}

// start starts the embedded server, and sets n.data to the directory that it uses.
//
// The default directory of a worker does not depend on its address, so its sweeps can be resumed at another address.
// While one worker uses that directory, further ones get their own, which they find again by their port.
func (n *Server) start(access remote.Access) (*remote.Server, error) {
	startIn := func(dir string) (*remote.Server, error) {
		n.data = dir
		return remote.StartServer(remote.ServerOptions{Listen: n.listen, Data: dir, Access: access})
	}
	if n.data != "" || n.temporary {
		return startIn(n.data)
	}

	dir, err := statedir.Path("worker")
	if err != nil {
		return nil, fmt.Errorf("the NATS server has no default directory, because %w", err)
	}
	_, port, _ := net.SplitHostPort(n.listen)
	ofPort := dir + "-" + port
	if _, err := os.Stat(ofPort); err == nil && port != "0" {
		dir = ofPort
	}

	server, err := startIn(dir)
	for next := ofPort; errors.Is(err, disk.ErrLocked); next += "+" {
		server, err = startIn(next)
	}
	return server, err
}

// embedded is the value of --on for a server that this program starts.
const embedded = "embedded"

// reachWorkers connects to the NATS server given by --on. For an embedded server, it first starts the server and an
// in-process worker, which runs work in a goroutine until end is called.
func reachWorkers(
	on string, given *remote.Access, name string, work func(context.Context, *remote.Conn),
) (conn *remote.Conn, end func(), err error) {
	if on != embedded {
		conn, err = Dial(on, name, given)
		if err != nil {
			return nil, nil, err
		}
		return conn, conn.Close, nil
	}

	token := rand.Text() // No other process needs it, so it is not stored.
	server, err := remote.StartServer(remote.ServerOptions{Listen: "127.0.0.1:0", Token: token})
	if err != nil {
		return nil, nil, err
	}
	worker, err := server.Connect(remote.Access{Token: token, Name: "eddy embedded worker"})
	if err != nil {
		server.Close()
		return nil, nil, err
	}

	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		work(ctx, worker)
	}()
	stop := func() {
		cancel()
		<-stopped
		worker.Close()
		server.Close()
	}

	conn, err = server.Connect(remote.Access{Token: token, Name: name})
	if err != nil {
		stop()
		return nil, nil, err
	}
	return conn, func() {
		conn.Close()
		stop()
	}, nil
}
