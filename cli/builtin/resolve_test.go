package builtin_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/base/setting"
)

func TestResolveGivesTheSettingsInEffect(t *testing.T) {
	for _, c := range []struct {
		service    service.Service
		nodes      int
		args, want string
	}{
		{builtin.Broadcast(), 25, "--strategy paced", "strategy=paced ack=cumulative topology=star interval=482ms"},
		{builtin.Broadcast(), 5, "--trace full --strategy=flood", "strategy=flood ack=each topology=grid trace=full"},
		{builtin.Broadcast(), 400, "", "strategy=batch ack=cumulative topology=clusters:20 interval=500ms"},
		{builtin.GCounter(), 3, "--strategy seq-kv --max-age 0", "strategy=seq-kv write=through read=store max-age=0s"},
		{builtin.Kafka(), 3, "--acks all", "strategy=leaderless acks=all window=5ms"},
		{builtin.Kafka(), 3, "--strategy raft", "strategy=raft refresh=20ms read=index latency=10ms batch=5ms"},
		{builtin.TxnListAppend(), 3, "--strategy chunks --cache-chunks 99", "strategy=chunks latency=10ms cache-chunks=99"},
	} {
		setup := c.service.Resolve(strings.Fields(c.args), setting.Cluster{Nodes: c.nodes})
		major := slices.DeleteFunc(setup.Values, func(v setting.Value) bool { return v.Minor })
		if got := setting.FormatValues(major); got != c.want {
			t.Errorf("%s %s: got %s, want %s", c.service.Workload.Name, c.args, got, c.want)
		}
	}
}

func TestNoDefaultNeedsMoreThanTheDefaultRecovery(t *testing.T) {
	in := setting.Cluster{Nodes: 25, Latency: 100 * time.Millisecond, Recovery: 10 * time.Second}
	for _, s := range builtin.Services() {
		if s.Resolve == nil {
			continue
		}
		if needed := s.Resolve(nil, in).RecoveryNeeded; needed > 0 {
			t.Errorf("%s needs a recovery of %v", s.Workload.Name, needed)
		}
	}
}
