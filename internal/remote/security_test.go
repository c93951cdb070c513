//go:build check

package remote

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nkeys"
)

// expectRejected checks that connecting, or opening the sweep store, fails with an error that contains want.
func expectRejected(t *testing.T, a Access, want string) {
	t.Helper()
	c, err := Connect(a)
	if err == nil {
		defer c.Close()
		_, err = c.openSweepStore(t.Context(), "sweepsweep")
	}
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%+v: %v; want %s", a, err, want)
	}
}

// allowed checks that a connection can do all that a sweep needs.
func allowed(t *testing.T, a Access) {
	t.Helper()
	c := must(Connect(a))(t)
	t.Cleanup(c.Close)
	done := &counting{done: make([]atomic.Int32, 20)}
	work(t, c, "one", done, nil)
	second := must(Connect(a))(t)
	t.Cleanup(second.Close)
	got, err := ask(t, second, NewSweep(testBuild, 20, nil), "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	eachOnce(t, got.taken, 20)
}

// foreign starts a server that is configured independently of Eddy, and returns its URL.
func foreign(t testing.TB, o server.Options) string { return foreignURL(t, startForeign(t, o)) }

func startForeign(t testing.TB, o server.Options) *server.Server {
	t.Helper()
	o.Host, o.Port, o.NoLog, o.NoSigs, o.StoreDir = "127.0.0.1", server.RANDOM_PORT, true, true, t.TempDir()
	s, err := server.NewServer(&o)
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() {
		s.Shutdown()
		s.WaitForShutdown()
	})
	return s
}

func foreignURL(t testing.TB, s *server.Server) string {
	t.Helper()
	if !s.ReadyForConnections(timeout) {
		t.Fatal("a server is not ready")
	}
	return "nats://" + s.Addr().String()
}

func TestPasswordAndTokenAreRequired(t *testing.T) {
	t.Parallel()
	user := must(StartServer(ServerOptions{Listen: "127.0.0.1:0", User: "eddy", Password: "right"}))(t)
	t.Cleanup(user.Close)
	expectRejected(t, Access{URL: user.URL()}, "rejects these credentials")
	expectRejected(t, Access{URL: user.URL(), User: "eddy", Password: "wrong"}, "check the password")
	allowed(t, Access{URL: user.URL(), User: "eddy", Password: "right"})
	token := must(StartServer(ServerOptions{Listen: "127.0.0.1:0", Token: "right"}))(t)
	t.Cleanup(token.Close)
	expectRejected(t, Access{URL: token.URL(), Token: "wrong"}, "rejects these credentials")
	allowed(t, Access{URL: token.URL(), Token: "right"})
}

func TestTheUserOfAnEmbeddedServerStaysBelowEddysPrefix(t *testing.T) {
	t.Parallel()
	s := must(StartServer(ServerOptions{Listen: "127.0.0.1:0", User: "eddy", Password: "p"}))(t)
	t.Cleanup(s.Close)
	c := must(Connect(Access{URL: s.URL(), User: "eddy", Password: "p"}))(t)
	t.Cleanup(c.Close)
	if err := c.nc.Publish("payroll.pay", nil); err != nil {
		t.Fatal(err)
	}
	if said := receive(t, c.events); !strings.Contains(said, "payroll.pay") {
		t.Errorf("got %q, want an event about payroll.pay", said)
	}
}

func TestServerThatOthersReachRequiresCredentials(t *testing.T) {
	t.Parallel()
	for _, listen := range []string{"0.0.0.0:0", ":0", "10.1.2.3:4222", "[::]:0", "example.org:4222"} {
		if s, err := StartServer(ServerOptions{Listen: listen}); err == nil || !strings.Contains(err.Error(), "without credentials") {
			t.Errorf("%s: got %v, %v, want an error about listening without credentials", listen, s, err)
		}
	}
	if _, err := StartServer(ServerOptions{Listen: "4222"}); err == nil || !strings.Contains(err.Error(), "expected an address and a port") {
		t.Errorf("got the error %v, want one that asks for an address and a port", err)
	}
	taken := serve(t)
	if _, err := StartServer(ServerOptions{Listen: strings.TrimPrefix(taken.URL(), "nats://")}); err == nil || !strings.Contains(err.Error(), "listen on another port") {
		t.Errorf("got the error %v, want one that suggests another port", err)
	}
}

// certificates writes an authority's certificate, and one that it signed, with its key.
func certificates(t *testing.T) (ca, cert, key string) {
	t.Helper()
	dir := t.TempDir()
	write := func(name, kind string, der []byte) string {
		path := filepath.Join(dir, name)
		must(0, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))(t)
		return path
	}
	authority := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))(t)
	root := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "authority"}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	rootDER := must(x509.CreateCertificate(rand.Reader, root, root, authority.Public(), authority))(t)
	own := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))(t)
	leaf := &x509.Certificate{SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: "node"}, NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	leafDER := must(x509.CreateCertificate(rand.Reader, leaf, root, own.Public(), authority))(t)
	keyDER := must(x509.MarshalECPrivateKey(own))(t)
	return write("ca.pem", "CERTIFICATE", rootDER), write("cert.pem", "CERTIFICATE", leafDER), write("key.pem", "EC PRIVATE KEY", keyDER)
}

func TestTLSOnBothSides(t *testing.T) {
	t.Parallel()
	ca, cert, key := certificates(t)
	otherCA, _, _ := certificates(t)
	s := must(StartServer(ServerOptions{Listen: "127.0.0.1:0", Cert: cert, Key: key, CA: ca}))(t)
	t.Cleanup(s.Close)
	if !strings.HasPrefix(s.URL(), "tls://") {
		t.Errorf("got %q, want a URL that begins with tls://", s.URL())
	}
	expectRejected(t, Access{URL: s.URL()}, "specify the CA certificate with nats-ca")
	expectRejected(t, Access{URL: s.URL(), CA: otherCA}, "specify the CA certificate with nats-ca")
	expectRejected(t, Access{URL: s.URL(), CA: ca}, "specify one with nats-cert")
	allowed(t, Access{URL: s.URL(), CA: ca, Cert: cert, Key: key})
	expectRejected(t, Access{URL: serve(t).URL(), CA: ca}, "does not support TLS")
}

func TestNKeyIsRequired(t *testing.T) {
	t.Parallel()
	file := func() (path, public string) {
		pair := must(nkeys.CreateUser())(t)
		path = filepath.Join(t.TempDir(), "user.nk")
		must(0, os.WriteFile(path, must(pair.Seed())(t), 0o600))(t)
		return path, must(pair.PublicKey())(t)
	}
	right, public := file()
	wrong, _ := file()
	url := foreign(t, server.Options{JetStream: true, Nkeys: []*server.NkeyUser{{Nkey: public}}})
	expectRejected(t, Access{URL: url, NKey: wrong}, "rejects these credentials")
	allowed(t, Access{URL: url, NKey: right})
}

func TestCredentialsFileIsRequired(t *testing.T) {
	t.Parallel()
	operator, account, system := must(nkeys.CreateOperator())(t), must(nkeys.CreateAccount())(t), must(nkeys.CreateAccount())(t)
	resolver := &server.MemAccResolver{}
	for _, a := range []nkeys.KeyPair{account, system} {
		public := must(a.PublicKey())(t)
		claims := jwt.NewAccountClaims(public)
		if a == account {
			claims.Limits.JetStreamLimits = jwt.JetStreamLimits{MemoryStorage: jwt.NoLimit, DiskStorage: jwt.NoLimit, Streams: jwt.NoLimit, Consumer: jwt.NoLimit}
		}
		must(0, resolver.Store(public, must(claims.Encode(operator))(t)))(t)
	}
	trusted := must(jwt.DecodeOperatorClaims(must(jwt.NewOperatorClaims(must(operator.PublicKey())(t)).Encode(operator))(t)))(t)
	url := foreign(t, server.Options{JetStream: true, TrustedOperators: []*jwt.OperatorClaims{trusted}, AccountResolver: resolver,
		SystemAccount: must(system.PublicKey())(t)})
	creds := func(signer nkeys.KeyPair) string {
		user := must(nkeys.CreateUser())(t)
		token := must(jwt.NewUserClaims(must(user.PublicKey())(t)).Encode(signer))(t)
		path := filepath.Join(t.TempDir(), "user.creds")
		must(0, os.WriteFile(path, must(jwt.FormatUserConfig(token, must(user.Seed())(t)))(t), 0o600))(t)
		return path
	}
	expectRejected(t, Access{URL: url}, "rejects these credentials")
	expectRejected(t, Access{URL: url, Creds: creds(must(nkeys.CreateAccount())(t))}, "rejects these credentials")
	allowed(t, Access{URL: url, Creds: creds(account)})
}

func TestErrorsNameTheRemedy(t *testing.T) {
	t.Parallel()
	expectRejected(t, Access{}, "URL of the NATS server is missing")
	expectRejected(t, Access{URL: "nats://127.0.0.1:1"}, "start one with nats-server -js or eddy worker")
	expectRejected(t, Access{URL: foreign(t, server.Options{})},
		"has JetStream disabled: start it with nats-server -js")
	expectRejected(t, Access{URL: "nats://127.0.0.1:1", NKey: "/nowhere"}, "expected the seed of a user")
	s := serve(t)
	c := connect(t, s)
	must(c.js.CreateStream(t.Context(), jetstream.StreamConfig{Name: storeStream, Subjects: []string{storePrefix + ">"}, Metadata: map[string]string{formatKey: "0"}}))(t)
	if _, err := c.openStore(t.Context(), "demo"); err == nil || !strings.Contains(err.Error(), `belongs to another version of Eddy (format "0", this one has "1")`) {
		t.Errorf("got the error %v, want one about another version of Eddy, with both formats", err)
	}
}

func TestHostileMessagesAreRefusedAndCounted(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const jobs = 40
	forged := make(chan struct{}) // closed when all hostile messages are sent
	c := &counting{done: make([]atomic.Int32, jobs), hold: func(job int) {
		if job >= jobs-4 {
			until(t, forged)
		}
	}}
	attacker := connect(t, s)
	end := work(t, connect(t, s), "one", c, nil)
	var notices, turns int
	o := NewSweep(testBuild, jobs, nil)
	got, err := ask(t, connect(t, s), o, "", nil, func(st SweepStatus) bool {
		if turns == 0 && st.Done > 0 { // the worker listens by now
			name, _, _ := strings.Cut((<-must(must(attacker.openSweepStore(t.Context(), "x"))(t).bucket.ListKeys(t.Context()))(t).Keys()), ".")
			for _, text := range []string{`not JSON`, `{"range":1}`, `{"worker":"w","range":-7}`, `{"worker":"w","range":40}`,
				`{"worker":"w","range":39,"results":[]}`, `{"worker":"w","range":38,"results":["x"]}`, `{"worker":"w","range":37,"results":[1,2]}`} {
				must(0, attacker.nc.Publish(turnSubject(name), []byte(text)))(t)
				turns++
			}
			for _, text := range []string{`x`, `{"build":"sh","bound":1}`, `{"build":"` + testBuild + `","bound":-7}`} {
				must(0, attacker.nc.Publish(noticeSubject(name), []byte(text)))(t)
				notices++
			}
			must(0, attacker.nc.Publish(turnSubject(name), []byte(`{"worker":"w","range":-1,"leaves":true}`)))(t) // gives back what w got
			must(0, attacker.nc.Flush())(t)
			close(forged)
		}
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	eachOnce(t, got.taken, jobs)
	if got.last.Refused != turns {
		t.Errorf("the sweep refuses %d messages of %d: %q", got.last.Refused, turns, got.said)
	}
	if worked := end(); worked.Refused != notices {
		t.Errorf("the worker refuses %d messages of %d", worked.Refused, notices)
	}
}

func TestAnInvalidSweepIsRefused(t *testing.T) {
	t.Parallel()
	for _, wrong := range []Sweep{
		{Format: 2, Build: testBuild, Jobs: 1, Batch: 1}, {Format: 1, Build: "../../etc", Jobs: 1, Batch: 1}, {Format: 1, Build: testBuild, Batch: 1},
		{Format: 1, Build: testBuild, Jobs: 1}, {Format: 1, Build: testBuild, Jobs: jobsMax + 1, Batch: 1000}, {Format: 1, Build: testBuild, Jobs: jobsMax, Batch: 1},
	} {
		if wrong.validate() == nil {
			t.Errorf("%+v is taken", wrong)
		}
	}
	for _, jobs := range []int{1, 399, 400, 12345, 1_000_000, jobsMax} {
		o := NewSweep(testBuild, jobs, json.RawMessage("1"))
		if err := o.validate(); err != nil {
			t.Errorf("%d jobs: %v", jobs, err)
		}
		if _, end := o.jobsOf(o.ranges() - 1); end != jobs {
			t.Errorf("%d jobs end at %d", jobs, end)
		}
	}
}

func TestSecretsOfAURLAreNotShown(t *testing.T) {
	t.Parallel()
	got := WithoutSecrets("nats://eddy:secret@a:4222,nats://token@b:4222,c:4222,token@d:4222,eddy:secret@e")
	if got != "nats://a:4222,nats://b:4222,c:4222,d:4222,e" {
		t.Errorf("got %q, want the addresses without their credentials", got)
	}
}
