package main

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
)

func init() { maps.Copy(cases, unixCases) }

func datagramPair() (sender, receiver net.Conn) {
	path := newPath()
	receiver = keep(must(net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path})))
	return keep(must(net.Dial("unixgram", path))), receiver
}

// pass sends a file over a Unix connection, closes it, and returns the received copy.
func pass(f *os.File) *os.File {
	a, b := pair("unix")
	_, _, err := a.(*net.UnixConn).WriteMsgUnix([]byte("x"), syscall.UnixRights(descriptor(f)), nil)
	check(err)
	check(f.Close())
	control := make([]byte, 99)
	_, size, _, _, err := b.(*net.UnixConn).ReadMsgUnix(make([]byte, 9), control)
	check(err)
	fds := must(syscall.ParseUnixRights(&must(syscall.ParseSocketControlMessage(control[:size]))[0]))
	return os.NewFile(uintptr(fds[0]), "received")
}

var unixCases = map[string]func() []any{
	"unix/missing": func() []any {
		return []any{errorOf(net.Dial("unix", newPath())), errorOf(net.Dial("unixgram", newPath()))}
	},
	"unix/stale-file": func() []any {
		l := listen("unix").(*net.UnixListener)
		l.SetUnlinkOnClose(false)
		path := l.Addr().String()
		return []any{l.Close(), errorOf(net.Dial("unix", path)), errorOf(net.Listen("unix", path))}
	},
	"unix/other-spelling": func() []any {
		path, link := listen("unix").Addr().String(), newPath()
		check(os.Symlink(path, link))
		return []any{errorOf(net.Dial("unix", "./"+path)), errorOf(net.Dial("unix", link))}
	},
	"unix/unlinked": func() []any {
		path := listen("unix").Addr().String()
		return []any{os.Remove(path), errorOf(net.Dial("unix", path)), errorOf(net.Listen("unix", path))}
	},
	"unix/wrong-type": func() []any { return []any{errorOf(net.Dial("unixgram", listen("unix").Addr().String()))} },
	"unix/abstract": func() []any {
		name := fmt.Sprint("@eddy-test-", rand.Uint64())
		l := keep(must(net.Listen("unix", name)))
		return []any{l.Addr().String() == name, write(dial(l), "x"), read(accept(l)), errorOf(net.Listen("unix", name))}
	},
	"unix/seqpacket": func() []any {
		a, b := pair("unixpacket")
		return []any{write(a, "one"), write(a, "two"), a.Close(), read(b), read(b), read(b)}
	},
	"unix/peer-credentials": func() []any {
		a, _ := pair("unix")
		peer := must(syscall.GetsockoptUcred(descriptor(a), syscall.SOL_SOCKET, syscall.SO_PEERCRED))
		return []any{int(peer.Pid) == os.Getpid(), int(peer.Uid) == os.Getuid()}
	},
	"unix/pass-file": func() []any {
		path := newPath()
		check(os.WriteFile(path, []byte("hello"), 0o600))
		return []any{string(must(io.ReadAll(pass(must(os.Open(path))))))}
	},
	"unix/pass-connection": func() []any {
		a, b := pair("tcp")
		f := must(a.File())
		return []any{a.Close(), write(must(net.FileConn(pass(f))), "x"), read(b)}
	},
	"unix/socketpair": func() []any {
		fds := must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0))
		later(func() { syscall.Write(fds[0], []byte("x")) })
		return []any{read(must(net.FileConn(os.NewFile(uintptr(fds[1]), "second"))))}
	},
	"unix/datagrams": func() []any {
		a, b := datagramPair()
		return []any{write(a, "one"), read(b), b.Close(), write(a, "two")}
	},
	"unix/datagrams-are-reliable": func() []any {
		a, b := datagramPair()
		go func() {
			for range 100 {
				a.Write(make([]byte, 8000))
			}
		}()
		total := 0
		for range 100 {
			total += must(b.Read(make([]byte, 9000)))
		}
		return []any{total}
	},
}
