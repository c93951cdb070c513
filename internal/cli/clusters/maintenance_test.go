//go:build unix

package clusters

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/cli/builtin"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/remote/client"
)

// operated describes how to write to a service, and how to see that a write has survived. In the requests, # stands for
// a power of two that is unique to the write, and TOKEN for the token in its reply.
type operated struct {
	service, write, read string
	shows                func(reply string, w acknowledged) bool
}

// acknowledged is a write that has succeeded.
type acknowledged struct {
	number int64
	Token  int64
	ID     json.RawMessage
}

func (w acknowledged) fill(request string) string {
	return strings.NewReplacer("#", fmt.Sprint(w.number), "TOKEN", fmt.Sprint(w.Token)).Replace(request)
}

func replyContains(text string) func(string, acknowledged) bool {
	return func(reply string, w acknowledged) bool { return strings.Contains(reply, w.fill(text)) }
}

func sumIncludes(reply string, w acknowledged) bool {
	var sum struct{ Value int64 }
	return json.Unmarshal([]byte(reply), &sum) == nil && max(sum.Value, -sum.Value)&w.number != 0
}

var operatedServices = func() []operated {
	const broadcast, read = `{"type":"broadcast","message":"v#"}`, `{"type":"read"}`
	const send, poll = `{"type":"send","key":"k","msg":"v#"}`, `{"type":"poll","offsets":{"k":0}}`
	hasValue := replyContains(`"v#"`)
	return []operated{
		{"broadcast", broadcast, read, hasValue},
		{"kafka", send, poll, hasValue},
		{"kafka --strategy raft", send, poll, hasValue},
		{"kafka --strategy owner", send, poll, hasValue},
		{"broadcast --strategy paced", broadcast, read, hasValue},
		{"g-set", `{"type":"add","element":"v#"}`, read, hasValue},
		{"g-counter", `{"type":"add","delta":#}`, read, sumIncludes},
		{"g-counter --strategy seq-kv --write behind", `{"type":"add","delta":#}`, read, sumIncludes},
		{"pn-counter", `{"type":"add","delta":-#}`, read, sumIncludes},
		{"txn-rw-register", `{"type":"txn","txn":[["w",#,7]]}`, `{"type":"txn","txn":[["r",#,null]]}`, replyContains(",7]")},
		{"txn-list-append", `{"type":"txn","txn":[["append",#,7]]}`, `{"type":"txn","txn":[["r",#,null]]}`, replyContains("[7]")},
		{"lin-kv", `{"type":"write","key":#,"value":"v#"}`, `{"type":"read","key":#}`, hasValue},
		{"lock", `{"type":"acquire","lock":"#","ttl_ms":3600000}`, `{"type":"renew","lock":"#","token":TOKEN}`, replyContains("renew_ok")},
		{"unique-ids --strategy snowflake", `{"type":"generate"}`, `{"type":"generate"}`, replyContains("generate_ok")},
	}
}()

// operator maintains a cluster, and remembers the writes that it must not lose.
type operator struct {
	*servedCluster
	operated operated
	attempts int // number of writes that may have taken effect
	writes   []acknowledged
}

// write has a node acknowledge three writes. An idle node sends only the first one to its peers immediately.
func (o *operator) write(id string) {
	wanted, deadline := len(o.writes)+3, time.Now().Add(time.Minute)
	for len(o.writes) < wanted {
		w := acknowledged{number: 1 << o.attempts}
		err := o.call(id, w.fill(o.operated.write), &w)
		rejection, _ := errors.AsType[*client.Error](err)
		if !errors.Is(err, client.ErrNoNode) && (rejection == nil || rejection.Code != maelstrom.TemporarilyUnavailable) {
			o.attempts++
		}
		switch {
		case w.ID != nil && slices.ContainsFunc(o.writes, func(earlier acknowledged) bool { return slices.Equal(earlier.ID, w.ID) }):
			o.t.Fatalf("%s generated the ID %s again", id, w.ID)
		case err == nil:
			o.writes = append(o.writes, w)
		case time.Now().After(deadline):
			o.t.Fatalf("%s accepts no write: %v", id, err)
		}
	}
}

// verify waits until every node has every write.
func (o *operator) verify() {
	for _, id := range o.ids {
		for _, w := range o.writes {
			o.awaitReply(id, w.fill(o.operated.read), func(reply string) bool { return o.operated.shows(reply, w) })
		}
	}
}

// maintain stops a node directly after some writes, runs a command, and starts the node again.
func (o *operator) maintain(id, command string) {
	o.write(id)
	o.stop(id)
	expectLastLine(o.t, o.log(id), "Nothing remains only on this node")
	o.shell(command)
	o.start(id)
	o.verify()
}

// forEachOperated runs a test with a cluster of each service. The tests mostly wait, so they all run concurrently.
func forEachOperated(t *testing.T, flags string, test func(o *operator)) {
	for _, s := range builtin.Services() {
		isListed := slices.ContainsFunc(operatedServices, func(o operated) bool { return strings.HasPrefix(o.service, s.Workload.Name) })
		if !isListed && s.Flags != nil && s.Workload.Name != "echo" {
			t.Errorf("operatedServices has no row for %s", s.Workload.Name)
		}
	}
	var all sync.WaitGroup
	defer all.Wait()
	for _, each := range testscale.Cases(operatedServices, 3) {
		all.Go(func() {
			t.Run(each.service, func(t *testing.T) {
				o := &operator{servedCluster: startServed(t, each.service+flags), operated: each}
				o.write("n1")
				o.verify()
				test(o)
			})
		})
	}
}

// maintenanceSteps are the commands of docs/durability.md for the node n2.
type maintenanceSteps struct{ backUp, restore, replace, restoreJournal, replaceJournal string }

func manualSteps(t *testing.T) maintenanceSteps {
	page, err := os.ReadFile("../../../docs/durability.md")
	if err != nil {
		t.Fatal(err)
	}
	steps := regexp.MustCompile("```sh\n(.*)\n```").FindAllStringSubmatch(string(page), -1)
	if len(steps) != 5 {
		t.Fatalf("found the steps %q, want five", steps)
	}
	return maintenanceSteps{steps[0][1], steps[1][1], steps[2][1], steps[3][1], steps[4][1]}
}

// The test runs the commands of docs/durability.md after orderly stops, and then loses a machine and rolls the cluster back.
func TestManualsStepsToBackUpRestoreAndReplaceANode(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	steps := manualSteps(t)
	forEachOperated(t, " --data ID", func(o *operator) {
		for _, step := range []string{steps.backUp, steps.restore, steps.replace} {
			o.maintain("n2", step)
		}
		o.kill("n1")
		o.shell("rm -r n1")
		o.start("n1")
		o.verify()

		backedUp := len(o.writes)
		for _, command := range []string{"cp -a ID ID.all", "rm -r ID && mv ID.all ID"} {
			o.stop(o.ids...)
			for _, id := range o.ids {
				o.shell(strings.ReplaceAll(command, "ID", id))
				o.start(id)
			}
			o.writes = o.writes[:backedUp]
			o.write("n3")
			if strings.Contains(o.service, "seq-kv") { // The rollback does not include the store.
				backedUp = len(o.writes)
			}
			o.verify()
		}
	})
}

func TestRollingRestartOfProcessesWithoutDisks(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	forEachOperated(t, " --in-memory", func(o *operator) {
		for _, id := range o.ids {
			o.maintain(id, "true")
		}
	})
}

func TestLossWithAReplacedSenderIsNotBlamedOnTheReceiver(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	// The explanation is about the node that made the last read, which depends on the seed.
	causes := regexp.MustCompile(`is missing on n0: n0 returned it|never reached n[12]: n0 sent it .* n0 did not send it to n[12] again`)
	for _, seed := range []string{"1", "2", "3", "4"} {
		text, status := run("'my tools/eddy' sim g-set --node-count 3 --seed " + seed + " --rate 20 --time-limit 12 " +
			"--actions '1s cut n0 n1,n2; 2s replace n0; 9s heal' -- --data d")
		if text = strings.Join(strings.Fields(text), " "); status != 1 || !causes.MatchString(text) || strings.Contains(text, "without having received") {
			t.Errorf("seed %s: exit status %d: %s", seed, status, text)
		}
	}
}

// A node whose peer never replies waits for it after the first signal.
func TestSIGTERMOfANodeOnPipes(t *testing.T) {
	t.Parallel()
	for _, repeats := range []bool{false, true} {
		node := exec.Command(eddytest.Executable(t), "serve", "broadcast")
		var log strings.Builder
		node.Stderr = &log
		in, _ := node.StdinPipe()
		out, _ := node.StdoutPipe()
		if err := node.Start(); err != nil {
			t.Fatal(err)
		}
		fmt.Fprintln(in, `{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]}}`)
		fmt.Fprintln(in, `{"src":"c1","dest":"n1","body":{"type":"broadcast","msg_id":2,"message":7}}`)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			if strings.Contains(lines.Text(), "broadcast_ok") || repeats && strings.Contains(lines.Text(), "handover") {
				_ = node.Process.Signal(syscall.SIGTERM) // It may have exited.
			}
		}
		if err := node.Wait(); repeats != (err != nil) {
			t.Errorf("with further signals: %v; the result is %v, and the log:\n%s", repeats, err, &log)
		}
		if !repeats {
			expectLastLine(t, log.String(), "no peer has confirmed")
		}
	}
}

// BenchmarkRollingRestart reports the longest time without an acknowledgement while each of three Raft nodes is
// restarted with SIGTERM. Six clients write as fast as they can, and turn to the next node after an error.
func BenchmarkRollingRestart(b *testing.B) {
	const write = `{"type":"write","key":1,"value":1}`
	c := startServedCluster(b, "lin-kv")
	for _, id := range c.ids {
		c.await(id, write, "write_ok")
	}
	var clients sync.WaitGroup
	times, done := make([][]time.Time, 6), make(chan struct{}, 1)
	for i := range times {
		clients.Go(func() {
			for next := i; len(done) == 0; {
				if c.call(c.ids[next%len(c.ids)], write, nil) != nil {
					next++
					continue
				}
				times[i] = append(times[i], time.Now())
			}
		})
	}
	for b.Loop() {
		for _, id := range c.ids {
			c.stop(id)
			c.start(id)
			c.await(id, write, "write_ok")
			time.Sleep(200 * time.Millisecond)
		}
	}
	done <- struct{}{}
	clients.Wait()
	all, longest := slices.SortedFunc(slices.Values(slices.Concat(times...)), time.Time.Compare), time.Duration(0)
	for i := 1; i < len(all); i++ {
		longest = max(longest, all[i].Sub(all[i-1]))
	}
	b.ReportMetric(longest.Seconds()*1000, "longest-pause-ms")
	b.ReportMetric(float64(len(all))/b.Elapsed().Seconds(), "writes/s")
}
