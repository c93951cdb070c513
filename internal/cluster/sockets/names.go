package sockets

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// names recognises HTTP requests and responses, gRPC calls and Raft messages in one direction of a connection. It looks
// only at the start of each write, before that is split into segments, so it never mistakes a body for a message.
type names struct {
	http2 *http2
	etcd  bool // the HTTP response came from etcd, so Raft messages follow it
}

// of returns the distinct names of the messages in a write.
func (n *names) of(b []byte) []string {
	const (
		preface  = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
		settings = "\x04\x00\x00\x00\x00\x00"
	)

	rest, client := bytes.CutPrefix(b, []byte(preface))
	if n.http2 == nil && (client || bytes.HasPrefix(b[min(len(b), 3):], []byte(settings))) {
		n.http2 = newHTTP2()
	}
	if n.http2 != nil {
		return n.http2.names(rest)
	}

	name := http1(b)
	switch {
	case name == "POST /raft": // etcd uses this until its streams are open
		_, body, _ := bytes.Cut(b, []byte("\r\n\r\n"))
		name = cmp.Or(raftMessage(body), name)
	case name != "":
		n.etcd = bytes.Contains(b[:min(len(b), headMax)], []byte("\r\nX-Etcd-Cluster-Id: "))
	case n.etcd:
		name = etcdMessage(b)
	default:
		name = hashicorpMessage(b)
	}

	if name == "" {
		return nil
	}
	return []string{name}
}

// headMax is the number of bytes at the start of an HTTP/1 message that are
// searched.
const headMax = 1 << 10

// route strips the query from a path and replaces numbers and ids with *, so
// that similar requests get the same name.
func route(path string) string {
	path, _, _ = strings.Cut(path, "?")
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if strings.ContainsAny(part, "0123456789") && strings.Trim(part, "0123456789abcdefABCDEF-") == "" {
			parts[i] = "*"
		}
	}
	return strings.Join(parts, "/")
}

// http1 returns the method and route of an HTTP/1 request or the status of a
// response, or "" if b is neither.
func http1(b []byte) string {
	line, _, _ := bytes.Cut(b[:min(len(b), headMax)], []byte("\r\n"))
	words := bytes.Fields(line)
	switch {
	case len(words) == 3 && bytes.HasPrefix(words[2], []byte("HTTP/1.")):
		return string(words[0]) + " " + route(string(words[1]))
	case len(words) >= 2 && bytes.HasPrefix(words[0], []byte("HTTP/1.")):
		return "HTTP " + string(words[1])
	}
	return ""
}

// etcdMessage returns the name of a message sent by etcd's package rafthttp.
// Each HTTP/1 chunk holds an eight-byte message size followed by a protocol
// buffer. On the stream for appends, these are preceded by a byte that
// identifies the encoding.
func etcdMessage(b []byte) string {
	size, b, _ := bytes.Cut(b, []byte("\r\n"))
	n, err := strconv.ParseUint(string(size), 16, 31)
	switch {
	case err != nil || n == 0 || len(b) == 0:
		return ""
	case n == 1:
		return "MsgHeartbeat"
	case b[0] == 1:
		return "MsgApp"
	case b[0] == 2:
		b = b[1:]
	}
	return raftMessage(b[min(len(b), 8):])
}

// raftMessage returns the type of a message from etcd's package raft, which is
// stored in the message's first field.
func raftMessage(b []byte) string {
	const typeField = 1 << 3
	if len(b) < 2 || b[0] != typeField {
		return ""
	}
	if int(b[1]) >= len(raftTypes) {
		return strconv.Itoa(int(b[1]))
	}
	return "Msg" + raftTypes[b[1]]
}

// raftTypes names Raft's messages by their numbers. Importing raftpb for this would add protobuf to every program that
// uses the test bench.
var raftTypes = strings.Fields(`Hup Beat Prop App AppResp Vote VoteResp Snap Heartbeat HeartbeatResp Unreachable
	SnapStatus CheckQuorum TransferLeader TimeoutNow ReadIndex ReadIndexResp PreVote PreVoteResp StorageAppend
	StorageAppendResp StorageApply StorageApplyResp ForgetLeader`)

// hashicorpMessage returns the name of a hashicorp/raft message. Such a message
// consists of its kind or an error string, followed by a MessagePack map.
func hashicorpMessage(b []byte) string {
	kinds := []string{"AppendEntries", "RequestVote", "InstallSnapshot", "TimeoutNow", "RequestPreVote"}
	const noError = 0xa0 // the empty string
	switch {
	case len(b) < 2 || !bytes.HasPrefix(b[2:], []byte("\xa4Addr")):
		return ""
	case int(b[0]) < len(kinds):
		return kinds[b[0]]
	case b[0] == noError:
		return "response"
	}
	return ""
}

// http2 reads the headers that one side of a connection sends.
type http2 struct {
	headers *headers
	frames  []byte // the start of an incomplete frame
	block   []byte // the header block, which may span several frames
	found   []string
}

func newHTTP2() *http2 { return &http2{headers: newHeaders()} }

// fields adds the names from a complete header block.
func (h *http2) fields() {
	method := ""
	h.headers.decode(h.block, func(name, value string) {
		switch {
		case name == ":method":
			method = value
		case name == ":path":
			h.add(method + " " + route(value))
		case name == ":status":
			h.add("HTTP " + value)
		case name == "grpc-status" && value != "0":
			h.add(name + " " + value)
		}
	})
	h.block = h.block[:0]
}

func (h *http2) add(name string) {
	if !slices.Contains(h.found, name) {
		h.found = append(h.found, name)
	}
}

// names returns the names from the frames that b completes.
func (h *http2) names(b []byte) []string {
	const (
		headBytes     = 9
		priorityBytes = 5

		// These are frame types.
		headersFrame = 1
		continuation = 9

		// These are flags.
		endHeaders = 0x4
		padded     = 0x8
		priority   = 0x20
	)

	h.found = nil
	h.frames = append(h.frames, b...)
	rest := h.frames
	for len(rest) >= headBytes {
		size := headBytes + int(rest[0])<<16 + int(rest[1])<<8 + int(rest[2])
		if len(rest) < size {
			break
		}

		kind := rest[3]
		flags := rest[4]
		content := rest[headBytes:size]
		rest = rest[size:]
		if kind != headersFrame && kind != continuation {
			continue
		}

		if kind == headersFrame && flags&padded != 0 && len(content) > 0 {
			content = content[1:max(1, len(content)-int(content[0]))]
		}
		if kind == headersFrame && flags&priority != 0 {
			content = content[min(len(content), priorityBytes):]
		}
		h.block = append(h.block, content...)
		if flags&endHeaders != 0 {
			h.fields()
		}
	}

	h.frames = append(h.frames[:0], rest...)
	return h.found
}
