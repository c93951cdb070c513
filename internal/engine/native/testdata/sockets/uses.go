package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"runtime"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

type use struct {
	client func() any // on n0
	server func()     // on the others
}

// serve accepts connections on port 80.
func serve(handle func(c *net.TCPConn)) func() {
	return func() {
		l := must(net.Listen("tcp", ":80"))
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go handle(c.(*net.TCPConn))
		}
	}
}

func echo(c *net.TCPConn) {
	io.Copy(c, c)
	c.Close()
}

func dial() *net.TCPConn { return must(net.Dial("tcp", "n1:80")).(*net.TCPConn) }

func failure[T any](_ T, err error) any { return err }

var all = map[string]use{
	"half-close": {func() any {
		c := dial()
		fmt.Fprint(c, "hello")
		c.CloseWrite()
		return said(c) + " from " + c.RemoteAddr().String()
	}, serve(func(c *net.TCPConn) {
		fmt.Fprintf(c, "%s to you", said(c))
		c.Close()
	})},
	"echo": {func() any {
		c := dial()
		fmt.Fprint(c, "hello")
		b := make([]byte, 9)
		n := must(c.Read(b))
		return string(b[:n])
	}, serve(echo)},
	"refused":   {func() any { return failure(net.Dial("tcp", "n1:81")) }, nil},
	"unknown":   {func() any { return failure(net.Dial("tcp", "example.com:80")) }, nil},
	"outside":   {func() any { return failure(net.Dial("tcp", "192.0.2.1:80")) }, nil},
	"nowhere":   {func() any { return failure(net.Dial("tcp", "10.0.9.9:80")) }, nil},
	"timed out": {func() any { return failure(net.DialTimeout("tcp", "n1:80", time.Second)) }, serve(echo)},
	"no answer": {func() any {
		began := time.Now()
		err := failure(net.Dial("tcp", "n1:80"))
		return fmt.Sprint(err, time.Since(began).Round(time.Microsecond))
	}, serve(echo)},
	"reset": {func() any { return said(dial()) }, serve(func(c *net.TCPConn) {
		c.SetLinger(0)
		c.Close()
	})},
	"deadline": {func() any {
		c := dial()
		c.SetReadDeadline(time.Now().Add(time.Second))
		_, err := c.Read(make([]byte, 1))
		return errors.Is(err, os.ErrDeadlineExceeded)
	}, serve(func(*net.TCPConn) { select {} })},
	"full buffers": {func() any {
		c := dial()
		c.SetWriteDeadline(time.Now().Add(time.Second))
		n, err := c.Write(make([]byte, 100<<20))
		return fmt.Sprint(n>>20, " MiB, ", errors.Is(err, os.ErrDeadlineExceeded))
	}, serve(func(*net.TCPConn) { select {} })},
	"split writes": {func() any {
		c := dial()
		reads := func(size int) string {
			seen, b := make(map[bool]bool), make([]byte, size)
			for range 70 {
				must(c.Write([]byte{byte(size / 100)}))
				n := must(c.Read(b))
				seen[n < size] = true
				must(io.ReadFull(c, b[n:]))
			}
			return fmt.Sprintf("%d bytes: split %v, whole %v", size, seen[true], seen[false])
		}
		return reads(2000) + "; " + reads(500)
	}, serve(func(c *net.TCPConn) {
		for b := make([]byte, 1); failure(c.Read(b)) == nil; {
			c.Write(make([]byte, 100*int(b[0])))
		}
	})},
	"joined writes": {func() any {
		c := dial()
		reads := func(milliseconds byte) string {
			seen, b := make(map[int]bool), make([]byte, 2)
			for range 70 {
				must(c.Write([]byte{milliseconds}))
				n := must(c.Read(b))
				seen[n] = true
				must(io.ReadFull(c, b[n:]))
			}
			return fmt.Sprintf("joined %v, separate %v", seen[2], seen[1])
		}
		return "consecutive: " + reads(0) + "; 1 ms apart: " + reads(1)
	}, serve(func(c *net.TCPConn) {
		for b := make([]byte, 1); failure(c.Read(b)) == nil; {
			c.Write(b)
			time.Sleep(time.Duration(b[0]) * time.Millisecond)
			c.Write(b)
		}
	})},
	"user timeout, no answer": {func() any {
		const userTimeout = 18
		c := dial()
		must(c.SyscallConn()).Control(func(fd uintptr) {
			syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, userTimeout, 20_000)
		})
		time.Sleep(2 * time.Second)
		began := time.Now()
		fmt.Fprint(c, "hello")
		_, err := c.Read(make([]byte, 1))
		return fmt.Sprint(time.Since(began).Round(100*time.Millisecond), " ", errors.Is(err, syscall.ETIMEDOUT))
	}, serve(echo)},
	"garbage": {func() any {
		n := must(io.Copy(io.Discard, dial()))
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		return fmt.Sprint(n>>20, " MiB received, heap below 32 MiB: ", memory.HeapAlloc < 32<<20)
	}, serve(func(c *net.TCPConn) {
		io.Copy(c, io.LimitReader(zeros{}, 100<<20))
		c.Close()
	})},
	"multicast": {func() any {
		group := &net.UDPAddr{IP: net.IPv4(239, 0, 0, 1), Port: 9}
		_, joining := net.ListenMulticastUDP("udp4", nil, group)
		_, sending := must(net.ListenPacket("udp4", ":0")).WriteTo([]byte("hello"), group)
		return fmt.Sprint(errors.Unwrap(joining), ", ", errors.Unwrap(sending))
	}, nil},
	"unix forever": {func() any {
		l := must(net.Listen("unix", "socket"))
		a, b := must(net.Dial("unix", "socket")), must(l.Accept())
		defer a.Close()
		go io.Copy(a, a)
		go io.Copy(b, b)
		fmt.Fprint(a, "ping")
		time.Sleep(10 * time.Millisecond)
		return "time passes"
	}, nil},
	"much": {func() any {
		c := dial()
		go func() { io.Copy(c, io.LimitReader(zeros{}, 10<<20)); c.CloseWrite() }()
		return must(io.Copy(io.Discard, c)) >> 20
	}, serve(echo)},
	"file": {func() any {
		os.WriteFile("text", []byte(strings.Repeat("a file ", 100_000)), 0o600)
		c, f := dial(), must(os.Open("text"))
		go func() { c.ReadFrom(f); c.CloseWrite() }()
		return len(said(c))
	}, serve(echo)},
	"buffers": {func() any {
		c := dial()
		b := net.Buffers{[]byte("one "), []byte("two "), []byte("three")}
		must(b.WriteTo(c))
		c.CloseWrite()
		return said(c)
	}, serve(echo)},
	"taken port": {func() any {
		l := must(net.Listen("tcp", ":80"))
		_, taken := net.Listen("tcp", ":80")
		l.Close()
		return fmt.Sprint(taken, ", then ", failure(net.Listen("tcp", ":80")))
	}, nil},
	"shared port": {func() any {
		shares := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
			return c.Control(func(fd uintptr) { must(0, syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, 15, 1)) })
		}}
		must(shares.Listen(context.Background(), "tcp", ":80"))
		return failure(shares.Listen(context.Background(), "tcp", ":80"))
	}, nil},
	"names": {func() any {
		c := dial()
		return fmt.Sprint(must(os.Hostname()), must(net.LookupHost("n2")), c.LocalAddr().(*net.TCPAddr).IP, c.RemoteAddr(), must(net.Listen("tcp", ":7")).Addr(), must(net.Listen("tcp4", "localhost:8")).Addr())
	}, serve(echo)},
	"epoll": {func() any { // as servers with event loops of their own
		poll := must(syscall.EpollCreate1(0))
		socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
		return syscall.EpollCtl(poll, syscall.EPOLL_CTL_ADD, socket, &syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: int32(socket)})
	}, nil},
	"interfaces": {func() any {
		text := ""
		for _, i := range must(net.Interfaces()) {
			text += fmt.Sprint(i.Name, must(i.Addrs()))
		}
		return text
	}, nil},
	"IPv6": {func() any {
		c := must(net.Dial("tcp", "[fd00::2]:80")).(*net.TCPConn)
		fmt.Fprint(c, c.RemoteAddr())
		c.CloseWrite()
		return said(c)
	}, serve(echo)},
	"unix": {func() any {
		l := must(net.Listen("unix", "socket"))
		go func() { c := must(l.Accept()); fmt.Fprint(c, "hello"); c.Close() }()
		text := said(must(net.Dial("unix", "socket")))
		l.Close()
		return text + ", then " + fmt.Sprint(failure(net.Dial("unix", "socket")))
	}, nil},
	"UDP": {func() any {
		c := must(net.Dial("udp", "n1:53"))
		fmt.Fprint(c, "hello")
		b := make([]byte, 99)
		n := must(c.Read(b))
		return string(b[:n])
	}, func() {
		c := must(net.ListenPacket("udp", ":53")).(*net.UDPConn)
		b := make([]byte, 99)
		n, _, _, from, err := c.ReadMsgUDP(b, nil)
		must(0, err)
		must(c.WriteTo([]byte(fmt.Sprintf("%s, %v", b[:n], from.IP)), from))
	}},
	"several datagrams": {func() any {
		c := must(net.Dial("udp", "n1:53")).(*net.UDPConn)
		fmt.Fprint(c, "hello")
		time.Sleep(time.Second)
		var text [3][4]byte
		var parts [3]syscall.Iovec
		var heads [3]struct {
			syscall.Msghdr
			size uint32
		}
		for i := range heads {
			parts[i] = syscall.Iovec{Base: &text[i][0], Len: 4}
			heads[i].Iov, heads[i].Iovlen = &parts[i], 1
		}
		count := uintptr(0)
		must(0, must(c.SyscallConn()).Read(func(fd uintptr) bool {
			count, _, _ = syscall.Syscall6(syscall.SYS_RECVMMSG, fd, uintptr(unsafe.Pointer(&heads)), 3, 0, 0, 0)
			return true
		}))
		return fmt.Sprintf("%d: %s%d %s%d, cut %v", count, text[0], heads[0].size, text[1], heads[1].size, heads[1].Flags == syscall.MSG_TRUNC)
	}, func() {
		c := must(net.ListenPacket("udp", ":53"))
		_, from, err := c.ReadFrom(make([]byte, 99))
		must(0, err)
		must(c.WriteTo([]byte("one"), from))
		must(c.WriteTo([]byte("two three"), from))
	}},
	"UDP refused": {func() any {
		c := must(net.Dial("udp", "n1:54"))
		fmt.Fprint(c, "hello")
		return failure(c.Read(make([]byte, 9)))
	}, nil},
	"HTTP": {func() any {
		r := must(http.Get("http://n1/greeting?to=you"))
		return r.Status + " " + said(r.Body)
	}, func() {
		http.HandleFunc("/greeting", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "hello ", r.FormValue("to")) })
		panic(http.ListenAndServe(":80", nil))
	}},
	"many": {func() any {
		var last net.Conn
		ready := make(chan net.Conn)
		for range 2000 {
			go func() { ready <- must(net.Dial("tcp", "n1:80")) }()
		}
		for range 2000 {
			last = <-ready
		}
		fmt.Fprint(last, "still here")
		last.(*net.TCPConn).CloseWrite()
		return said(last)
	}, serve(echo)},
	"itself": {func() any {
		must(0, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 500, Max: 500}))
		var open []net.Conn
		l := must(net.Listen("tcp", ":80"))
		go func() {
			for {
				if _, err := l.Accept(); err != nil {
					return
				}
			}
		}()
		for {
			c, err := net.Dial("tcp", "10.0.0.1:80")
			if err != nil {
				return err
			}
			open = append(open, c)
		}
	}, nil},
	"peer ends": {func() any {
		c := dial()
		fmt.Fprint(c, "hello")
		c.SetReadDeadline(time.Now().Add(2 * time.Second))
		return failure(c.Read(make([]byte, 1)))
	}, serve(func(*net.TCPConn) { select {} })},
}

type zeros struct{}

func (zeros) Read(b []byte) (int, error) { return len(b), nil }
