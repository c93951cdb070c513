package sockets

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

func TestRaftMessagesHaveTheNamesOfRaftpb(t *testing.T) {
	for number := range 128 { // all values that fit into one byte of a varint
		if got, want := raftMessage([]byte{0x08, byte(number)}), raftpb.MessageType(number).String(); got != want {
			t.Errorf("the message of type %d is named %q, want %q", number, got, want)
		}
	}
}

func TestPacketsAreNamedAfterTheMessagesInThem(t *testing.T) {
	const response = "HTTP/1.1 200 OK\r\nX-Etcd-Cluster-Id: cdf818194e3a8c32\r\nTransfer-Encoding: chunked\r\n\r\n"
	for _, c := range []struct {
		writes []string
		want   string
	}{
		{[]string{"POST /orders?id=1 HTTP/1.1\r\nHost: n1\r\n\r\n", "GET"}, "[POST /orders] []"},
		{[]string{"GET /v1/orders/17/items/5aa594b5-d9b6 HTTP/1.1\r\n"}, "[GET /v1/orders/*/items/*]"},
		{[]string{response, "1\r\n\x00\r\n", "19\r\n\x01\x00\x00\x00\x00\x00\x00\x00\x01", "c\r\n\x00\x00\x00\x00\x00\x00\x00\x04\x08\x05\x10\x01\r\n"}, "[HTTP 200] [MsgHeartbeat] [MsgApp] [MsgVote]"},
		{[]string{response, "", "\r\n", "1", "zz\r\n", "5\r\n\x02\x00"}, "[HTTP 200] [] [] [] [] []"},
		{[]string{"1\r\n\x00\r\n"}, "[]"}, // not preceded by a response from etcd
		{[]string{"POST /raft HTTP/1.1\r\nHost: n1:2380\r\n\r\n\x08\x04\x10\x01", "POST /raft HTTP/1.1\r\n\r\n"}, "[MsgAppResp] [POST /raft]"},
		{[]string{"\x01\x88\xa4Addr\xc0", "\xa0\x86\xa4Addr\xc0", "\x09\x88\xa4Addr"}, "[RequestVote] [response] []"},
	} {
		var n names
		var description []string
		for _, w := range c.writes {
			description = append(description, fmt.Sprint(n.of([]byte(w))))
		}
		if got := strings.Join(description, " "); got != c.want {
			t.Errorf("%q: %s, want %s", c.writes, got, c.want)
		}
	}
}

// tapped is a connection that reports the names of the messages in both
// directions.
type tapped struct {
	net.Conn
	sent, received names
	description    chan []string
}

func (c *tapped) Write(b []byte) (int, error) {
	c.description <- c.sent.of(b)
	return c.Conn.Write(b)
}

func (c *tapped) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.description <- c.received.of(b[:n])
	return n, err
}

// gRPC puts method names in HTTP/2 headers, where later requests refer to
// earlier fields by index.
func TestHeadersOfHTTP2AreRead(t *testing.T) {
	protocols := new(http.Protocols)
	protocols.SetUnencryptedHTTP2(true)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Grpc-Status", "14") }))
	server.Config.Protocols = protocols
	server.Start()
	defer server.Close()
	description := make(chan []string, 1000)
	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{
		Protocols: protocols,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			c, err := (&net.Dialer{}).DialContext(ctx, network, address)
			return &tapped{Conn: c, description: description}, err
		},
	}}
	for range 3 {
		reply, err := client.Post(server.URL+"/shop.Orders/Place", "application/grpc", strings.NewReader(strings.Repeat("order ", 10_000)))
		if err != nil {
			t.Fatal(err)
		}
		reply.Body.Close()
	}
	var all []string
	for len(description) > 0 {
		all = append(all, <-description...)
	}
	request, reply := []string{"POST /shop.Orders/Place"}, []string{"HTTP 200", "grpc-status 14"}
	if want := slices.Concat(request, reply, request, reply, request, reply); !slices.Equal(all, want) {
		t.Errorf("%q, want %q", all, want)
	}
}
