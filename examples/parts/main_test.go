package main

import (
	"testing"
	"time"

	"eddy/actor/node/nodetest"
)

func TestEveryNodeReadsTheSumOfAllParts(t *testing.T) {
	cluster := nodetest.New(t, 1, serve, 3)
	cluster.Stores["seq-kv"] = nodetest.Store{}

	cluster.Must("n0", `"type":"add","delta":3`)
	cluster.Must("n1", `"type":"add","delta":4`)
	cluster.Run(2 * time.Second)

	for _, id := range []string{"n0", "n1", "n2"} {
		if got := cluster.Must(id, `"type":"read"`).Int("value"); got != 7 {
			t.Errorf("%s has read %d, want 7", id, got)
		}
	}
	cluster.Healthy()
}
