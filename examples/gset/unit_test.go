package main

import (
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
)

func TestReadReturnsAnAddedElement(t *testing.T) {
	cluster := nodetest.New(t, 1, serve, 1) // the seed, the service and the number of nodes

	cluster.Must("n0", `"type":"add","element":7`)
	reply := cluster.Must("n0", `"type":"read"`)

	if got := reply.Text("value"); got != "[7]" {
		t.Errorf("read returned %s, want [7]", got)
	}
	cluster.Healthy()
}

func TestSetIgnoresDuplicates(t *testing.T) {
	sys := actor.NewSystem("test", actor.NewSimulator(1))
	ref := actor.Spawn(sys, "set", func(*actor.Context[message]) actor.Actor[message] {
		return &set{seen: map[int64]bool{}}
	})

	_, err := actor.Call(ref, time.Second, func(r actor.Reply[node.None]) message { return learn{[]int64{7, 8, 7}, r} })
	if err != nil {
		t.Fatal(err)
	}

	got, err := actor.Call(ref, time.Second, func(r actor.Reply[elements]) message { return list{r} })
	if err != nil {
		t.Fatal(err)
	}
	if want := []int64{7, 8}; !slices.Equal(got.Value, want) {
		t.Errorf("the set holds %v, want %v", got.Value, want)
	}
}
