package uniqueids

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node"
)

// A burst makes the IDs run ahead of the clock, so their replies wait for a timer when the input ends.
func TestExitServesABurstOfSnowflakesIfNoClientIsWaiting(t *testing.T) {
	const count = 20 * countMax
	var in, out bytes.Buffer
	in.WriteString(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}` + "\n")
	for id := range count {
		fmt.Fprintf(&in, `{"src":"c1","dest":"n0","body":{"type":"generate","msg_id":%d}}`+"\n", id)
	}

	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.UnixMilli(epoch))) // The virtual clock begins before the epoch.
		o := node.Options{In: &in, Out: &out, Log: zap.NewNop(), ClientTimeout: -1}
		if err := node.Run(Service(Config{Strategy: Snowflake}), o); err != nil {
			t.Errorf("Run returned %v, want no error", err)
		}
		time.Sleep(time.Second) // The node's timers may still be pending.
	})

	if got := strings.Count(out.String(), "generate_ok"); got != count {
		t.Errorf("%d of %d requests are served", got, count)
	}
}
