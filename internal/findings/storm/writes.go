package storm

import (
	"bytes"
	"fmt"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/workload/history"
	"eddy/workload/report"
)

// writes records the last acknowledged write of each key of the stores. Unlike a tally, it covers the whole run,
// because the write that a loop waits to see undone precedes the loop. It keeps one entry for each key.
type writes struct {
	request []byte // body of the request that a service is handling
	last    map[storeKey]write
}

type storeKey struct{ store, key string }

type write struct {
	node string
	at   time.Duration
}

func (w *writes) received(m *network.Message) {
	if wire.IsService(m.Dest) {
		w.request = m.Body
	}
}

// sent records a write if m acknowledges one.
func (w *writes) sent(now time.Duration, m *network.Message) {
	if w.request == nil {
		return
	}

	request := w.request
	w.request = nil
	if !wire.IsService(m.Src) || !acknowledgesWrite(m.Body) {
		return
	}

	if w.last == nil {
		w.last = make(map[storeKey]write)
	}
	key := history.Canonical(jsontext.Field(request, "key"))
	w.last[storeKey{m.Src, key}] = write{m.Dest, now}
}

// acknowledgesWrite reports whether a service's reply is a write_ok or a cas_ok. The services put the type first.
func acknowledgesWrite(body []byte) bool {
	return bytes.HasPrefix(body, []byte(`{"type":"write_ok"`)) || bytes.HasPrefix(body, []byte(`{"type":"cas_ok"`))
}

// describe returns a sentence about the last write of a key, without the final full stop.
func (w *writes) describe(store, key string) string {
	last, found := w.last[storeKey{store, key}]
	if !found {
		return fmt.Sprintf("%s acknowledged no write or cas of key %s in this run", store, keyName(key))
	}
	return fmt.Sprintf("When the run was stopped, key %s had last been written by %s, at %s",
		keyName(key), last.node, report.Seconds(last.at))
}
