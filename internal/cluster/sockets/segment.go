package sockets

import (
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
)

// describe returns the body with which a packet appears in the run's records. Its type consists of the protocol, the
// listening port, and the names of the messages that were recognised in the packet:
//
//	{"type":"tcp 2380 MsgApp","bytes":1234}
func describe(protocol string, port uint16, names []string, size int) []byte {
	kind := protocol
	if port != 0 {
		kind += " " + strconv.Itoa(int(port))
	}
	if len(names) > 0 {
		kind += " " + strings.Join(names, "+")
	}

	b := jsontext.AppendString([]byte(`{"type":`), kind)
	b = append(b, `,"bytes":`...)
	b = strconv.AppendInt(b, int64(size), 10)
	return append(b, '}')
}

// IsPacket reports whether a message type in the records of a run denotes a packet, such as "tcp 2380".
func IsPacket(messageType string) bool {
	protocol, port, ok := strings.Cut(messageType, " ")
	return ok && port != "" && (protocol == "tcp" || protocol == "udp")
}
