package sockets

import "time"

// options holds the socket options that affect packets.
type options struct {
	sendBuffer    int
	receiveBuffer int // 0 unless the program has set it
	userTimeout   time.Duration

	keepAlive                   bool
	keepAliveIdle, keepAliveGap time.Duration
	keepAliveProbes             int
}

// defaultOptions are the Linux defaults. The send buffer size matches
// hostTCPSendBuffer in the overlay of package native.
var defaultOptions = options{
	sendBuffer:      4 << 20,
	keepAliveIdle:   2 * time.Hour,
	keepAliveGap:    75 * time.Second,
	keepAliveProbes: 9,
}

// set applies an option of setsockopt(2), if it is one that affects packets.
func (o *options) set(level, name byte, value int32) {
	const (
		socketLevel   = 1
		sendBuffer    = 7
		receiveBuffer = 8
		keepAlive     = 9

		tcpLevel     = 6
		keepIdle     = 4
		keepInterval = 5
		keepCount    = 6
		userTimeout  = 18
	)

	seconds := time.Duration(max(value, 1)) * time.Second
	switch {
	case level == socketLevel && name == sendBuffer:
		o.sendBuffer = int(value)
	case level == socketLevel && name == receiveBuffer:
		o.receiveBuffer = int(value)
	case level == socketLevel && name == keepAlive:
		o.keepAlive = value != 0
	case level == tcpLevel && name == keepIdle:
		o.keepAliveIdle = seconds
	case level == tcpLevel && name == keepInterval:
		o.keepAliveGap = seconds
	case level == tcpLevel && name == keepCount:
		o.keepAliveProbes = int(value)
	case level == tcpLevel && name == userTimeout:
		o.userTimeout = time.Duration(max(value, 0)) * time.Millisecond
	}
}

// restartKeepAlive replaces the keep-alive timer, after the connection has opened or its options have changed.
func (c *connection) restartKeepAlive() {
	c.keepAliveTimer++
	if c.options.keepAlive && c.state == open {
		c.scheduleKeepAlive(c.keepAliveTimer)
	}
}

// scheduleKeepAlive probes a silent connection until the peer responds or the probes run out.
func (c *connection) scheduleKeepAlive(timer int) {
	wait := c.options.keepAliveIdle
	if c.probes > 0 {
		wait = c.options.keepAliveGap
	}

	c.machine.network.clock.At(max(c.lastReceived, c.lastProbe)+wait, func() {
		if timer != c.keepAliveTimer || c.state != open || c.machine.off {
			return
		}

		now := c.now()
		limit := c.options.userTimeout
		switch {
		case len(c.out) > 0: // The retransmission timer handles connections with unacknowledged data.
			c.lastProbe = now
		case now < max(c.lastReceived, c.lastProbe)+wait: // A packet has arrived in the meantime.
		case limit == 0 && c.probes >= c.options.keepAliveProbes,
			limit > 0 && c.probes > 0 && now-c.lastReceived >= limit:
			c.fail(errTimedOut)
			return
		default:
			c.probe()
		}
		c.scheduleKeepAlive(timer)
	})
}

// probe sends a packet that the peer must acknowledge.
func (c *connection) probe() {
	c.probes++
	c.lastProbe = c.now()
	c.transmit(packet{probe: true})
}
