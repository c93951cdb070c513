//go:build check

package remote

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"eddy/internal/test/testscale"
)

// hostOf starts a runner whose work is a shell command, which Eddy's own runners never accept. It returns a function
// that stops the runner.
func hostOf(t *testing.T, c *Conn, name string) (end func() RunnerStats) {
	t.Helper()
	h := Runner{Name: name, Build: testBuild, Log: func(string) {}, Command: func(work json.RawMessage, _ string) (*exec.Cmd, error) {
		var script string
		if err := json.Unmarshal(work, &script); err != nil {
			return nil, err
		}
		return exec.Command("sh", "-c", script), nil
	}}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan RunnerStats, 1)
	go func() {
		hosted, err := c.RunProcesses(ctx, h)
		if err != nil {
			t.Errorf("host %s: %v", name, err)
		}
		ended <- hosted
	}()
	end = func() RunnerStats {
		cancel()
		hosted := <-ended
		ended <- hosted
		return hosted
	}
	t.Cleanup(func() { end() })
	return end
}

func bench(t *testing.T, c *Conn, workers int) *Bench {
	t.Helper()
	var b *Bench
	eventually(t, fmt.Sprintf("%d workers reply", workers), func() bool {
		var err error
		if b, err = c.OpenBench(t.Context(), testBuild, func(string) {}); err == nil && len(b.workers) != workers {
			b.Close()
			return false
		}
		return err == nil
	})
	t.Cleanup(func() {
		select {
		case <-b.closed:
		default:
			b.Close()
		}
	})
	return b
}

// run starts a script.
func run(t *testing.T, b *Bench, number int, script string) *Process {
	t.Helper()
	p := must(b.Start(number, fmt.Sprint("n", number), must(json.Marshal(script))(t)))(t)
	t.Cleanup(p.Release)
	return p
}

func TestAProcessOnAWorkerReadsAndPrintsAllBytes(t *testing.T) {
	t.Parallel()
	s := serve(t)
	hostOf(t, connect(t, s), "one")
	hostOf(t, connect(t, s), "two")
	b := bench(t, connect(t, s), 2)
	if got := b.Workers(); !slices.Equal(got, []string{"one", "two"}) {
		t.Errorf("got %v, want the workers one and two", got)
	}
	text := bytes.Repeat([]byte("0123456789abcdef"), 3<<20/16) // more than a message holds
	p := run(t, b, 1, fmt.Sprintf("head -c %d; echo done >&2; exit 3", len(text)))
	go func() { _, _ = p.Stdin().Write(text) }()
	var errs []byte
	failed := make(chan error, 1)
	go func() {
		var err error
		errs, err = io.ReadAll(p.Stderr())
		failed <- err
	}()
	if got := must(io.ReadAll(p.Stdout()))(t); !bytes.Equal(got, text) {
		t.Errorf("%d bytes come back of %d", len(got), len(text))
	}
	if err := <-failed; err != nil || string(errs) != "done\n" {
		t.Errorf(`got %q on stderr and the error %v, want the line "done"`, errs, err)
	}
	status, lost := p.Wait()
	if status != "exit status 3" || lost != nil || p.worker != "two" {
		t.Errorf("%s on %s: %v", status, p.worker, lost)
	}
}

func TestAProcessOnAWorkerIsPausedResumedAndKilled(t *testing.T) {
	t.Parallel()
	s := serve(t)
	end := hostOf(t, connect(t, s), "one")
	b := bench(t, connect(t, s), 1)
	p := run(t, b, 0, "while :; do echo tick; sleep 0.01; done")
	lines := make(chan string, 10)
	go func() {
		for out := bufio.NewScanner(p.Stdout()); out.Scan(); {
			lines <- out.Text()
		}
		close(lines)
	}()
	if got := receive(t, lines); got != "tick" {
		t.Errorf(`got %q, want "tick"`, got)
	}
	p.Pause()
	eventually(t, "a paused process is silent", func() bool {
		select {
		case <-lines:
			return false
		case <-time.After(300 * time.Millisecond):
			return true
		}
	})
	p.Resume()
	if got := receive(t, lines); got != "tick" {
		t.Errorf(`got %q, want "tick"`, got)
	}
	p.Kill()
	for range lines { // until the output ends
	}
	if status, lost := p.Wait(); status != "signal: killed" || lost != nil {
		t.Errorf(`got %s, %v, want the status "signal: killed"`, status, lost)
	}
	if hosted := end(); hosted.Processes != 1 || hosted.Refused != 0 {
		t.Errorf("got %+v, want 1 process and no rejections", hosted)
	}
}

// A node that is killed and started finds its files; another run does not.
func TestANodeKeepsItsDirectoryForItsRun(t *testing.T) {
	t.Parallel()
	s := serve(t)
	hostOf(t, connect(t, s), "one")
	b := bench(t, connect(t, s), 1)
	printed := func(b *Bench, script string) string {
		p := run(t, b, 0, script)
		go func() { _, _ = io.Copy(io.Discard, p.Stderr()) }()
		return string(must(io.ReadAll(p.Stdout()))(t))
	}
	dir := strings.TrimSpace(printed(b, "echo kept > file; pwd"))
	if got := printed(b, "cat file"); got != "kept\n" {
		t.Errorf(`got %q, want the line "kept"`, got)
	}
	other := bench(t, connect(t, s), 1)
	if got := printed(other, "cat file"); got != "" {
		t.Errorf("another run finds %q", got)
	}
	b.Close()
	eventually(t, "the directory of the run is gone", func() bool {
		left, err := filepath.Glob(dir)
		return err == nil && len(left) == 0
	})
}

func TestDeadWorkerIsNotReportedAsExitOfTheNode(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	s := serve(t)
	worker := connect(t, s)
	end := hostOf(t, worker, "one")
	c := connect(t, s)
	c.waits.silence = 3 * time.Second // the worker sends a heartbeat every second
	b := bench(t, c, 1)
	p := run(t, b, 0, "sleep 1000")
	worker.nc.Close() // the worker keeps running, but is unreachable
	if _, lost := p.Wait(); lost == nil || !strings.Contains(lost.Error(), "worker one has been silent for 3s") {
		t.Errorf("got the error %v, want one that says that worker one has been silent for 3s", lost)
	}
	end()
}

func TestAProcessEndsWithWhoAskedForIt(t *testing.T) {
	t.Parallel()
	s := serve(t)
	worker := connect(t, s)
	asker := connect(t, s)
	worker.waits.silence, asker.waits.silence = 500*time.Millisecond, 500*time.Millisecond
	end := hostOf(t, worker, "one")
	b := bench(t, asker, 1)
	ended := must(worker.nc.SubscribeSync(benchRun + "*.from.end"))(t)
	run(t, b, 0, "sleep 1000")
	asker.nc.Close()
	m := must(ended.NextMsg(timeout))(t)
	if !strings.Contains(string(m.Data), "signal: killed") {
		t.Errorf(`got %s, want the status "signal: killed"`, m.Data)
	}
	if hosted := end(); hosted.Processes != 1 {
		t.Errorf("got %+v, want 1 process", hosted)
	}
}

func TestAWorkerThatEndsSaysThatItsNodesAreLost(t *testing.T) {
	t.Parallel()
	s := serve(t)
	end := hostOf(t, connect(t, s), "one")
	p := run(t, bench(t, connect(t, s), 1), 0, "sleep 1000")
	end()
	if _, lost := p.Wait(); lost == nil || lost.Error() != "worker one was stopped" {
		t.Errorf(`got the error %v, want "worker one was stopped"`, lost)
	}
}

func TestLostBytesEndAProcess(t *testing.T) {
	t.Parallel()
	s := serve(t)
	hostOf(t, connect(t, s), "one")
	b := bench(t, connect(t, s), 1)
	for _, chunk := range []string{"x", ""} { // an empty chunk reveals how many were sent before it
		in := run(t, b, 0, "cat >/dev/null")
		must(0, in.nc.Publish(in.subject("in"), []byte("\x00\x00\x00\x00\x00\x00\x00\x07"+chunk)))(t) // as if seven messages had gone
		if _, lost := in.Wait(); lost == nil || !strings.Contains(lost.Error(), "NATS lost part of its input") {
			t.Errorf("got the error %v, want one that says that NATS lost part of the input", lost)
		}
		out := run(t, b, 0, "sleep 1000")
		must(0, out.nc.Publish(out.subject("from.out"), []byte("\x00\x00\x00\x00\x00\x00\x00\x01"+chunk)))(t)
		if _, lost := out.Wait(); lost == nil || !strings.Contains(lost.Error(), "NATS lost part of its output") {
			t.Errorf("got the error %v, want one that says that NATS lost part of the output", lost)
		}
	}
}

// Bytes that NATS loses in a server restart must not look like a fault of the node or its network.
func TestAServerThatRestartsLosesNoBytesUnnoticed(t *testing.T) {
	t.Parallel()
	address := lastingAddress()
	s := must(StartServer(ServerOptions{Listen: address}))(t)
	worker, c := connect(t, s), connect(t, s)
	worker.waits.silence, c.waits.silence = 2*time.Second, 2*time.Second // until lost output is noticed
	hostOf(t, worker, "one")
	said := make(chan string, 100)
	b := must(c.OpenBench(t.Context(), testBuild, func(text string) { said <- text }))(t)
	defer b.Close()
	p := run(t, b, 0, "cat")
	go func() { _, _ = io.Copy(io.Discard, p.Stderr()) }()
	const lines = 3000
	go func() {
		for i := range lines {
			if i == lines/2 {
				s.Close()
				again, err := StartServer(ServerOptions{Listen: address})
				if err != nil {
					t.Error(err)
					return
				}
				t.Cleanup(again.Close)
			}
			if _, err := fmt.Fprintf(p.Stdin(), "%d\n", i); err != nil {
				return // it has ended
			}
			time.Sleep(50 * time.Microsecond)
		}
	}()
	came := bufio.NewScanner(p.Stdout())
	next := 0
	for ; next < lines && came.Scan(); next++ {
		if came.Text() != fmt.Sprint(next) {
			t.Fatalf("line %q comes where %d was next", came.Text(), next)
		}
	}
	if next < lines {
		if _, lost := p.Wait(); lost == nil {
			t.Errorf("%d of %d lines come back, and nothing is told", next, lines)
		}
	}
	for _, want := range []string{"Lost the connection", "Reconnected"} {
		if text := receive(t, said); !strings.Contains(text, want) {
			t.Errorf("it is said that %q, not that %q", text, want)
		}
	}
}

func TestHostilePlacementsAreRefusedAndCounted(t *testing.T) {
	t.Parallel()
	s := serve(t)
	end := hostOf(t, connect(t, s), "one")
	c := connect(t, s)
	b := bench(t, c, 1)
	at := benchAt + b.workers[0].ID
	good := placement{Build: testBuild, Run: b.run, Node: "n1", Token: strings.Repeat("A", 26), Work: json.RawMessage(`"true"`)}
	hostile := 0
	for want, change := range map[string]func(*placement){
		"a different build of Eddy":           func(p *placement) { p.Build = "fedcba9876543210" },
		"has an invalid run, node or token":   func(p *placement) { p.Run = "../../etc" },
		"has an invalid run, node or token ":  func(p *placement) { p.Node = "../n1" },
		"has an invalid run, node or token  ": func(p *placement) { p.Token = "*" },
		"cannot unmarshal":                    func(p *placement) { p.Work = json.RawMessage(`{"bin":"/bin/sh"}`) },
		"the placement is not JSON":           nil,
	} {
		text := []byte("not JSON")
		if change != nil {
			wrong := good
			change(&wrong)
			text = must(json.Marshal(wrong))(t)
		}
		m := must(c.nc.Request(at, text, timeout))(t)
		if !strings.Contains(string(m.Data), strings.TrimSpace(want)) {
			t.Errorf("%s is answered with %s", text, m.Data)
		}
		hostile++
	}
	must(0, c.nc.Publish(benchOver+"..", nil))(t)
	must(0, c.nc.PublishMsg(&nats.Msg{Subject: benchOver + "x", Data: nil}))(t)
	hostile++ // the first has no subject that anybody hears
	must(c.nc.Request(benchWho, nil, timeout))(t)
	c.waits.firstWorker = 200 * time.Millisecond
	if _, err := c.OpenBench(t.Context(), "fedcba9876543210", func(string) {}); err == nil || !strings.Contains(err.Error(), "start one with eddy worker --nats nats://127.0.0.1") {
		t.Errorf("got the error %v, want one with the command that starts a worker", err)
	}
	if hosted := end(); hosted.Refused != hostile || hosted.Processes != 0 {
		t.Errorf("%+v, and %d messages were hostile", hosted, hostile)
	}
}
