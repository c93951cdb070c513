// Command eddy-nats is the NATS server with JetStream that eddy starts if the user names no other server. It is a
// separate program because the server would account for a sixth of eddy's build time, and most runs do not need it.
//
// It reads a [natsconfig.Server] from its standard input, and prints either its address or the reason why it cannot
// start. It runs until its input is closed, so it exits together with the program that started it. Warnings
// and errors go to its standard error. It checks the files of a lasting directory before NATS opens them
// (checksums.go), and restarts NATS after a failed write (restart.go).
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"eddy/internal/base/statedir"
	"eddy/internal/nodekit/disk"
	"eddy/internal/remote/natsconfig"
)

const startTimeout = 10 * time.Second

// storeMax leaves the limit to the disk. By default, NATS derives one from the free space at its start, and would keep
// rejecting writes after more has been freed.
const storeMax = 1 << 60

func main() {
	// Eddy receives the first three too, and needs the server while it shuts down. SIGPIPE means that eddy or the
	// reader of its log is gone, and the server must still stop in order. On Windows, signal.Ignore would not prevent
	// the exit.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)

	if err := run(); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// run reads the configuration, and runs the server until the input is closed.
func run() error {
	var c natsconfig.Server
	if err := json.NewDecoder(os.Stdin).Decode(&c); err != nil {
		return fmt.Errorf("cannot read the configuration from standard input "+
			"(this program is meant to be started by eddy): %w", err)
	}

	stop := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		close(stop)
	}()

	// The lock comes before the address, because it waits for a predecessor that is still stopping.
	lock, lockErr := lockData(c.Data, stop)
	if lockErr == nil {
		release := markStopping(c.Data, stop)
		defer release()
		defer lock.Close()
	}
	token := tokenFile{dir: c.TokenDir, token: c.Token}
	defer token.remove()
	err := checkFree(c.Host, c.Port, token.write)
	switch {
	case err != nil:
		return err
	case errors.Is(lockErr, disk.ErrLocked):
		return errors.New(natsconfig.DataInUse)
	case lockErr != nil:
		return fmt.Errorf("the directory %s cannot be used for its data: %w", c.Data, lockErr)
	}

	s, err := newInstance(c)
	if err != nil {
		return err
	}
	if err := verifyChecksums(c.Data); err != nil {
		return err
	}
	if c.Sync { // Otherwise the directory is temporary.
		defer func() {
			if err := writeChecksums(c.Data); err != nil {
				logf("warning: the next start cannot check the files in %s: %v", c.Data, err)
			}
		}()
	}
	if err := s.start(); err != nil {
		return err
	}

	// The port may be known only now, or a server that lost a race for it may have replaced the file.
	if err := token.write(s.Addr()); err != nil {
		s.close()
		return err
	}

	fmt.Println(natsconfig.Listening + s.Addr().String())
	return serve(s, c, stop)
}

// tokenFile is the file from which the user's clients read the token. It does nothing if dir is empty.
type tokenFile struct {
	dir, token string
	path       string // empty until the file has been written
}

// write stores the token for an address on which this process is listening.
func (f *tokenFile) write(address net.Addr) error {
	if f.dir == "" {
		return nil
	}

	f.path = natsconfig.TokenFile(f.dir, address.String())
	if f.isCurrent() { // A restart then needs no free space.
		return nil
	}
	if err := replacePrivately(f.path, []byte(f.token+"\n")); err != nil {
		return fmt.Errorf("its token cannot be stored: %w; set %s to a writable directory", err, statedir.Variable)
	}
	return nil
}

// isCurrent reports whether the file holds this server's token.
func (f *tokenFile) isCurrent() bool {
	text, err := os.ReadFile(f.path)
	return err == nil && string(text) == f.token+"\n"
}

// remove removes the file, unless another server has replaced it.
func (f *tokenFile) remove() {
	if f.isCurrent() {
		_ = os.Remove(f.path) // A file that remains is harmless.
	}
}

// replacePrivately replaces a file atomically with one that only this user can read.
func replacePrivately(path string, text []byte) error {
	if err := disk.MakeDirectory(filepath.Dir(path)); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(path), "new-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())

	_, err = file.Write(text)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// serverOptions converts a configuration to the options of the NATS server.
func serverOptions(c natsconfig.Server) (*server.Options, error) {
	options := &server.Options{
		Host:                   c.Host,
		Port:                   c.Port,
		NoSigs:                 true,
		JetStream:              true,
		JetStreamMaxStore:      storeMax,
		DisableJetStreamBanner: true,
		MaxPayload:             c.PayloadMax,
		StoreDir:               c.Data,
		SyncAlways:             c.Sync,
		ServerName:             c.Name,
		Authorization:          c.Token,
	}

	if c.User != "" {
		permissions := &server.Permissions{
			Publish:   &server.SubjectPermission{Allow: c.Publish},
			Subscribe: &server.SubjectPermission{Allow: c.Subscribe},
		}
		options.Users = []*server.User{{Username: c.User, Password: c.Password, Permissions: permissions}}
	}

	if c.Cert != "" || c.Key != "" {
		files := &server.TLSConfigOpts{CertFile: c.Cert, KeyFile: c.Key, CaFile: c.CA, Verify: c.CA != ""}
		tlsConfig, err := server.GenTLSConfig(files)
		if err != nil {
			return nil, fmt.Errorf("its certificate cannot be used: %w; "+
				"the certificate, its key and the CA certificate must be PEM files", err)
		}
		options.TLSConfig = tlsConfig
		options.TLS = true
	}
	return options, nil
}

// checkFree tries to listen on an address, because the server does not report that its address is in use. The check is
// done here rather than in eddy, because a process that eddy forked in the meantime would briefly hold the port.
//
// It calls prepare while it holds the address, so that the server's very first client finds the token.
func checkFree(host string, port int, prepare func(net.Addr) error) error {
	if port == -1 {
		return nil
	}
	l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return fmt.Errorf("%s%w", natsconfig.CannotListen, errors.Unwrap(err))
	}
	return errors.Join(prepare(l.Addr()), l.Close())
}
