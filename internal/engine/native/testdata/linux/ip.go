package main

import (
	"context"
	"maps"
	"net"
	"runtime"
	"syscall"
	"time"
)

func init() { maps.Copy(cases, ipCases) }

// abort closes a connection with a reset.
func abort(c stream) {
	check(c.(*net.TCPConn).SetLinger(0))
	check(c.Close())
}

func udp() *net.UDPConn {
	return keep(must(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})))
}

func dialUDP(to *net.UDPConn) *net.UDPConn {
	return keep(must(net.DialUDP("udp4", nil, to.LocalAddr().(*net.UDPAddr))))
}

// readOnStack reads into a buffer on a deep stack. A garbage collection shrinks the stack, and so moves the buffer.
func readOnStack(fd int) string {
	growStack(200)
	var b [8]byte
	n, err := syscall.Read(fd, b[:])
	check(err)
	return string(b[:n])
}

//go:noinline
func growStack(depth int) byte {
	var frame [512]byte
	if depth > 0 {
		frame[depth] = growStack(depth - 1)
	}
	return frame[depth/2]
}

var ipCases = map[string]func() []any{
	"tcp/refused": func() []any {
		_, address := reservePort()
		return []any{errorOf(net.Dial("tcp", address))}
	},
	"tcp/dial-cancelled": func() []any {
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		return []any{errorOf(new(net.Dialer).DialContext(ctx, "tcp", listen("tcp").Addr().String()))}
	},
	"tcp/reset": func() []any {
		a, b := pair("tcp")
		abort(a)
		return []any{read(b), read(b), write(b, "x"), b.CloseWrite()}
	},
	"tcp/write-then-reset": func() []any {
		a, b := pair("tcp")
		write(a, "bye")
		abort(a)
		return []any{read(b), read(b)}
	},
	"tcp/reset-before-accept": func() []any {
		l := listen("tcp")
		a := dial(l)
		await(l, pollIn)
		write(a, "bye")
		abort(a)
		b := accept(l)
		return []any{read(b), read(b), read(b)}
	},
	"tcp/close-write-wakes-writer": func() []any {
		a, _ := pair("tcp")
		later(func() { a.CloseWrite() })
		return []any{flood(a)}
	},
	"tcp/options": func() []any {
		a, _ := pair("tcp")
		get := func(level, name int) int { return must(syscall.GetsockoptInt(descriptor(a), level, name)) }
		return []any{
			get(syscall.IPPROTO_TCP, syscall.TCP_NODELAY), get(syscall.SOL_SOCKET, syscall.SO_KEEPALIVE),
			get(syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE), get(syscall.SOL_SOCKET, syscall.SO_TYPE),
			get(syscall.IPPROTO_TCP, syscall.TCP_INFO) & 0xff, // the state
		}
	},
	"tcp/blocking-client": func() []any {
		l, fd := listen("tcp"), rawSocket()
		go func() {
			c := accept(l)
			later(func() { runtime.GC(); write(c, "hello") })
		}()
		return []any{syscall.Connect(fd, loopback(portOf(l))), readOnStack(fd)}
	},
	"tcp/blocking-server": func() []any {
		fd, address := reservePort()
		check(syscall.Listen(fd, 1))
		later(func() { write(keep(must(net.Dial("tcp", address))), "hello") })
		accepted, _, err := syscall.Accept(fd)
		return []any{err, readOnStack(accepted)}
	},
	"tcp/shutdown-wakes-accept": func() []any {
		fd, _ := reservePort()
		check(syscall.Listen(fd, 1))
		later(func() { syscall.Shutdown(fd, syscall.SHUT_RD) })
		_, _, err := syscall.Accept(fd)
		return []any{err}
	},
	"tcp/backlog-admits-one-more": func() []any {
		fd, address := reservePort()
		check(syscall.Listen(fd, 2))
		for range 3 {
			keep(must(net.Dial("tcp", address)))
		}
		return []any{"connected"}
	},
	"tcp/time-wait": func() []any {
		l := listen("tcp")
		a, b := dial(l), accept(l)
		return []any{l.Close(), b.Close(), read(a), a.Close(), syscall.Bind(rawSocket(), loopback(portOf(l)))}
	},
	"tcp/listen-again-with-open-connection": func() []any {
		l := listen("tcp")
		a, b := dial(l), accept(l)
		return []any{l.Close(), errorOf(net.Listen("tcp", l.Addr().String())), write(a, "x"), read(b)}
	},
	"tcp/shared-port-spreads": func() []any {
		sharing := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
			return c.Control(func(fd uintptr) {
				check(syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, soReusePort, 1))
			})
		}}
		address := "127.0.0.1:0"
		var listeners [2]net.Listener
		for i := range listeners {
			listeners[i] = keep(must(sharing.Listen(context.Background(), "tcp", address)))
			address = listeners[i].Addr().String()
		}
		for poll(listeners[0], pollIn, 0) == 0 || poll(listeners[1], pollIn, 0) == 0 {
			dial(listeners[0])
		}
		return []any{"both have connections"}
	},
	"tcp/ipv6": func() []any {
		l, err := net.Listen("tcp6", "[::1]:0")
		if err != nil {
			return []any{"unavailable"}
		}
		a, b := dial(l), accept(l)
		return []any{write(a, "x"), read(b), b.RemoteAddr().(*net.TCPAddr).IP}
	},
	"tcp/user-timeout-on-closed-window": func() []any {
		a, _ := pair("tcp")
		check(syscall.SetsockoptInt(descriptor(a), syscall.IPPROTO_TCP, tcpUserTimeout, 500))
		a.SetWriteDeadline(time.Now().Add(time.Minute))
		err := flood(a)
		if describe(err) == "i/o timeout" { // Linux before 5.11
			return []any{"unavailable"}
		}
		return []any{err}
	},
	"tcp/short-read": func() []any {
		a, b := pair("tcp")
		go a.Write(make([]byte, 8<<20))
		for buffer := make([]byte, 1<<20); must(b.Read(buffer)) == len(buffer); {
		}
		return []any{"a read returned a part of the write"}
	},

	"udp/source": func() []any {
		a, b := udp(), udp()
		must(a.WriteTo(nil, b.LocalAddr()))
		n, from, err := b.ReadFrom(make([]byte, 9))
		return []any{n, from.String() == a.LocalAddr().String(), err}
	},
	"udp/truncate": func() []any {
		b := udp()
		write(dialUDP(b), "hello")
		n, _, flags, _, err := b.ReadMsgUDP(make([]byte, 2), nil)
		return []any{n, flags&syscall.MSG_TRUNC != 0, err, write(dialUDP(b), "w"), read(b)}
	},
	"udp/too-large": func() []any {
		a := dialUDP(udp())
		return []any{errorOf(a.Write(make([]byte, 65507))), errorOf(a.Write(make([]byte, 65508)))}
	},
	"udp/refused": func() []any {
		c := dialUDP(dialUDP(udp())) // the destination is connected to another socket
		return []any{write(c, "x"), read(c), poll(c, pollIn, 0)}
	},
	"udp/overflow": func() []any {
		b := udp()
		check(b.SetReadBuffer(4096))
		for a, i := dialUDP(b), 0; i < 100; i++ {
			write(a, "x")
		}
		await(b, pollIn)
		received := 0
		for ; poll(b, pollIn, 50*time.Millisecond) != 0; received++ {
			read(b)
		}
		return []any{received > 0, received < 100}
	},
	"udp/packet-info": func() []any {
		b, control := udp(), make([]byte, 99)
		check(syscall.SetsockoptInt(descriptor(b), syscall.IPPROTO_IP, syscall.IP_PKTINFO, 1))
		write(dialUDP(b), "x")
		_, size, _, _, err := b.ReadMsgUDP(make([]byte, 2), control)
		m := must(syscall.ParseSocketControlMessage(control[:size]))[0]
		return []any{err, size, m.Header, m.Data[4:]}
	},
	"udp/address-in-use": func() []any { return []any{errorOf(net.ListenPacket("udp4", udp().LocalAddr().String()))} },
}
