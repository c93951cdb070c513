package model

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/tracetest"
)

// pulled is the log of a node whose actor peer asks n1 for values on a tick, and passes the reply to the actor set. Its
// second call times out before the reply arrives.
var pulled = []string{
	`"event":"receive","actor":"stdin","id":"c1/1","src":"c1"`,
	`"event":"receive","actor":"handlers","id":"c1/1"`,
	`"event":"receive","actor":"set","id":"n0:3.1","cause":"c1/1","from":"handlers"`,
	`"event":"receive","actor":"peer","id":"n0:2.1","cause":"n0:3.1","from":"set"`,
	`"event":"tick","actor":"peer","id":"n0:2.2","cause":"n0:2.1"`,
	`"event":"receive","actor":"rpc","id":"n0:1.1","cause":"n0:2.2","from":"peer"`,
	`"event":"send","actor":"stdout","id":"n0/1","cause":"n0:1.1","from":"rpc","dest":"n1","body":{"msg_id":70}`,
	`"event":"tick","actor":"rpc","id":"n0:1.2","cause":"n0:1.1"`,
	`"event":"receive","actor":"rpc","id":"n1/9","body":{"src":"n1","in_reply_to":70}`,
	`"event":"receive","actor":"peer","id":"n0:2.3","cause":"n0:1.1","from":"rpc"`,
	`"event":"receive","actor":"set","id":"n0:3.2","cause":"n0:2.3","from":"peer"`,
	`"event":"state","actor":"set","cause":"n0:3.2","about":"learned","value":"7"`,
	`"event":"state","actor":"set","cause":"n0:3.2","about":"learned","value":"8"`,
	`"event":"receive","actor":"rpc","id":"n0:1.3","cause":"n0:2.1","from":"peer"`,
	`"event":"send","actor":"stdout","id":"n0/2","cause":"n0:1.3","from":"rpc","dest":"n1","body":{"msg_id":71}`,
	`"event":"timeout","actor":"rpc","about":"silent","peer":"n1","last":71`,
	`"event":"receive","actor":"rpc","id":"n1/10","body":{"src":"n1","in_reply_to":71}`,
	`"event":"receive","actor":"peer","id":"n0:2.4","cause":"n0:1.3","from":"rpc"`,
	`"event":"receive","actor":"set","id":"n0:3.3","cause":"n0:3.4","from":"set"`,
	`"event":"receive","actor":"set","id":"n0:3.4","cause":"n0:3.3","from":"set"`,
}

func modelOf(t *testing.T, records []string) *Run {
	const init = `"time":1,"event":"receive","actor":"stdin","type":"init","id":"c0/1","src":"c0"`
	return Of(tracetest.Told(t, map[string]string{"n0": init + "\n\"time\":2," + strings.Join(records, "\n\"time\":2,"), "n1": init}, ""))
}

func TestChainsEndAtTheNetworkOrATimerInAnyOrderOfActors(t *testing.T) {
	actorOf := func(record string) string { _, rest, _ := strings.Cut(record, `"actor":`); return rest[:5] }
	batched := slices.SortedStableFunc(slices.Values(pulled), func(a, b string) int { return strings.Compare(actorOf(a), actorOf(b)) })
	for _, records := range [][]string{pulled, batched} {
		causes, err := modelOf(t, records).Causes()
		if err != nil {
			t.Fatal(err)
		}
		for message, want := range map[string]string{
			"c1/1": "c1/1", "n0:2.1": "c1/1", "n0:2.2": "", "n0:1.2": "",
			"n0:3.2": "n1/9", // The reply has caused the call's result, although the record names the call.
			"n0:2.4": "c1/1", // The reply came after the timeout.
			"n0:3.3": "", "n0:9.9": "", "": "",
		} {
			if got := causes.Origin([]byte(message)); got != want {
				t.Errorf("the origin of %s is %q, want %q", message, got, want)
			}
		}
		var chain []string
		for message, actor := range causes.Chain("n0:3.2") {
			chain = append(chain, message+" "+actor)
		}
		if got := strings.Join(chain, ", "); got != "n0:3.2 set, n0:2.3 peer, n1/9 " || causes.Caller("n0:1.2") != "peer" {
			t.Errorf("the chain is %s, and the caller of a retransmission is %q", got, causes.Caller("n0:1.2"))
		}
	}
}

func TestValueComesFromTheSenderOfItsOrigin(t *testing.T) {
	for only, want := range map[string]string{"": "7 from n1, 8 from n1, ", "8": "8 from n1, "} {
		m, got := modelOf(t, pulled).FollowOnly(only), ""
		values, err := m.Values()
		if err != nil {
			t.Fatal(err)
		}
		for _, item := range values.All {
			if from := item.Arrivals[0].From; from >= 0 {
				got += fmt.Sprintf("%s from %s, ", item.Value, values.Nodes[from])
			}
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCallsOnlyKeepsTheCallersAndNothingOfOtherActors(t *testing.T) {
	m := modelOf(t, pulled).CallsOnly()
	causes, err := m.Causes()
	if err != nil {
		t.Fatal(err)
	}

	var calls []string
	causes.EachRequest(func(string, int64) bool { return true }, func(_ string, msgID int64, call, caller string) {
		calls = append(calls, fmt.Sprintf("%d %s %s", msgID, call, caller))
	})
	slices.Sort(calls)
	if want := []string{"70 n0:1.1 peer", "71 n0:1.3 peer"}; !slices.Equal(calls, want) {
		t.Errorf("the calls are %q, want %q", calls, want)
	}

	for _, s := range causes.series {
		if len(s.steps) > 0 && s.actor != RPC {
			t.Errorf("%d messages of the actor %s are kept", len(s.steps), s.actor)
		}
	}
	if n := len(m.facts.learned.items); n > 0 {
		t.Errorf("%d values are kept", n)
	}
}
