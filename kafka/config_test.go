package kafka

import (
	"strings"
	"testing"
	"time"
)

func TestConfigErrorNamesFlags(t *testing.T) {
	for _, c := range []struct {
		config Config
		reason string
	}{
		{
			Config{Strategy: "paxos"},
			"strategy paxos: unknown value; choose one of leaderless, owner, cas, fallback, local, raft",
		},
		{
			Config{Strategy: "raft"},
			"strategy raft is not part of package eddy/kafka: use Service of package eddy/kafka/raft",
		},
		{Config{Acks: "2"}, "acks 2: unknown value"},
		{Config{Strategy: Owner, Acks: AcksAll}, "acks all cannot be used with strategy owner"},
		{Config{Strategy: CAS, Window: time.Second}, "window 1s cannot be used with strategy cas"},
		{Config{Strategy: Local, Retry: time.Second}, "retry 1s cannot be used with strategy local"},
		{Config{Strategy: CAS, Patience: time.Second}, "patience 1s cannot be used with strategy cas"},
		{Config{Strategy: Owner, Refresh: time.Second}, "refresh 1s cannot be used with strategy owner"},
		{Config{ChunkBytes: 100}, "chunk-bytes 100 cannot be used with strategy leaderless"},
		{Config{PollCount: -1}, "poll-count -1: expected a whole number above 0; the default is 10000"},
	} {
		if err := c.config.Check(); err == nil || !strings.Contains(err.Error(), c.reason) {
			t.Errorf("%+v: got the error %v, want %q", c.config, err, c.reason)
		}
	}

	for _, name := range []Strategy{Local, CAS, Owner, Fallback, Leaderless} {
		if err := (Config{Strategy: name}).Check(); err != nil {
			t.Errorf("%s: got the error %v, want none", name, err)
		}
	}
}
