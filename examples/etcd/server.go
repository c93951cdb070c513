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

// start starts the server of a node. The functions in hosts.go give the addresses.
func start(id string, all []string) (*client, error) {
	c := embed.NewConfig()
	c.Name, c.Dir, c.LogLevel = id, id+".etcd", "error"
	peerPort, clientPort := portOf(id, all, 2380), portOf(id, all, 2379)
	c.ListenPeerUrls, c.ListenClientUrls = urls(listenHost(), peerPort), urls(listenHost(), clientPort)
	c.AdvertisePeerUrls, c.AdvertiseClientUrls = urls(hostOf(id), peerPort), urls(hostOf(id), clientPort)
	var members []string
	for _, peer := range all {
		members = append(members, peer+"=http://"+hostPort(hostOf(peer), portOf(peer, all, 2380)))
	}
	c.InitialCluster = strings.Join(members, ",")
	if _, err := embed.StartEtcd(c); err != nil {
		return nil, err
	}
	syscall.Sync() // etcd does not sync all the directories that it creates, so a power cut could remove its log.
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{hostPort("127.0.0.1", clientPort)}})
	return &client{etcd}, err
}

func urls(host string, port int) []url.URL {
	return []url.URL{{Scheme: "http", Host: hostPort(host, port)}}
}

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
