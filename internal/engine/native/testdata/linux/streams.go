package main

import (
	"bytes"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

// The cases in this file run on TCP and on Unix streams.
func init() {
	for _, network := range []string{"tcp", "unix"} {
		for name, run := range connectionCases {
			cases[network+"/"+name] = func() []any { return run(pair(network)) }
		}
		for name, run := range listenerCases {
			cases[network+"/"+name] = func() []any { return run(listen(network)) }
		}
	}
}

var connectionCases = map[string]func(a, b stream) []any{
	"eof": func(a, b stream) []any { return []any{write(a, "hi"), a.Close(), read(b), read(b), read(b)} },
	"write-after-peer-close": func(a, b stream) []any {
		b.Close()
		await(a, pollIn)
		first := write(a, "x")
		await(a, pollHangUp)
		return []any{first, write(a, "y"), write(a, "z"), read(a)}
	},
	"close-with-unread": func(a, b stream) []any {
		write(a, "x")
		await(b, pollIn)
		return []any{b.Close(), read(a), read(a), write(a, "y")}
	},
	"reply-then-close-with-unread": func(a, b stream) []any {
		write(a, "x")
		await(b, pollIn)
		return []any{write(b, "reply"), b.Close(), read(a), read(a), read(a)}
	},
	"half-close": func(a, b stream) []any {
		return []any{a.CloseWrite(), read(b), write(b, "x"), read(a), write(a, "y")}
	},
	"close-read": func(a, b stream) []any { return []any{a.CloseRead(), read(a), write(b, "x")} },
	"close-read-wakes-reader": func(a, _ stream) []any {
		later(func() { a.CloseRead() })
		return []any{read(a)}
	},
	"close-wakes-reader": func(a, _ stream) []any {
		later(func() { a.Close() })
		return []any{read(a)}
	},
	"peer-close-wakes-writer": func(a, b stream) []any {
		go func() { await(b, pollIn); later(func() { b.Close() }) }()
		err := describe(flood(a))
		return []any{err == syscall.EPIPE.Error() || err == syscall.ECONNRESET.Error()}
	},
	"read-deadline": func(a, _ stream) []any {
		return []any{a.SetReadDeadline(time.Now().Add(50 * time.Millisecond)), read(a)}
	},
	"bulk": func(a, b stream) []any {
		data := bytes.Repeat([]byte("0123456789abcdefg"), 400_000)
		go func() { a.Write(data); a.Close() }()
		received, err := io.ReadAll(b)
		return []any{bytes.Equal(received, data), err}
	},
	"small-buffers-fill-up": func(a, b stream) []any {
		check(a.SetWriteBuffer(4096))
		check(b.SetReadBuffer(4096))
		a.SetWriteDeadline(time.Now().Add(300 * time.Millisecond))
		return []any{errorOf(a.Write(make([]byte, 1<<20)))}
	},
	"small-send-buffer-drains": func(a, b stream) []any {
		check(a.SetWriteBuffer(4096))
		go func() { a.Write(make([]byte, 200_000)); a.Close() }()
		return []any{must(io.Copy(io.Discard, b))}
	},
	"buffer-size-is-doubled": func(a, _ stream) []any {
		size := func() int { return must(syscall.GetsockoptInt(descriptor(a), syscall.SOL_SOCKET, syscall.SO_RCVBUF)) }
		return []any{size() > 0, a.SetReadBuffer(4096), size()}
	},
	"file-conn": func(a, b stream) []any {
		f := must(a.File())
		c := must(net.FileConn(f))
		return []any{a.Close(), f.Close(), write(c, "x"), read(b), write(b, "y"), read(c), c.Close(), read(b)}
	},
	"dup-closes-its-target": func(a, b stream) []any {
		f := must(a.File())
		a.Close()
		return []any{syscall.Dup3(int(keep(must(os.Open(os.DevNull))).Fd()), int(keep(f).Fd()), 0), read(b)}
	},
	"addresses": func(a, b stream) []any {
		return []any{
			a.LocalAddr().String() == b.RemoteAddr().String(), a.RemoteAddr().String() == b.LocalAddr().String(),
		}
	},
	"writev": func(a, b stream) []any {
		parts := net.Buffers{[]byte("a"), nil, []byte("bc")}
		return []any{must(parts.WriteTo(a)), read(b)}
	},
	"peek": func(a, b stream) []any {
		write(a, "ab")
		write(a, "cd")
		peeked := make([]byte, 9)
		for n := 0; n < 4; time.Sleep(time.Millisecond) {
			n, _, _ = syscall.Recvfrom(descriptor(b), peeked, syscall.MSG_PEEK)
		}
		return []any{string(peeked[:4]), read(b)}
	},
	"copy-from-file": func(a, b stream) []any {
		path := newPath()
		check(os.WriteFile(path, []byte("hello"), 0o600))
		return []any{must(io.Copy(a, must(os.Open(path)))), read(b)}
	},
	"copy-to-file": func(a, b stream) []any {
		f := must(os.Create(newPath()))
		return []any{write(a, "hello"), a.Close(), must(io.Copy(f, b)), string(must(os.ReadFile(f.Name())))}
	},
	"copy-to-connection": func(a, b stream) []any {
		c, d := pair("tcp")
		return []any{write(a, "hello"), a.Close(), must(io.Copy(c, b)), read(d)}
	},
	"fsync": func(a, _ stream) []any { return []any{syscall.Fsync(descriptor(a))} },
	// Database drivers check a pooled connection with a read that does not block, or with poll.
	"check-by-read": func(a, b stream) []any {
		_, idle := syscall.Read(descriptor(a), make([]byte, 1))
		b.Close()
		await(a, pollIn)
		return []any{idle, must(syscall.Read(descriptor(a), make([]byte, 1)))}
	},
	"check-by-poll": func(a, b stream) []any {
		idle := poll(a, pollIn|pollOut, 0)
		later(func() { write(b, "x") })
		return []any{idle, poll(a, pollIn, time.Hour), poll(b, pollIn, 10*time.Millisecond)}
	},
	"select": func(a, b stream) []any {
		// An fd_set holds 1,024 descriptors, and this program opens fewer.
		fd := descriptor(a)
		var readable syscall.FdSet
		later(func() { write(b, "x") })
		err := uninterrupted(func() error {
			readable.Bits[fd/64] = 1 << (fd % 64)
			return errorOf(syscall.Select(fd+1, &readable, nil, nil, nil))
		})
		return []any{err, readable.Bits[fd/64] != 0, read(a)}
	},
	"blocking-write-sends-all": func(a, b stream) []any {
		check(a.SetWriteBuffer(16 << 10))
		check(syscall.SetNonblock(descriptor(a), false))
		go io.Copy(io.Discard, b)
		data, sent := make([]byte, 300_000), 0
		for try := 0; try < 10 && sent < len(data); try++ { // a signal may cut a write short
			sent = must(syscall.Write(descriptor(a), data))
		}
		return []any{sent}
	},
	"receive-timeout": func(a, _ stream) []any {
		fd := descriptor(a)
		check(syscall.SetNonblock(fd, false))
		check(syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &syscall.Timeval{Usec: 50_000}))
		began := time.Now()
		err := uninterrupted(func() error { return errorOf(syscall.Read(fd, make([]byte, 1))) })
		return []any{err, time.Since(began) > 25*time.Millisecond}
	},
}

var listenerCases = map[string]func(l net.Listener) []any{
	"address-in-use": func(l net.Listener) []any {
		return []any{errorOf(net.Listen(l.Addr().Network(), l.Addr().String()))}
	},
	"listener-close-resets-pending": func(l net.Listener) []any {
		a := dial(l)
		await(l, pollIn)
		return []any{l.Close(), read(a), write(a, "x")}
	},
	"accept-after-client-closed": func(l net.Listener) []any {
		a := dial(l)
		write(a, "x")
		a.Close()
		b := accept(l)
		return []any{read(b), read(b)}
	},
	"accept-deadline": func(l net.Listener) []any {
		l.(interface{ SetDeadline(time.Time) error }).SetDeadline(time.Now().Add(50 * time.Millisecond))
		return []any{errorOf(l.Accept())}
	},
	"close-wakes-accept": func(l net.Listener) []any {
		later(func() { l.Close() })
		return []any{errorOf(l.Accept())}
	},
	"file-listener": func(l net.Listener) []any {
		duplicate := must(net.FileListener(must(l.(interface{ File() (*os.File, error) }).File())))
		return []any{write(dial(duplicate), "x"), read(accept(duplicate))}
	},
}
