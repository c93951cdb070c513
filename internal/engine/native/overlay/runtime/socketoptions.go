//go:build faketime

// This file implements setsockopt(2) and getsockopt(2).

package runtime

import "unsafe"

// These are the protocol levels of options and control messages.
const hostLevelIP, hostLevelSocket, hostLevelTCP, hostLevelUDP, hostLevelIPv6 = 0, 1, 6, 17, 41

// These are the options and control message types that other code refers to by name.
const (
	hostReuseAddress, hostReusePort     = 2, 15
	hostSendBuffer, hostReceiveBuffer   = 7, 8
	hostLinger                          = 13
	hostReceiveTimeout, hostSendTimeout = 20, 21

	hostIPClass, hostIPReceiveClass = 1, 13
	hostIPHops, hostIPReceiveHops   = 2, 12
	hostIPPacketInfo                = 8

	hostIPv6Only                                  = 26
	hostIPv6PacketInfo, hostIPv6ReceivePacketInfo = 50, 49
	hostIPv6Hops, hostIPv6ReceiveHops             = 52, 51
	hostIPv6Class, hostIPv6ReceiveClass           = 67, 66
)

// These are Linux's default values.
const (
	hostDefaultHops      = 64
	hostDefaultBuffer    = 212992    // net.core.rmem_default and wmem_default
	hostTCPReceiveBuffer = 128 << 10 // the initial size in net.ipv4.tcp_rmem
	hostBufferMax        = 4 << 20   // net.core.rmem_max and wmem_max
	hostSendBufferMin    = 4608
	hostReceiveBufferMin = 2304
)

// hostOptionRule describes an option that a program may set.
type hostOptionRule struct {
	level, name uintptr
	size        int
	initial     int32
}

// hostOptionRules lists all options that can be set. Any other option is reported as unsupported.
var hostOptionRules = [...]hostOptionRule{
	// These options are simulated.
	{hostLevelSocket, hostReuseAddress, 4, 0},
	{hostLevelSocket, hostReusePort, 4, 0},
	{hostLevelSocket, hostSendBuffer, 4, hostDefaultBuffer},
	{hostLevelSocket, hostReceiveBuffer, 4, hostDefaultBuffer},
	{hostLevelSocket, hostLinger, 8, 0},
	{hostLevelSocket, hostReceiveTimeout, 16, 0},
	{hostLevelSocket, hostSendTimeout, 16, 0},
	{hostLevelSocket, 9, 4, 0}, // SO_KEEPALIVE
	{hostLevelTCP, 4, 4, 7200}, // TCP_KEEPIDLE
	{hostLevelTCP, 5, 4, 75},   // TCP_KEEPINTVL
	{hostLevelTCP, 6, 4, 9},    // TCP_KEEPCNT
	{hostLevelTCP, 18, 4, 0},   // TCP_USER_TIMEOUT
	{hostLevelIP, hostIPPacketInfo, 4, 0},
	{hostLevelIP, hostIPReceiveHops, 4, 0},
	{hostLevelIP, hostIPReceiveClass, 4, 0},
	{hostLevelIPv6, hostIPv6Only, 4, 0},
	{hostLevelIPv6, hostIPv6ReceivePacketInfo, 4, 0},
	{hostLevelIPv6, hostIPv6ReceiveHops, 4, 0},
	{hostLevelIPv6, hostIPv6ReceiveClass, 4, 0},

	// These options only tune performance or routing, so they are stored but have no other effect.
	{hostLevelSocket, 6, 4, 0},  // SO_BROADCAST, which package net sets on every UDP socket
	{hostLevelSocket, 12, 4, 0}, // SO_PRIORITY
	{hostLevelSocket, 36, 4, 0}, // SO_MARK
	{hostLevelSocket, 46, 4, 0}, // SO_BUSY_POLL
	{hostLevelTCP, 1, 4, 0},     // TCP_NODELAY
	{hostLevelTCP, 2, 4, 1448},  // TCP_MAXSEG
	{hostLevelTCP, 3, 4, 0},     // TCP_CORK
	{hostLevelTCP, 9, 4, 0},     // TCP_DEFER_ACCEPT
	{hostLevelTCP, 12, 4, 1},    // TCP_QUICKACK
	{hostLevelTCP, 13, 16, 0},   // TCP_CONGESTION
	{hostLevelTCP, 23, 4, 0},    // TCP_FASTOPEN
	{hostLevelTCP, 25, 4, 0},    // TCP_NOTSENT_LOWAT
	{hostLevelTCP, 30, 4, 0},    // TCP_FASTOPEN_CONNECT
	{hostLevelIP, hostIPClass, 4, 0},
	{hostLevelIP, hostIPHops, 4, hostDefaultHops},
	{hostLevelIP, 10, 4, 1}, // IP_MTU_DISCOVER
	{hostLevelIP, 24, 4, 0}, // IP_BIND_ADDRESS_NO_PORT
	{hostLevelIPv6, hostIPv6Class, 4, 0},
	{hostLevelIPv6, 16, 4, hostDefaultHops}, // IPV6_UNICAST_HOPS
	{hostLevelIPv6, 23, 4, 1},               // IPV6_MTU_DISCOVER
	{hostLevelIPv6, 62, 4, 0},               // IPV6_DONTFRAG
}

// hostOption is an option that the program has set.
type hostOption struct {
	level, name uintptr
	value       [4]int32
}

// findOption returns an option that the program has set, or nil.
func (s *hostSocket) findOption(level, name uintptr) *hostOption {
	for i := range s.options {
		if o := &s.options[i]; o.level == level && o.name == name {
			return o
		}
	}
	return nil
}

// option returns the value of an integer option, or 0 if the program has not set it.
func (s *hostSocket) option(level, name uintptr) int32 {
	if o := s.findOption(level, name); o != nil {
		return o.value[0]
	}
	return 0
}

// timeout returns SO_RCVTIMEO or SO_SNDTIMEO in nanoseconds.
func (s *hostSocket) timeout(name uintptr) int64 {
	if o := s.findOption(hostLevelSocket, name); o != nil {
		return hostDuration(uintptr(unsafe.Pointer(&o.value)), 1e3)
	}
	return 0
}

// resetsOnClose reports whether SO_LINGER is on with a time of zero.
func (s *hostSocket) resetsOnClose() bool {
	o := s.findOption(hostLevelSocket, hostLinger)
	return o != nil && o.value[0] != 0 && o.value[1] == 0
}

// optionRule returns the rule for an option of this socket, or a negated error number.
func (s *hostSocket) optionRule(level, name uintptr) (rule hostOptionRule, failed int) {
	switch {
	case s.family == hostAFUnix && level != hostLevelSocket:
		return rule, -hostENOTSUP
	case level == hostLevelTCP && !s.isTCP(), level == hostLevelIPv6 && s.family != hostAFInet6:
		return rule, -hostENOPROTOOPT
	}

	for _, rule := range &hostOptionRules {
		if rule.level == level && rule.name == name {
			return rule, 0
		}
	}

	feature := "socket option " + hostDecimal(name) + " of level " + hostDecimal(level)
	switch {
	case level == hostLevelIP && name >= 32 && name <= 49, level == hostLevelIPv6 && name >= 17 && name <= 21:
		feature = "multicast or broadcast"
	case level == hostLevelUDP:
		feature = "UDP corking or segmentation offload"
	}
	return rule, hostUnsupported(feature, hostENOPROTOOPT)
}

func (s *hostSocket) setOption(level, name uintptr, value []byte) int {
	const forceSendBuffer, forceReceiveBuffer = 32, 33
	if level == hostLevelSocket && (name == forceSendBuffer || name == forceReceiveBuffer) {
		return -hostEPERM // Linux returns this to any process without CAP_NET_ADMIN.
	}

	rule, failed := s.optionRule(level, name)
	if failed != 0 {
		return failed
	}
	if len(value) == 0 || (level == hostLevelSocket && len(value) < rule.size) {
		return -hostEINVAL
	}

	o := s.findOption(level, name)
	if o == nil {
		s.options = append(s.options, hostOption{level: level, name: name})
		o = &s.options[len(s.options)-1]
	}
	o.value = [4]int32{}
	copy(hostBytesOf(&o.value)[:rule.size], value)

	// Linux doubles the size of a buffer, to allow for its bookkeeping.
	switch doubled := 2 * int32(min(uint32(o.value[0]), hostBufferMax)); {
	case level == hostLevelSocket && name == hostSendBuffer:
		o.value[0] = max(doubled, hostSendBufferMin)
		s.sendBuffer = int(o.value[0])
		s.notify(hostPollOut)
	case level == hostLevelSocket && name == hostReceiveBuffer:
		o.value[0] = max(doubled, hostReceiveBufferMin)
	}

	if s.family != hostAFUnix {
		s.submit(hostNetOption, hostAppendUint32([]byte{byte(level), byte(name)}, uint32(o.value[0])))
	}
	return 0
}

func hostBytesOf(value *[4]int32) []byte { return (*[16]byte)(unsafe.Pointer(value))[:] }

func (s *hostSocket) getOption(level, name, at, sizeAt uintptr) int {
	value, size := s.status(level, name)
	if size == 0 {
		rule, failed := s.optionRule(level, name)
		if failed != 0 {
			return failed
		}

		value[0] = rule.initial
		size = rule.size
		switch o := s.findOption(level, name); {
		case o != nil:
			value = o.value
		case level == hostLevelSocket && name == hostSendBuffer:
			value[0] = int32(s.sendBuffer)
		case level == hostLevelSocket && name == hostReceiveBuffer && s.isTCP():
			value[0] = hostTCPReceiveBuffer
		}
	}

	hostStore(at, sizeAt, hostBytesOf(&value)[:size])
	return 0
}

// status returns the value of a read-only option. The size is 0 for all other options.
func (s *hostSocket) status(level, name uintptr) (value [4]int32, size int) {
	const kind, failure, credentials, listens, protocol, family, tcpInfo = 3, 4, 17, 30, 38, 39, 11
	switch {
	case level == hostLevelTCP && name == tcpInfo && s.isTCP():
		return [4]int32{s.tcpState()}, 1 // The size shows that only the first field of tcp_info is valid.
	case level != hostLevelSocket:
		return value, 0
	}

	switch name {
	case kind:
		value[0] = int32(s.kind)
	case failure:
		value[0] = int32(-s.takeFailure())
	case listens:
		value[0] = int32(bool2int(s.listens))
	case family:
		value[0] = int32(s.family)
	case protocol:
		if s.isTCP() {
			value[0] = hostLevelTCP
		} else if s.family != hostAFUnix {
			value[0] = hostLevelUDP
		}
	case credentials:
		if s.peer == nil {
			return [4]int32{0, -1, -1}, 12
		}
		uid := hostKernel(hostSysGetuid, 0, 0, 0, 0)
		gid := hostKernel(hostSysGetgid, 0, 0, 0, 0)
		return [4]int32{int32(hostPid), int32(uid), int32(gid)}, 12
	default:
		return value, 0
	}
	return value, 4
}

// tcpState returns the state of a TCP socket, numbered as in Linux.
func (s *hostSocket) tcpState() int32 {
	const established, synSent, finWait2, closed, closeWait, listen = 1, 2, 5, 7, 8, 10
	switch {
	case s.listens:
		return listen
	case s.connecting:
		return synSent
	case !s.connected, s.aborted, s.ended && s.shutWrite:
		return closed
	case s.ended:
		return closeWait
	case s.shutWrite:
		return finWait2
	}
	return established
}
