//go:build faketime

// This file converts socket addresses between the program, the runtime and the simulator.

package runtime

import "unsafe"

// hostAddress is an IPv6 or IPv4-mapped address with a port, or the name of a Unix socket. An abstract name begins with
// a zero byte.
type hostAddress struct {
	ip   [16]byte
	port uint16
	path string
}

var (
	hostAny4      = [16]byte{10: 0xff, 11: 0xff}
	hostLoopback4 = [16]byte{10: 0xff, 11: 0xff, 12: 127, 15: 1}
	hostLoopback6 = [16]byte{15: 1}
)

func (n *hostAddress) is4() bool { return [12]byte(n.ip[:12]) == [12]byte(hostAny4[:12]) }

func (n *hostAddress) isAny() bool { return n.ip == [16]byte{} || n.ip == hostAny4 }

func (n *hostAddress) isLoopback() bool { return (n.is4() && n.ip[12] == 127) || n.ip == hostLoopback6 }

func (n *hostAddress) isLocal() bool { return n.isLoopback() || n.ip == hostIP4 || n.ip == hostIP6 }

// isGroup reports whether n is a multicast address, the limited broadcast address, or the broadcast address of
// 10.0.0.0/8.
func (n *hostAddress) isGroup() bool {
	if !n.is4() {
		return n.ip[0] == 0xff
	}
	return n.ip[12] >= 224 || [4]byte(n.ip[12:]) == [4]byte{10, 255, 255, 255}
}

// isFile reports whether n is the name of a Unix socket in the file system.
func (n *hostAddress) isFile() bool { return n.path != "" && n.path[0] != 0 }

// load reads a sockaddr for a socket of the given family. It returns 0 or a negated error number.
func (n *hostAddress) load(family, at, size uintptr) int {
	const unixSize = 110
	if at == 0 || size < 2 {
		return -hostEINVAL
	}

	b := unsafe.Slice((*byte)(unsafe.Pointer(at)), size)
	switch given := uintptr(*(*uint16)(unsafe.Pointer(at))); {
	case given == hostAFInet && size >= 16 && family != hostAFUnix:
		n.ip = hostAny4
		copy(n.ip[12:], b[4:])
	case given == hostAFInet6 && size >= 24 && family == hostAFInet6:
		copy(n.ip[:], b[8:])
	case given == hostAFUnix && size <= unixSize && family == hostAFUnix:
		b = b[2:]
		for i, c := range b {
			if c == 0 && b[0] != 0 {
				b = b[:i]
				break
			}
		}
		n.path = string(b)
		return 0
	default:
		return -hostEAFNOSUPPORT
	}

	n.port = uint16(b[2])<<8 | uint16(b[3])
	return 0
}

// store writes a sockaddr for the program. sizeAt points to the capacity, which store replaces with the full size.
func (n *hostAddress) store(family, at, sizeAt uintptr) {
	if at == 0 || sizeAt == 0 {
		return
	}

	b := [112]byte{0: byte(family), 2: byte(n.port >> 8), 3: byte(n.port)}
	size := 2
	switch family {
	case hostAFInet:
		copy(b[4:8], n.ip[12:])
		size = 16
	case hostAFInet6:
		copy(b[8:24], n.ip[:])
		size = 28
	default:
		size += copy(b[2:], n.path) + bool2int(n.isFile()) // A path is terminated by a zero byte.
	}

	hostStore(at, sizeAt, b[:size])
	*(*uint32)(unsafe.Pointer(sizeAt)) = uint32(size)
}

// hostStore copies a value to the program. sizeAt points to the capacity, which hostStore replaces with the number of
// bytes copied.
func hostStore(at, sizeAt uintptr, value []byte) {
	size := (*uint32)(unsafe.Pointer(sizeAt))
	*size = uint32(copy(unsafe.Slice((*byte)(unsafe.Pointer(at)), *size), value))
}

// decode reads an IP address and a port from an event, and returns the remaining bytes.
func (n *hostAddress) decode(b []byte) []byte {
	n.ip = [16]byte(b)
	n.port = uint16(b[16]) | uint16(b[17])<<8
	return b[18:]
}

// encode appends an IP address and a port to the arguments of an operation.
func (n *hostAddress) encode(b []byte) []byte {
	return append(append(b, n.ip[:]...), byte(n.port), byte(n.port>>8))
}
