package main

import (
	"context"
	"encoding/json"
	"net/url"
	"strings"
	"syscall"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

type client struct{ etcd *clientv3.Client }

// start starts the server of a node. Its peers are found by their names.
func start(id string, all []string) (*client, error) {
	c := embed.NewConfig()
	c.Name, c.Dir, c.LogLevel = id, "data", "error"
	c.ListenPeerUrls, c.ListenClientUrls = urls("0.0.0.0:2380"), urls("0.0.0.0:2379")
	c.AdvertisePeerUrls, c.AdvertiseClientUrls = urls(id+":2380"), urls(id+":2379")
	var members []string
	for _, peer := range all {
		members = append(members, peer+"=http://"+peer+":2380")
	}
	c.InitialCluster = strings.Join(members, ",")
	if _, err := embed.StartEtcd(c); err != nil {
		return nil, err
	}
	syscall.Sync() // etcd does not sync all the directories that it creates, so a power cut could remove its log.
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{"localhost:2379"}})
	return &client{etcd}, err
}

func urls(host string) []url.URL { return []url.URL{{Scheme: "http", Host: host}} }

func (c *client) read(ctx context.Context, key string) (json.RawMessage, error) {
	r, err := c.etcd.Get(ctx, key)
	switch {
	case err != nil:
		return nil, errUnchanged
	case len(r.Kvs) == 0:
		return nil, errMissing
	}
	return r.Kvs[0].Value, nil
}

func (c *client) write(ctx context.Context, key string, value json.RawMessage) error {
	_, err := c.etcd.Put(ctx, key, string(value))
	return err
}

func (c *client) swap(ctx context.Context, key string, from, to json.RawMessage) error {
	is := clientv3.Compare(clientv3.Value(key), "=", string(from))
	r, err := c.etcd.Txn(ctx).If(is).Then(clientv3.OpPut(key, string(to))).Else(clientv3.OpGet(key)).Commit()
	switch {
	case err != nil:
		return err
	case r.Succeeded:
		return nil
	case len(r.Responses[0].GetResponseRange().Kvs) == 0:
		return errMissing
	}
	return errOther
}
