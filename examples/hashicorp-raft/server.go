package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

// server is a node: it has one port for raft, and one for HTTP from clients.
type server struct{ raft *raft.Raft }

// client sends commands to the leader.
type client struct {
	raft *raft.Raft
	all  []string
}

const (
	raftPort = 7000
	httpPort = 8000
)

func address(id string, all []string, port int) string {
	return hostPort(hostOf(id), portOf(id, all, port))
}

// start starts the server of a node. The functions in hosts.go give the addresses.
func start(id string, all []string) (*client, error) {
	c := raft.DefaultConfig()
	c.LocalID, c.LogLevel = raft.ServerID(id), "ERROR"
	listener, err := net.Listen("tcp", hostPort(listenHost(), portOf(id, all, httpPort)))
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(address(id, all, raftPort), nil, 3, 2*time.Second, os.Stderr)
	if err != nil {
		return nil, err
	}
	files, err := boltdb.NewBoltStore(id + ".db")
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(id, 0o700); err != nil { // The store would let other users read its snapshots.
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(id, 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	syscall.Sync() // Neither store syncs the directory, so a power cut could remove their new files.
	r, err := raft.NewRaft(c, values{}, files, files, snapshots, transport)
	if err != nil {
		return nil, err
	}
	var members raft.Configuration
	for _, peer := range all {
		at := raft.ServerAddress(address(peer, all, raftPort))
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(peer), Address: at})
	}
	if err := r.BootstrapCluster(members).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // it has restarted
		return nil, err
	}
	go http.Serve(listener, server{r})
	return &client{r, all}, nil
}

func (s server) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	command, err := io.ReadAll(q.Body)
	if err != nil {
		return
	}
	done := s.raft.Apply(command, callTime)
	if err := done.Error(); err != nil {
		status := http.StatusInternalServerError
		if errors.Is(err, raft.ErrNotLeader) {
			status = http.StatusServiceUnavailable
		}
		http.Error(w, err.Error(), status)
		return
	}
	json.NewEncoder(w).Encode(done.Response())
}

type command struct {
	Key  string
	From json.RawMessage `json:",omitempty"` // none in a write
	To   json.RawMessage `json:",omitempty"` // none in a read
}

type result struct {
	Value          json.RawMessage
	Missing, Other bool
}

func (c *client) do(ctx context.Context, what command) (r result, err error) {
	_, leader := c.raft.LeaderWithID()
	if leader == "" {
		return r, errUnchanged
	}
	text, err := json.Marshal(what)
	if err != nil {
		return r, err
	}
	url := "http://" + address(string(leader), c.all, httpPort) + "/"
	q, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(text))
	if err != nil {
		return r, err
	}
	reply, err := http.DefaultClient.Do(q)
	if err != nil {
		return r, err
	}
	defer reply.Body.Close()
	switch reply.StatusCode {
	case http.StatusOK:
		err = json.NewDecoder(reply.Body).Decode(&r)
	case http.StatusServiceUnavailable:
		err = errUnchanged
	default:
		err = errors.New(reply.Status)
	}
	switch {
	case err != nil:
		return r, err
	case r.Missing:
		return r, errMissing
	case r.Other:
		return r, errOther
	}
	return r, nil
}

func (c *client) read(ctx context.Context, key string) (json.RawMessage, error) {
	r, err := c.do(ctx, command{Key: key})
	return r.Value, err
}

func (c *client) write(ctx context.Context, key string, value json.RawMessage) error {
	_, err := c.do(ctx, command{Key: key, To: value})
	return err
}

func (c *client) swap(ctx context.Context, key string, from, to json.RawMessage) error {
	_, err := c.do(ctx, command{Key: key, From: from, To: to})
	return err
}
