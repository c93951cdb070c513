package main

import (
	"testing"
	"time"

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
	cluster := nodetest.New(t, 1, serve, 1)

	cluster.Must("n0", `"type":"merge","value":[7,8,7]`)

	if got := cluster.Must("n0", `"type":"read"`).Text("value"); got != "[7,8]" {
		t.Errorf("read returned %s, want [7,8]", got)
	}
}

func TestTickSendsElementsToAPeer(t *testing.T) {
	cluster := nodetest.New(t, 1, serve, 2)

	cluster.Must("n0", `"type":"add","element":7`)
	cluster.Run(time.Second)

	if got := cluster.Must("n1", `"type":"read"`).Text("value"); got != "[7]" {
		t.Errorf("read returned %s, want [7]", got)
	}
}
