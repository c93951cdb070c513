//go:build faketime

// This file replaces time_nofake.go in package syscall of a simulated program. It gives the program the host name, the
// network configuration and the interfaces of its simulated host.

package syscall

import "internal/bytealg"

func hostHosts() (text []byte, ip4, ip6 [16]byte)

// hostName returns the name under which other nodes find this one.
func hostName() string {
	text, ip4, _ := hostHosts()
	line := []byte("\n")
	for _, part := range ip4[12:] {
		for _, unit := range []byte{100, 10, 1} {
			if part >= unit || unit == 1 {
				line = append(line, '0'+part/unit%10)
			}
		}
		line = append(line, '.')
	}
	line[len(line)-1] = ' '

	begin := string(line)
	at := bytealg.IndexString(string(text), begin)
	if at < 0 {
		return "localhost"
	}
	name := string(text[at+len(begin):])
	return name[:bytealg.IndexByteString(name, '\n')]
}

// hostFile returns the content of a configuration file that the simulator replaces.
func hostFile(path string) (text []byte, ok bool) {
	switch path {
	case "/etc/hosts":
		text, _, _ = hostHosts()
		return text, true
	case "/proc/sys/kernel/hostname", "/etc/hostname":
		return []byte(hostName() + "\n"), true
	case "/etc/nsswitch.conf":
		return []byte("hosts: files\n"), true
	case "/proc/sys/net/core/somaxconn":
		return []byte("4096\n"), true
	case "/etc/resolv.conf":
		return nil, true
	}
	return nil, false
}

// hostOpenText returns a descriptor from which text can be read.
func hostOpenText(text []byte) (fd int, err error) {
	var pair [2]int
	if err := Pipe2(pair[:], O_CLOEXEC); err != nil {
		return -1, err
	}
	_, err = Write(pair[1], text) // The text fits in the pipe's buffer; see hostNamesMax in package sockets.
	Close(pair[1])
	return pair[0], err
}

// hostRoutes returns the kernel's netlink reply for net.Interfaces. The host has the interfaces lo and eth0.
func hostRoutes(proto int) []byte {
	_, ip4, ip6 := hostHosts()
	var all []byte
	add := func(kind uint16, head, attributes []byte) {
		size := 16 + len(head) + len(attributes)
		all = append(all, byte(size), byte(size>>8), 0, 0, byte(kind), byte(kind>>8), 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)
		all = append(append(all, head...), attributes...)
	}
	attribute := func(kind byte, value ...byte) []byte {
		b := append([]byte{byte(4 + len(value)), 0, kind, 0}, value...)
		return append(b, make([]byte, -len(b)&3)...)
	}

	switch proto {
	case RTM_GETLINK:
		link := func(index byte, kind uint16, flags uint32, name string, mtu uint32, hardware []byte) {
			head := [SizeofIfInfomsg]byte{
				2: byte(kind), 3: byte(kind >> 8),
				4: index,
				8: byte(flags), 9: byte(flags >> 8), 10: byte(flags >> 16),
			}
			add(RTM_NEWLINK, head[:], append(append(attribute(IFLA_IFNAME, append([]byte(name), 0)...),
				attribute(IFLA_MTU, byte(mtu), byte(mtu>>8), byte(mtu>>16), 0)...),
				attribute(IFLA_ADDRESS, hardware...)...))
		}
		link(1, ARPHRD_LOOPBACK, IFF_UP|IFF_LOOPBACK|IFF_RUNNING, "lo", 65536, make([]byte, 6))
		link(2, ARPHRD_ETHER, IFF_UP|IFF_BROADCAST|IFF_RUNNING|IFF_MULTICAST, "eth0", 1500,
			append([]byte{2, 0}, ip4[12:]...))
	case RTM_GETADDR:
		address := func(index, family, prefix byte, ip ...byte) {
			add(RTM_NEWADDR, []byte{family, prefix, 0, 0, index, 0, 0, 0},
				append(attribute(IFA_ADDRESS, ip...), attribute(IFA_LOCAL, ip...)...))
		}
		address(1, AF_INET, 8, 127, 0, 0, 1)
		address(2, AF_INET, 8, ip4[12:]...)
		address(1, AF_INET6, 128, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1)
		address(2, AF_INET6, 64, ip6[:]...)
	}

	add(NLMSG_DONE, []byte{0, 0, 0, 0}, nil)
	return all
}
