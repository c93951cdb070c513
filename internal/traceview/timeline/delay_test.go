package timeline_test

import (
	"strings"
	"testing"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
)

func TestHolderIsFoundAlongTheCausesOfTheMessageThatEndedTheHold(t *testing.T) {
	const journal = `{"time":0,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"broadcast","msg_id":5,"message":7}}
{"time":0,"type":"recv","id":1,"src":"c1","dest":"n1"}
{"time":400000000,"type":"send","id":2,"src":"n1","dest":"n2","body":{"type":"gossip","values":[7],"eddy":"n1/3@3"}}
{"time":401000000,"type":"recv","id":2,"src":"n1","dest":"n2"}
`
	const (
		request = `"time":1000,"event":"receive","actor":"stdin","type":"broadcast","id":"c1/5","src":"c1","body":{"type":"broadcast","msg_id":5,"message":7}
"time":1000,"event":"receive","actor":"set","type":"broadcast","id":"c1/5"
"time":1000,"event":"receive","actor":"ticker","type":"actor.Pace","id":"n1:2.1","cause":"c1/5","from":"set"
`
		offer = `"event":"receive","actor":"link","type":"offer","id":"n1:3.1","cause":"c1/5","from":"set"` + "\n"
		ticks = `"time":400001000,"event":"tick","actor":"ticker","type":"actor.Pace","id":"n1:2.2","cause":"n1:2.1"
"time":400001000,"event":"receive","actor":"set","type":"due","id":"n1:1.1","cause":"n1:2.2","from":"ticker"
`
		flush    = `"time":400001000,"event":"receive","actor":"link","type":"flush","id":"n1:3.2",`
		bySet    = ticks + flush + `"cause":"n1:1.1","from":"set"`
		byTicker = ticks + flush + `"cause":"n1:2.2","from":"ticker"`
		send     = `"time":400001000,"event":"send","actor":"stdout","type":"gossip","id":"n1/3","cause":"n1:3.2","from":"link","dest":"n2"`
		arrival  = `"time":401001000,"event":"receive","actor":"stdin","type":"gossip","id":"n1/3","src":"n1"`
	)
	for _, c := range []struct{ name, records, want string }{
		{"the set flushes the link", bySet, "n1 set held it"},
		{"the link had it from the start", `"time":1000,` + offer + bySet, "n1 link held it"},
		{"the link had it for half of the time", `"time":200001000,` + offer + bySet, "n1 held it"},
		{"the flush waited for half of the time", bySet + `,"waited_ns":200000000`, "n1 held it"},
		{"the set is no cause", byTicker, "n1 held it"},
	} {
		for _, written := range []string{"400001000", "380001000"} { // The network may read the message late.
			records := map[string]string{"n1": strings.ReplaceAll(request+c.records+"\n"+send, "400001000", written), "n2": arrival}
			s, err := timeline.Follow(model.Of(tracetest.Told(t, records, journal)), "7")
			if err != nil {
				t.Fatal(err)
			}
			if text := strings.Join(s.Conclusion, "\n"); !strings.Contains(text, c.want) {
				t.Errorf("%s, written at %s: want %q:\n%s", c.name, written, c.want, text)
			}
		}
	}
}

func TestHoldEndsWhenTheNodeWritesTheMessage(t *testing.T) {
	const journal = `{"time":0,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"broadcast","msg_id":5,"message":7}}
{"time":0,"type":"recv","id":1,"src":"c1","dest":"n1"}
{"time":520000000,"type":"send","id":2,"src":"n1","dest":"n2","body":{"type":"gossip","values":[7],"eddy":"n1/3@3"}}
{"time":521000000,"type":"recv","id":2,"src":"n1","dest":"n2"}
`
	records := map[string]string{
		"n1": `"time":1000,"event":"receive","actor":"stdin","type":"broadcast","id":"c1/5","src":"c1"
"time":1000,"event":"receive","actor":"link","type":"broadcast","id":"c1/5"
"time":20001000,"event":"send","actor":"stdout","type":"gossip","id":"n1/3","cause":"c1/5","from":"link","dest":"n2"`,
		"n2": `"time":521001000,"event":"receive","actor":"stdin","type":"gossip","id":"n1/3","src":"n1"`,
	}
	s, err := timeline.Follow(model.Of(tracetest.Told(t, records, journal)), "7")
	if err != nil {
		t.Fatal(err)
	}

	const want = `  n1 link held it for 20 ms before sending it to n2 at 0.020 s
  500 ms passed in the pipe from a node to the network
  1 ms passed in flight, over 1 hop`
	if got := strings.Join(s.Conclusion[1:], "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if len(s.Held) != 1 || s.Held[0].Until != 20*time.Millisecond {
		t.Errorf("the holds are %+v, want one until 20ms", s.Held)
	}
}
