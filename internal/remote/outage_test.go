//go:build check

package remote

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"eddy/internal/test/testscale"
)

// cluster starts a cluster of three servers and returns their URLs.
func cluster(t testing.TB) (servers []*server.Server, urls []string) {
	t.Helper()
	return clusterWith(t, server.Options{})
}

// clusterWith is like cluster, but gives each server additional options.
func clusterWith(t testing.TB, o server.Options) (servers []*server.Server, urls []string) {
	t.Helper()
	var routes []*url.URL
	for range 3 {
		routes = append(routes, must(url.Parse("nats://"+lastingAddress()))(t))
	}
	for i, route := range routes {
		port := must(strconv.Atoi(route.Port()))(t)
		o.ServerName, o.JetStream, o.Routes = fmt.Sprint("s", i), true, routes
		o.Cluster = server.ClusterOpts{Name: "three", Host: "127.0.0.1", Port: port, NoAdvertise: true}
		servers = append(servers, startForeign(t, o))
	}
	for _, s := range servers {
		urls = append(urls, foreignURL(t, s))
	}
	for until := time.Now().Add(30 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		if leader := servers[0].JetStreamClusterPeers(); len(leader) == 3 || len(servers[1].JetStreamClusterPeers()) == 3 || len(servers[2].JetStreamClusterPeers()) == 3 {
			return servers, urls
		}
		if time.Now().After(until) {
			t.Fatal("the servers form no cluster")
		}
	}
}

// secondHalf makes the second half of the jobs wait until a channel is closed.
func secondHalf(t *testing.T, jobs int, closed <-chan struct{}) func(job int) {
	return func(job int) {
		if job >= jobs/2 {
			until(t, closed)
		}
	}
}

func TestAServerOfThreeIsKilledUnderLoadAndNoResultIsLost(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	servers, urls := cluster(t)
	reach := func(first int) *Conn {
		c := must(Connect(Access{URL: strings.Join(append(append([]string{}, urls[first:]...), urls[:first]...), ",")}))(t)
		t.Cleanup(c.Close)
		return c
	}
	const jobs = 600
	down := make(chan struct{}) // closed when a server is down, which half of the jobs wait for
	c := &counting{done: make([]atomic.Int32, jobs), delay: time.Millisecond, hold: secondHalf(t, jobs, down)}
	work(t, reach(0), "one", c, nil)
	work(t, reach(1), "two", c, nil)
	asker := reach(2)
	killed := false
	got, err := ask(t, asker, NewSweep(testBuild, jobs, nil), "", nil, func(st SweepStatus) bool {
		if !killed && st.Done > 50 {
			killed = true
			info := must(must(asker.js.Stream(t.Context(), "KV_"+sweepBucket))(t).Info(t.Context()))(t)
			if info.Config.Replicas != 3 {
				t.Errorf("the sweep has %d copies", info.Config.Replicas)
			}
			for _, s := range servers {
				if s.Name() == info.Cluster.Leader {
					s.Shutdown()
				}
			}
			close(down)
		}
		return true
	})
	if err != nil || !killed {
		t.Fatalf("got the error %v (server killed: %v), want the sweep to complete after the kill", err, killed)
	}
	eachOnce(t, got.taken, jobs)
}

func TestAServerRestartsAndNoResultIsLost(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	dir := t.TempDir()
	address := lastingAddress()
	s := must(StartServer(ServerOptions{Listen: address, Data: dir}))(t)
	const jobs = 200
	back := make(chan struct{}) // closed when the server is back
	c := &counting{done: make([]atomic.Int32, jobs), delay: 2 * time.Millisecond, hold: secondHalf(t, jobs, back)}
	work(t, connect(t, s), "one", c, nil)
	restarted := false
	got, err := ask(t, connect(t, s), NewSweep(testBuild, jobs, nil), "", nil, func(st SweepStatus) bool {
		if !restarted && st.Done > 20 {
			restarted = true
			s.Close()
			time.Sleep(500 * time.Millisecond)
			again := must(StartServer(ServerOptions{Listen: address, Data: dir}))(t)
			t.Cleanup(again.Close)
			close(back)
		}
		return true
	})
	if err != nil || !restarted {
		t.Fatalf("got the error %v (server restarted: %v), want the sweep to complete after the restart",
			err, restarted)
	}
	eachOnce(t, got.taken, jobs)
	logged := strings.Join(got.said, "\n")
	if !strings.Contains(logged, "Lost the connection") || !strings.Contains(logged, "Reconnected") {
		t.Errorf("the log is %q", logged)
	}
}
