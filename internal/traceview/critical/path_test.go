package critical

import (
	"slices"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
)

func TestPathEntersOnlyActorsThatRecordedCausesLeadTo(t *testing.T) {
	const journal = `{"time":0,"type":"send","id":0,"src":"c1","dest":"n0","body":{"type":"read","msg_id":1}}
{"time":0,"type":"recv","id":0,"src":"c1","dest":"n0"}
{"time":100000000,"type":"send","id":1,"src":"n0","dest":"c1","body":{"type":"read_ok","in_reply_to":1}}
{"time":100000000,"type":"recv","id":1,"src":"n0","dest":"c1"}
`
	const (
		request = `"time":1000,"event":"receive","actor":"stdin","type":"read","id":"c1/1","src":"c1","body":{"type":"read","msg_id":1}` + "\n"
		front   = `"time":1000,"event":"receive","actor":"front","type":"read","id":"c1/1"` + "\n"
		passed  = `"time":1000,"event":"receive","type":"get","id":"n0:2.1","cause":"c1/1","from":"front","actor":`
		running = `"time":1010,"event":"receive","type":"save","id":"n0:2.2","took_ns":200000000,"actor":`
		reply   = "\n" + `"time":100001000,"event":"send","actor":"stdout","type":"read_ok","id":"n0/1","cause":"c1/1","dest":"c1"`
		ofFront = reply + `,"from":"front"`
	)
	for _, c := range []struct {
		name, records string
		isBlamed      bool
	}{
		{"reply from outside the actors", running + `"store"` + reply, false},
		{"unrelated actor", front + running + `"store"` + ofFront, false},
		{"actor that got the request earlier", front + passed + `"store"` + "\n" + running + `"store"` + ofFront, true},
		{"worker with another job", front + passed + `"front/work/1"` + "\n" + running + `"front/work/1"` + ofFront, false},
		{"worker with the request's job", front + running + `"front/work/1","cause":"c1/1"` + ofFront, true},
	} {
		m := model.Of(tracetest.Told(t, map[string]string{"n0": request + c.records}, journal))
		requests, err := m.Requests()
		if err != nil {
			t.Fatal(err)
		}
		paths, _, err := Find(m, requests)
		if err != nil {
			t.Fatal(err)
		}
		path := paths[0].Segments
		if slices.ContainsFunc(path, func(s Segment) bool { return s.Part != Unexplained }) != c.isBlamed {
			t.Errorf("%s: the path is %+v", c.name, path)
		}
	}
}
