package main

import (
	"testing"

	"eddy/actor/node/nodetest"
)

func TestReadReturnsTheBroadcastValues(t *testing.T) {
	cluster := nodetest.New(t, 1, serve, 1)

	cluster.Must("n0", `"type":"topology","topology":{"n0":[]}`)
	cluster.Must("n0", `"type":"broadcast","message":7`)
	cluster.Must("n0", `"type":"broadcast","message":8`)

	if got := cluster.Must("n0", `"type":"read"`).Text("messages"); got != "[7,8]" {
		t.Errorf("read returned %s, want [7,8]", got)
	}
	cluster.Healthy()
}
