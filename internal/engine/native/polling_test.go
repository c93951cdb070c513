//go:build linux && check

package native

import (
	"regexp"
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/workload/checker"
)

// poller is an echo node that sends requests to lin-kv without ever sleeping. Its argument selects the loop.
const poller = `package main

import ("bufio"; "encoding/json"; "os"; "time")

type body = map[string]any

func main() {
	mode, out, id := os.Args[1], json.NewEncoder(os.Stdout), 0
	send := func(dest string, b body) { out.Encode(body{"src": "n0", "dest": dest, "body": b}) }
	poll := func() {
		id++
		request := body{"type": "write", "msg_id": id, "key": "k", "value": 1}
		switch mode {
		case "missing key", "stuck": request = body{"type": "read", "msg_id": id, "key": "k"}
		case "numbered": request["value"] = id
		}
		send("lin-kv", request)
	}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct { Src string; Body body }
		json.Unmarshal(in.Bytes(), &m)
		if m.Src == "lin-kv" {
			if mode == "paused" && id%100 == 0 { time.Sleep(3 * time.Millisecond) }
			poll()
			continue
		}
		if m.Body["type"] == "init" {
			for range 1 + map[string]int{"many": 7}[mode] { poll() }
		} else if mode == "stuck" {
			continue
		}
		m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
		send(m.Src, m.Body)
	}
}
`

func TestLoopThatPollsGetsAVerdictUnlessItIsStuck(t *testing.T) {
	testscale.CheckOnly(t)
	p, o := loadText(t, poller), options("echo")
	o.TimeLimit = 3 * time.Second
	for mode, messagesMax := range map[string]int{"one": 10_000, "missing key": 10_000, "paused": 15_000, "many": 40_000, "numbered": 30_000} {
		out := run(o, p, mode)
		if sent := out.Run.Net.Servers.Sends; out.Results.Valid != checker.Valid || int(sent) > messagesMax {
			t.Errorf("%s: verdict %v after %d messages, error %v, storm %q", mode, out.Results.Valid, sent, out.Err, out.Run.Storm.Text)
		}
	}
	jittered := o
	jittered.Jitter = 50 * time.Microsecond
	if out := run(jittered, p, "one"); out.Results.Valid != checker.Valid || out.Run.Net.Servers.Sends > 10_000 {
		t.Errorf("with jitter: verdict %v after %d messages, error %v", out.Results.Valid, out.Run.Net.Servers.Sends, out.Err)
	}
	o.TimeLimit = time.Minute
	want := regexp.MustCompile(`stopped at 5\.\d+ s: n0 sent the same read of key "k" .* rejected with error 20`)
	if out := run(o, p, "stuck"); out.Results.Valid != checker.Unknown || !want.MatchString(out.Run.Storm.Text) {
		t.Errorf("stuck: verdict %v, error %v, storm %q", out.Results.Valid, out.Err, out.Run.Storm.Text)
	}
}
