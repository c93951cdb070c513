package main

import (
	"context"
	"encoding/json"
	"net/url"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const stream = "set"

type client struct{ jetstream.JetStream }

// start starts the server of a node. The functions in hosts.go give the addresses.
func start(id string, all []string, syncAlways bool) (*client, error) {
	o := &server.Options{
		ServerName: id, Host: listenHost(), Port: portOf(id, all, 4222), NoSigs: true,
		JetStream: true, StoreDir: id + ".nats", JetStreamMaxMemory: 1 << 30, JetStreamMaxStore: 1 << 30, SyncAlways: syncAlways,
		Cluster: server.ClusterOpts{Name: "eddy", Host: listenHost(), Port: portOf(id, all, 6222)},
	}
	for _, peer := range all {
		o.Routes = append(o.Routes, &url.URL{Scheme: "nats", Host: hostPort(hostOf(peer), portOf(peer, all, 6222))})
	}
	s, err := server.NewServer(o)
	if err != nil {
		return nil, err
	}
	s.ConfigureLogger()
	go s.Start()
	connection, err := nats.Connect(hostPort("127.0.0.1", o.Port), nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1))
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(connection)
	if err != nil {
		return nil, err
	}
	go create(js, len(all))
	return &client{js}, nil
}

// create creates the stream as soon as the servers have elected a leader.
func create(js jetstream.JetStream, replicas int) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		_, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: stream, Replicas: replicas})
		cancel()
		if err == nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// add returns once the stream has acknowledged the element.
func (c *client) add(ctx context.Context, element json.RawMessage) error {
	_, err := c.Publish(ctx, stream, element)
	return err
}

// read returns all messages of the stream.
func (c *client) read(ctx context.Context) ([]json.RawMessage, error) {
	s, err := c.Stream(ctx, stream)
	if err != nil {
		return nil, err
	}
	elements := make([]json.RawMessage, 0, s.CachedInfo().State.Msgs)
	if cap(elements) == 0 {
		return elements, nil
	}
	reader, err := s.CreateConsumer(ctx, jetstream.ConsumerConfig{AckPolicy: jetstream.AckNonePolicy, MemoryStorage: true})
	if err != nil {
		return nil, err
	}
	batch, err := reader.Fetch(cap(elements), jetstream.FetchContext(ctx))
	if err != nil {
		return nil, err
	}
	for message := range batch.Messages() {
		elements = append(elements, message.Data())
	}
	return elements, batch.Error()
}
