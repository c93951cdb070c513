package remote

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"eddy/internal/base/setting"
	"eddy/internal/base/statedir"
	"eddy/remote/client"
)

// Access specifies the address of a NATS server and the credentials for it.
type Access struct {
	URL            string // URL of one server, or comma-separated URLs of a cluster
	Token          string
	User, Password string
	Creds, NKey    string // paths of a credentials file and an NKey seed file
	CA, Cert, Key  string // paths of the server's CA certificate, and of the client's certificate and key
	Name           string // connection name, shown to the server's administrator
}

// Conn is a connection to a NATS server. It reconnects automatically, unless the server rejects something that it sent.
// In that case, its methods return an error.
type Conn struct {
	nc     *nats.Conn
	js     jetstream.JetStream
	url    string      // without secrets
	events chan string // status messages about the connection, for the user
	closed chan struct{}
	waits  waits
	server *Server // set by [Server.Connect]
}

// waits holds the timeouts that tests shorten.
type waits struct {
	firstWorker  time.Duration // how long to wait for the first worker that runs nodes
	otherWorkers time.Duration // how long to wait for each further worker
	silence      time.Duration // how long the other side may be silent before it is presumed dead
	hello        time.Duration // how long to wait for a running node's hello
	objection    time.Duration // how long a returning node waits for a rival to object
}

var defaultWaits = waits{
	firstWorker:  3 * time.Second,
	otherWorkers: 500 * time.Millisecond,
	silence:      10 * time.Second,
	hello:        claimTimeout,
	objection:    claimTimeout,
}

const (
	connectTimeout  = 5 * time.Second
	requestTimeout  = 5 * time.Second
	reconnectFirst  = 50 * time.Millisecond
	reconnectMax    = 5 * time.Second
	reconnectSpread = 4 // a delay is randomly lengthened by up to a quarter
	pingsMax        = 4 // pings without a reply after which a server is presumed dead
)

// inboxPrefix puts reply subjects under Eddy's prefix.
const inboxPrefix = "eddy.inbox"

// Connect connects to a NATS server. Without credentials, it finds the token of an embedded server, as
// [client.Connect] does. Its errors suggest a remedy.
func Connect(a Access) (*Conn, error) { return connectWith(a, defaultWaits) }

func connectWith(a Access, w waits) (*Conn, error) {
	if a.URL == "" {
		return nil, errors.New("the URL of the NATS server is missing: use one such as nats://127.0.0.1:4222")
	}
	if err := checkURL(a.URL); err != nil {
		return nil, err
	}

	c := &Conn{url: WithoutSecrets(a.URL), events: make(chan string, 16), closed: make(chan struct{}), waits: w}
	credentials, err := a.credentials()
	if err != nil {
		return nil, err
	}

	c.nc, err = client.Connect(a.URL, append(c.options(a.Name), credentials...)...)
	if err != nil {
		return nil, c.explain(err)
	}

	c.js, err = jetstream.New(c.nc, jetstream.WithDefaultTimeout(requestTimeout))
	if err != nil {
		c.nc.Close()
		return nil, err
	}
	return c, nil
}

// options returns the options for a connection with the given name, apart from the credentials.
func (c *Conn) options(name string) []nats.Option {
	return []nats.Option{
		nats.Name(name),
		nats.Timeout(connectTimeout),
		nats.CustomInboxPrefix(inboxPrefix),
		nats.MaxReconnects(-1),
		nats.CustomReconnectDelay(reconnectDelay),
		nats.IgnoreAuthErrorAbort(),

		// A lost machine does not close its connections, and by default the client needs minutes to notice that. Writes
		// need their own timeout, because a blocked write also blocks the pings.
		nats.PingInterval(c.waits.silence / (pingsMax + 1)),
		nats.MaxPingsOutstanding(pingsMax),
		nats.FlusherTimeout(c.waits.silence),
		nats.ReconnectOnFlusherError(),

		nats.DisconnectErrHandler(c.reportDisconnect),
		nats.ClosedHandler(func(*nats.Conn) { close(c.closed) }),
		nats.ReconnectHandler(c.reportReconnect),
		nats.ErrorHandler(c.reportError),
	}
}

func (c *Conn) reportDisconnect(_ *nats.Conn, err error) {
	if err != nil { // nil if Close was called
		c.report(fmt.Sprintf("Lost the connection to %s (%v); reconnecting.", c.url, err))
	}
}

func (c *Conn) reportReconnect(nc *nats.Conn) {
	c.report("Reconnected to " + WithoutSecrets(nc.ConnectedUrl()) + ".")
}

// reportError reports the asynchronous errors that the user can remedy.
func (c *Conn) reportError(_ *nats.Conn, _ *nats.Subscription, err error) {
	switch {
	case errors.Is(err, nats.ErrPermissionViolation):
		c.report(fmt.Sprintf("%s forbids a subject that Eddy needs (%v): "+
			"allow this user eddy.>, $JS.>, $KV.eddy_sweeps.>, $KV.eddy_nodes.> and $O.eddy_programs.>.", c.url, err))
	case errors.Is(err, nats.ErrSlowConsumer):
		c.report("Messages are being dropped, because they arrive faster than they are processed.")
	}
}

// checkURL returns an error if any of the comma-separated URLs has a scheme that NATS does not use.
func checkURL(urls string) error {
	for text := range strings.SplitSeq(WithoutSecrets(urls), ",") {
		scheme, _, found := strings.Cut(strings.TrimSpace(text), "://")
		if found && !slices.Contains([]string{"nats", "tls", "ws", "wss"}, scheme) {
			return fmt.Errorf("%s is not the URL of a NATS server: "+
				"use one such as nats://127.0.0.1:4222, or tls:// for TLS", text)
		}
	}
	return nil
}

// Close flushes and closes the connection. If the server is silent, it may return before that is complete.
func (c *Conn) Close() {
	finishes(func() {
		if c.nc.IsConnected() {
			_ = c.nc.FlushTimeout(time.Second) // fails if the server is gone
		}
		c.nc.Close()
	})
}

// closeTimeout limits each step of leaving a server.
const closeTimeout = 1500 * time.Millisecond

// finishes runs f concurrently, and reports whether it returns within closeTimeout. The library holds the connection's
// mutex while it dials, so any of its methods can take connectTimeout for each silent server.
func finishes(f func()) bool {
	done := make(chan struct{})
	go func() {
		f()
		close(done)
	}()

	select {
	case <-done:
		return true
	case <-time.After(closeTimeout):
		return false
	}
}

// whileOpen returns a context that is also cancelled when the connection is closed.
func (c *Conn) whileOpen(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		select {
		case <-c.closed:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// lost returns the reason why the server closed the connection. It returns nil while the connection is open, and after
// Close.
func (c *Conn) lost() error {
	if s := c.server; s != nil && isClosed(s.stopped) && s.err != nil {
		return s.err
	}
	if err := c.nc.LastError(); c.nc.IsClosed() && err != nil {
		return fmt.Errorf("%s closed the connection: %w", c.url, err)
	}
	return nil
}

// Client returns a client for the named cluster.
func (c *Conn) Client(cluster string) client.Cluster { return client.New(c.nc, cluster) }

// URL returns the URL of the server, without secrets.
func (c *Conn) URL() string { return c.url }

// ping measures a round trip to the server.
func ping(nc *nats.Conn) (time.Duration, error) {
	start := time.Now()
	err := nc.FlushTimeout(requestTimeout)
	return time.Since(start), err
}

// report queues a status message for the user, or drops it if the queue is full.
func (c *Conn) report(text string) { offer(c.events, text) }

// reconnectDelay implements exponential backoff, with jitter so that clients do not all reconnect simultaneously. The
// delay doubles only with every third attempt, so that a client soon finds a server that has restarted.
func reconnectDelay(attempts int) time.Duration {
	pause := min(reconnectMax, reconnectFirst<<min(attempts/3, 16))
	return pause + rand.N(pause/reconnectSpread+1)
}

// credentials returns the options for authentication.
func (a Access) credentials() ([]nats.Option, error) {
	var options []nats.Option
	switch {
	case a.Creds != "":
		if _, err := os.Stat(a.Creds); err != nil {
			return nil, fmt.Errorf("the credentials file cannot be read: %w; "+
				"create it with nsc, or get it from the administrator of the server", err)
		}
		options = append(options, nats.UserCredentials(a.Creds))
	case a.NKey != "":
		option, err := nats.NkeyOptionFromSeed(a.NKey)
		if err != nil {
			return nil, fmt.Errorf("the nkey file %s cannot be used: %w; "+
				"expected the seed of a user, as written by nk -gen user", a.NKey, err)
		}
		options = append(options, option)
	case a.Token != "":
		options = append(options, nats.Token(a.Token))
	case a.User != "":
		options = append(options, nats.UserInfo(a.User, a.Password))
	}

	if a.CA != "" {
		options = append(options, nats.RootCAs(a.CA))
	}
	if a.Cert != "" || a.Key != "" {
		options = append(options, nats.ClientCert(a.Cert, a.Key))
	}
	return options, nil
}

// explain adds a suggested remedy to an error from the NATS client.
func (c *Conn) explain(err error) error {
	if explained := c.explainTLS(err); explained != nil {
		return explained
	}

	var invalid *url.Error
	text := err.Error()
	switch {
	case errors.As(err, &invalid): // Its text would repeat the secrets of the URL.
		return fmt.Errorf("%s is not a valid URL: use one such as nats://127.0.0.1:4222, "+
			"and put secrets into EDDY_NATS_PASSWORD or EDDY_NATS_TOKEN", c.url)
	case errors.Is(err, nats.ErrAuthorization), errors.Is(err, nats.ErrAuthExpired),
		strings.Contains(strings.ToLower(text), "authorization violation"):
		return setting.Errorf("%s rejects these credentials: check the password, token or file "+
			"({nats-user} and {nats-password}, {nats-token}, {nats-creds}, or EDDY_NATS_PASSWORD and EDDY_NATS_TOKEN). "+
			"An embedded server that was given none accepts only commands of the same user on the same machine, "+
			"with the same home directory and %s", c.url, statedir.Variable)
	case errors.Is(err, nats.ErrNoServers), errors.Is(err, nats.ErrTimeout), os.IsTimeout(err),
		strings.Contains(text, "connection refused"), strings.Contains(text, "no such host"):
		return fmt.Errorf("cannot reach a NATS server at %s (%w): start one with nats-server -js or eddy worker",
			c.url, err)
	case errors.Is(err, jetstream.ErrJetStreamNotEnabled), errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount),
		errors.Is(err, nats.ErrNoResponders):
		return fmt.Errorf("the NATS server at %s has JetStream disabled: "+
			"start it with nats-server -js, or enable JetStream for this account", c.url)
	}
	return fmt.Errorf("NATS at %s: %w", c.url, err)
}

// explainTLS is like explain, but returns nil unless the error concerns TLS or certificates.
func (c *Conn) explainTLS(err error) error {
	var unknown x509.UnknownAuthorityError
	var host x509.HostnameError
	text := err.Error()

	switch {
	case strings.Contains(text, "rootCA file"), strings.Contains(text, "root certificate"):
		return fmt.Errorf("the CA certificate cannot be read: %w; "+
			"expected the PEM certificate of the authority that signed the server's certificate", err)
	case strings.Contains(text, "loading client certificate"):
		return fmt.Errorf("the certificate cannot be used: %w; both the certificate and its key must be PEM files", err)
	case errors.As(err, &unknown), strings.Contains(text, "certificate signed by unknown authority"):
		return setting.Errorf("the certificate of %s was signed by an unknown authority: "+
			"specify the CA certificate with {nats-ca}", c.url)
	case errors.As(err, &host):
		return fmt.Errorf("the certificate of %s is for another host: %w; use that host's name in the URL", c.url, err)
	case errors.Is(err, nats.ErrSecureConnRequired):
		return setting.Errorf("%s requires TLS: "+
			"use tls:// instead of nats://, and {nats-ca} if you run your own authority", c.url)
	case strings.Contains(text, "certificate required"), strings.Contains(text, "bad certificate"),
		strings.Contains(text, "closed by remote after TLS handshake"): // the rejection arrived after the first write
		return setting.Errorf("%s requires a client certificate (%w): specify one with {nats-cert} and {nats-key}",
			c.url, err)
	case errors.Is(err, nats.ErrSecureConnWanted):
		return setting.Errorf("%s does not support TLS: "+
			"remove {nats-ca}, {nats-cert} and tls://, or give the server a certificate", c.url)
	}
	return nil
}

// WithoutSecrets removes users and passwords from a URL, or from several separated by commas.
func WithoutSecrets(urls string) string {
	list := strings.Split(urls, ",")
	for i, text := range list {
		// The URL is not parsed, because it may have no scheme, or be invalid and appear in an error.
		secret, host, found := strings.CutLast(text, "@")
		if !found {
			continue
		}

		list[i] = host
		if scheme, _, found := strings.Cut(secret, "://"); found {
			list[i] = strings.TrimSpace(scheme) + "://" + list[i]
		}
	}
	return strings.Join(list, ",")
}
