//go:build faketime

// This file is added to package syscall too.

package runtime

// These constants identify the system calls that package syscall intercepts and the runtime executes.
const (
	hostCallSocket = 1 + iota
	hostCallSocketPair
	hostCallDuplicate
	hostCallPoll
	hostCallPpoll
	hostCallSelect
	hostCallPselect
	hostCallClock
	hostCallTimeOfDay
	hostCallSleep
	hostCallClockSleep
	hostCallKill
	hostCallTgkill
	hostCallEpoll
	hostCallSplice
	hostCallKernelTimer
	hostCallRing
	hostCallRandom
	hostCallUsage
	hostCallTimes

	// The first argument of the remaining calls is a socket.
	hostCallBind
	hostCallListen
	hostCallConnect
	hostCallAccept
	hostCallAccept4
	hostCallSockName
	hostCallPeerName
	hostCallRead
	hostCallWrite
	hostCallReadv
	hostCallWritev
	hostCallRecvFrom
	hostCallSendTo
	hostCallRecvMsg
	hostCallSendMsg
	hostCallRecvMmsg
	hostCallSendMmsg
	hostCallShutdown
	hostCallSetOption
	hostCallGetOption
	hostCallClose
	hostCallFcntl
	hostCallIoctl
)
