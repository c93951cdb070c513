package top

import (
	"testing"

	"eddy/actor"
)

func TestHandlersRowNamesEachRequestType(t *testing.T) {
	for want, types := range map[string][]actor.TypeMetrics{
		"60% send, 40% poll": {{Type: "poll", Busy: 4}, {Type: "send.resume", Busy: 3}, {Type: "send", Busy: 2}, {Type: "send.deadline", Busy: 1}},
		"poll, send":         {{Type: "send"}, {Type: "poll"}, {Type: "poll.resume"}},
		"-":                  nil,
	} {
		row := Row{Actor: "handlers", Types: types}
		if got := row.mainType(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestActorsOfNeighboursAndShardsShareARow(t *testing.T) {
	for path, want := range map[string]string{"peer-n1": "peer-*", "gossip/link/n12": "gossip/link/*", "log/3/work/1": "log/*/work/*", "sha256": "sha256"} {
		if got := new(History).pattern(path); got != want {
			t.Errorf("%s has the row %s", path, got)
		}
	}
}
