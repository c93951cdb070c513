package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// Constants that package syscall does not define.
const (
	pollIn, pollOut, pollHangUp = 0x1, 0x4, 0x10
	soReusePort                 = 15
	tcpUserTimeout              = 18
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func errorOf[T any](_ T, err error) error { return err }

func errnoOf(_, _ uintptr, errno syscall.Errno) error {
	if errno == 0 {
		return nil
	}
	return errno
}

// describe returns the cause of an error, without addresses and paths.
func describe(err error) string {
	if err == nil {
		return "ok"
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err.Error()
}

// later calls f after the caller has probably blocked. The outcome of a case must be the same if it has not.
func later(f func()) { time.AfterFunc(50*time.Millisecond, f) }

// kept holds sockets and files, so that no finalizer closes them in the middle of a case.
var kept sync.Map

func keep[T any](v T) T {
	kept.Store(v, true)
	return v
}

var paths atomic.Int64

// newPath returns an unused file name.
func newPath() string { return fmt.Sprint("file", paths.Add(1)) }

// stream is a TCP connection or a Unix connection.
type stream interface {
	net.Conn
	syscall.Conn
	CloseRead() error
	CloseWrite() error
	SetReadBuffer(int) error
	SetWriteBuffer(int) error
	File() (*os.File, error)
}

func listen(network string) net.Listener {
	if network == "tcp" {
		return keep(must(net.Listen(network, "127.0.0.1:0")))
	}
	return keep(must(net.Listen(network, newPath())))
}

func dial(l net.Listener) stream {
	return keep(must(net.Dial(l.Addr().Network(), l.Addr().String()))).(stream)
}

func accept(l net.Listener) stream { return keep(must(l.Accept())).(stream) }

func pair(network string) (client, server stream) {
	l := listen(network)
	return dial(l), accept(l)
}

// read describes the result of one Read. The cases send so little that TCP delivers each write in one piece.
func read(c net.Conn) string {
	b := make([]byte, 100)
	n, err := c.Read(b)
	if err != nil {
		return "read " + describe(err)
	}
	return fmt.Sprintf("read %q", b[:n])
}

func write(c net.Conn, text string) string {
	return "write " + describe(errorOf(c.Write([]byte(text))))
}

// flood writes until an error occurs.
func flood(c net.Conn) error {
	for b := make([]byte, 64<<10); ; {
		if _, err := c.Write(b); err != nil {
			return err
		}
	}
}

// descriptor returns the descriptor of a socket, without changing its mode as File does.
func descriptor(socket any) (fd int) {
	check(must(socket.(syscall.Conn).SyscallConn()).Control(func(raw uintptr) { fd = int(raw) }))
	return fd
}

// uninterrupted repeats a blocking call that a signal interrupts.
func uninterrupted(call func() error) error {
	for {
		if err := call(); err != syscall.EINTR {
			return err
		}
	}
}

// poll returns the events that ppoll(2) reports within a timeout.
func poll(socket any, events int16, timeout time.Duration) int16 {
	p := struct {
		fd              int32
		events, revents int16
	}{fd: int32(descriptor(socket)), events: events}
	limit := syscall.NsecToTimespec(int64(timeout))
	check(uninterrupted(func() error {
		return errnoOf(syscall.Syscall6(syscall.SYS_PPOLL,
			uintptr(unsafe.Pointer(&p)), 1, uintptr(unsafe.Pointer(&limit)), 0, 0, 0))
	}))
	return p.revents
}

// await blocks until a socket has one of the events, an error or a hang-up.
func await(socket any, events int16) { poll(socket, events, time.Hour) }

// rawSocket returns a blocking TCP socket.
func rawSocket() int { return must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)) }

func loopback(port int) *syscall.SockaddrInet4 {
	return &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: port}
}

func portOf(l net.Listener) int { return l.Addr().(*net.TCPAddr).Port }

// reservePort returns a blocking TCP socket that is bound but does not listen, and its address.
func reservePort() (fd int, address string) {
	fd = rawSocket()
	check(syscall.Bind(fd, loopback(0)))
	return fd, fmt.Sprint("127.0.0.1:", must(syscall.Getsockname(fd)).(*syscall.SockaddrInet4).Port)
}
