//go:build check && linux

package remote

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"eddy/internal/nodekit/disk"
)

const (
	storedBlock = "jetstream/$G/streams/" + storeStream + "/msgs/1.blk"
	writeSeven  = `{"type":"write","key":1,"value":7777777,"msg_id":1}`
	readSeven   = `{"type":"read","key":1,"msg_id":1}`
)

// loggedOptions returns the options of a lasting server that logs to a file.
func loggedOptions(t *testing.T) ServerOptions {
	log := must(os.Create(filepath.Join(t.TempDir(), "log")))(t)
	t.Cleanup(func() { _ = log.Close() })
	return ServerOptions{Listen: lastingAddress(), Data: t.TempDir(), log: log}
}

func logOf(t *testing.T, o ServerOptions) string { return string(must(os.ReadFile(o.log.Name()))(t)) }

// openServer starts a server, and returns it with its store.
func openServer(t *testing.T, o ServerOptions) (*Server, *store) {
	t.Helper()
	s := must(StartServer(o))(t)
	t.Cleanup(s.Close)
	c := must(s.Connect(o.Access))(t)
	t.Cleanup(c.Close)
	return s, storeOf(t, c, "demo")
}

func awaitCondition(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(timeout); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// awaitReply retries a request to lin-kv until its reply contains want.
func awaitReply(t *testing.T, k *store, body, want string) {
	t.Helper()
	awaitCondition(t, want, func() bool { return strings.Contains(k.asks(t.Context(), "lin-kv", body), want) })
}

// serverPID returns the ID of the child process that has the directory locked.
func serverPID(t *testing.T, dir string) (pid int) {
	t.Helper()
	lock := filepath.Join(must(filepath.EvalSymlinks(dir))(t), "eddy-nats.lock")
	awaitCondition(t, "the server's process", func() bool {
		for _, process := range must(os.ReadDir("/proc"))(t) {
			stat, _ := os.ReadFile("/proc/" + process.Name() + "/status")
			if !bytes.Contains(stat, fmt.Appendf(nil, "\nPPid:\t%d\n", os.Getpid())) {
				continue
			}
			files, _ := os.ReadDir("/proc/" + process.Name() + "/fd")
			for _, file := range files {
				if target, _ := os.Readlink("/proc/" + process.Name() + "/fd/" + file.Name()); target == lock {
					pid = must(strconv.Atoi(process.Name()))(t)
					return true
				}
			}
		}
		return false
	})
	return pid
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEmbeddedServerRejectsChangedFiles(t *testing.T) {
	t.Parallel()
	o := loggedOptions(t)
	s, k := openServer(t, o)
	awaitReply(t, k, writeSeven, "write_ok")
	s.Close()

	block := filepath.Join(o.Data, storedBlock)
	list := filepath.Join(o.Data, "eddy-nats.checksums")
	whole := must(os.ReadFile(block))(t)
	flipped := bytes.Replace(whole, []byte("777"), []byte("776"), 1)
	for name, damage := range map[string]func() error{
		"flipped":   func() error { return os.WriteFile(block, flipped, 0o600) },
		"shortened": func() error { return os.Truncate(block, int64(len(whole)-1)) },
		"missing":   func() error { return os.Remove(block) },
	} {
		noError(t, damage())
		s, err := StartServer(o)
		if err == nil {
			s.Close()
			t.Fatalf("the server starts with a %s file", name)
		}
		if !strings.Contains(err.Error(), block) || !strings.Contains(err.Error(), list) {
			t.Errorf("%s: got the error %v, want the names of the file and of the list", name, err)
		}
		noError(t, os.WriteFile(block, whole, 0o600))
	}

	_, k = openServer(t, o)
	awaitReply(t, k, readSeven, "7777777")
}

func TestEmbeddedServerOpensACopySilently(t *testing.T) {
	t.Parallel()
	o := loggedOptions(t)
	o.User = "eddy"
	o.Password = "secret"
	s, k := openServer(t, o)
	awaitReply(t, k, writeSeven, "write_ok")
	finder := filepath.Join(o.Data, "jetstream", ".DS_Store")
	noError(t, os.WriteFile(finder, []byte("view"), 0o600))
	s.Close()
	noError(t, os.Remove(finder))

	original := os.DirFS(o.Data)
	o.Data = t.TempDir()
	noError(t, os.CopyFS(o.Data, original))
	s, k = openServer(t, o)
	awaitReply(t, k, readSeven, "7777777")
	s.Close()
	if log := logOf(t, o); log != "" {
		t.Errorf("the log is %q, want none", log)
	}
}

func TestEmbeddedServerWaitsForAStoppingPredecessor(t *testing.T) {
	t.Parallel()
	o := loggedOptions(t)
	data := must(disk.Lock(o.Data, "eddy-nats"))(t)
	stopping := must(disk.Lock(o.Data, "eddy-nats-stopping"))(t)
	started := make(chan error, 1)
	go func() {
		s, err := StartServer(o)
		if err == nil {
			s.Close()
		}
		started <- err
	}()

	awaitCondition(t, "the wait", func() bool { return strings.Contains(logOf(t, o), "waiting for the previous") })
	noError(t, errors.Join(data.Close(), stopping.Close()))
	noError(t, receive(t, started))
}

func TestEmbeddedServerRestartsAfterAKill(t *testing.T) {
	t.Parallel()
	o := loggedOptions(t)
	s, _ := openServer(t, o)
	s.Close() // This writes a list, which the next start must remove.
	_, k := openServer(t, o)
	awaitReply(t, k, writeSeven, "write_ok")

	noError(t, syscall.Kill(serverPID(t, o.Data), syscall.SIGKILL))
	awaitCondition(t, "the log line", func() bool { return strings.Contains(logOf(t, o), "signal: killed") })
	awaitReply(t, k, readSeven, "7777777")
}

func TestEmbeddedServerThatCannotRestartStopsItsNode(t *testing.T) {
	t.Parallel()
	o := loggedOptions(t)
	s := must(StartServer(o))(t)
	defer s.Close()
	c := must(s.Connect(Access{}))(t)
	defer c.Close()

	reading := make(chan struct{})
	ended := make(chan error, 1)
	go func() {
		run := func(in io.Reader, _ io.Writer) error {
			close(reading)
			_, err := io.Copy(io.Discard, in)
			return err
		}
		n := Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1"}, Run: run, Log: func(string) {}}
		_, err := c.RunNode(t.Context(), n)
		ended <- err
	}()
	receive(t, reading)

	pid := serverPID(t, o.Data)
	noError(t, os.Rename(o.Data, filepath.Join(t.TempDir(), "moved")))
	noError(t, syscall.Kill(pid, syscall.SIGKILL))
	if err := receive(t, ended); err == nil || !strings.Contains(err.Error(), o.Data) {
		t.Errorf("got the error %v, want one that names the missing directory", err)
	}
}

// A limit on the size of the server's files stands in for a full disk.
func TestEmbeddedServerRecoversFromAFailedWrite(t *testing.T) {
	t.Parallel()
	o := loggedOptions(t)
	_, k := openServer(t, o)
	awaitReply(t, k, writeSeven, "write_ok")

	pid := serverPID(t, o.Data)
	var limit syscall.Rlimit
	noError(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &limit))
	setLimit := func(size uint64) {
		next := syscall.Rlimit{Cur: size, Max: limit.Max}
		_, _, errno := syscall.RawSyscall6(syscall.SYS_PRLIMIT64,
			uintptr(pid), syscall.RLIMIT_FSIZE, uintptr(unsafe.Pointer(&next)), 0, 0, 0)
		if errno != 0 {
			t.Fatal(errno)
		}
	}

	setLimit(10_000)
	long := `{"type":"write","key":2,"value":"` + strings.Repeat("x", 20_000) + `","msg_id":1}`
	if reply := k.asks(t.Context(), "lin-kv", long); strings.Contains(reply, "write_ok") {
		t.Fatal("a write beyond the limit succeeds")
	}
	awaitCondition(t, "the log line", func() bool { return strings.Contains(logOf(t, o), "file too large") })
	awaitReply(t, k, writeSeven, `"code":11`)

	setLimit(limit.Cur)
	awaitReply(t, k, readSeven, "7777777")
	awaitReply(t, k, long, "write_ok")
}
