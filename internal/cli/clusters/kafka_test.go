package clusters

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"eddy/internal/test/testscale"
)

// leader returns the node that a majority has voted for last, according to eddy journal.
func (c *servedCluster) leader() string {
	vote := regexp.MustCompile(`(?s).*(term \d+, vote for node (\d))`)
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
		votes := map[string]bool{}
		for _, id := range c.ids {
			out, _ := exec.Command(c.bin, "journal", filepath.Join(c.dir, id)).Output() // it may race with a compaction
			last := vote.FindStringSubmatch(string(out))
			if last == nil || !strings.Contains(string(out), `send {"k":"`) {
				continue
			}
			if votes[last[1]] {
				return "n" + last[2]
			}
			votes[last[1]] = true
		}
	}
	c.t.Fatal("the journals do not show sends and the votes of a majority")
	return ""
}

type acknowledgedSend struct {
	Offset  int
	message string
}

// produce sends distinct messages to a node until the context is done.
func (c *servedCluster) produce(ctx context.Context, client int, acks chan<- acknowledgedSend) {
	for n := 0; ctx.Err() == nil; n++ {
		s := acknowledgedSend{message: fmt.Sprintf(`"%d-%0100d"`, client, n)}
		err := c.call(c.ids[client%len(c.ids)], `{"type":"send","key":"k","msg":`+s.message+`}`, &s)
		if err == nil {
			select {
			case acks <- s:
			case <-ctx.Done():
			}
		}
	}
}

// verify waits until a node serves requests, and checks that it has each of the sends once.
func (c *servedCluster) verify(id string, sends []acknowledgedSend) {
	var reply struct {
		Msgs struct{ K [][2]json.RawMessage }
	}
	for _, request := range []string{`{"type":"list_committed_offsets","keys":[]}`, `{"type":"poll","offsets":{"k":0}}`} {
		for deadline := time.Now().Add(time.Minute); c.call(id, request, &reply) != nil; {
			if time.Now().After(deadline) {
				c.t.Fatalf("%s does not serve %s", id, request)
			}
		}
	}
	offsets := map[string][]string{}
	for _, e := range reply.Msgs.K {
		offsets[string(e[1])] = append(offsets[string(e[1])], string(e[0]))
	}
	for _, s := range sends {
		if !slices.Equal(offsets[s.message], []string{fmt.Sprint(s.Offset)}) {
			c.t.Fatalf("the message that was acknowledged with offset %d is at %v on %s", s.Offset, offsets[s.message], id)
		}
	}
}

func TestRaftLogSurvivesTheLossOfTheLeaderAndItsDirectory(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	// With these limits, a node catches up from a snapshot that is much longer than a line.
	c := startServedCluster(t, "kafka --strategy raft --snapshot-every 20 --snapshot-behind 1 --line-max 4096")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	var producers sync.WaitGroup
	defer func() {
		cancel()
		producers.Wait()
	}()
	acks := make(chan acknowledgedSend)
	for i := range 9 {
		producers.Go(func() { c.produce(ctx, i, acks) })
	}
	var sends []acknowledgedSend
	await := func(count int) {
		for range count {
			select {
			case s := <-acks:
				sends = append(sends, s)
			case <-ctx.Done():
				t.Fatalf("the cluster has stopped after %d sends", len(sends))
			}
		}
	}

	await(200)
	leader := c.leader()
	await(50) // sends are in flight during the kill
	c.kill(leader)
	if err := os.RemoveAll(filepath.Join(c.dir, leader)); err != nil {
		t.Fatal(err)
	}
	await(200)
	c.start(leader)
	await(200)
	for _, id := range c.ids {
		c.verify(id, sends)
	}

	// The former leader is a full member again, so the cluster can lose another node.
	c.kill(c.ids[(slices.Index(c.ids, leader)+1)%len(c.ids)])
	await(100)
	c.verify(leader, sends)
}
