// Command verdicts is an echo node that makes one mistake if it is n1. Its test checks that every engine gives the
// mistake the same verdict.
//
// The arguments are the mistake, and the number of the request at which the node makes it. Request 0 is init. With a
// third argument, the node first replies to that request.
//
// The test replays stored runs of the real Maelstrom. To replace them, set $MAELSTROM and run
//
//	EDDY_CHECK=deep go test -tags check ./internal/test/verdicts -record
//
// Another test runs a node for each kind of evidence in docs/verdicts.md through every command. Those nodes are in
// testdata.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"
)

// polling is no mistake. After each request, every node keeps reading from seq-kv until the end of the run.
const polling = "polling"

func main() { os.Exit(serve(os.Args[1:], os.Stdin, os.Stdout, os.Stderr)) }

// serve runs the node, and returns its exit status.
func serve(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	if args[0] == supervisor {
		return serveSupervised(args[1], stdin, stdout, stderr)
	}
	if args[0] == sequential {
		return serveSequential(args[1], args[2], stdin, stdout)
	}
	for in, number := bufio.NewScanner(stdin), 0; in.Scan(); number++ {
		var m struct {
			Src  string         `json:"src"`
			Dest string         `json:"dest"`
			Body map[string]any `json:"body"`
		}
		if err := json.Unmarshal(in.Bytes(), &m); err != nil {
			panic(err)
		}
		m.Src, m.Dest = m.Dest, m.Src
		if args[0] == polling && number > 0 {
			fmt.Fprintf(stdout, `{"src":%q,"dest":"seq-kv","body":{"type":"read","key":0,"msg_id":%d}}`+"\n", m.Src, number)
			if m.Dest == "seq-kv" {
				continue
			}
		}
		m.Body = map[string]any{"type": fmt.Sprint(m.Body["type"], "_ok"), "in_reply_to": m.Body["msg_id"], "echo": m.Body["echo"]}
		reply := func() { _ = json.NewEncoder(stdout).Encode(m) }
		if m.Src != "n1" || strconv.Itoa(number) != args[1] {
			reply()
			continue
		}
		if len(args) > 2 {
			reply()
			reply = func() {}
		}
		switch args[0] {
		case "exit":
			fmt.Fprintln(stderr, "giving up")
			return 3
		case "panic":
			panic("out of order")
		case "print":
			fmt.Fprintln(stdout, "debug: got it")
			reply()
		case "error":
			m.Body["type"], m.Body["code"] = "error", 13
			reply()
		case "error-exit":
			m.Body["type"], m.Body["code"] = "error", 13
			reply()
			return 3
		case "unrelated":
			delete(m.Body, "in_reply_to")
			reply()
		case "extra":
			m.Body["extra"] = true
			reply()
			reply()
		case "late":
			delay := 9 * time.Second
			if number == 0 {
				delay = time.Minute // The engines wait longer for a reply to init.
			}
			defer time.AfterFunc(delay, reply).Stop()
		case "stuck":
			fmt.Fprintln(stderr, "cannot load the settings")
			for attempt := range 20 {
				fmt.Fprintln(stderr, "retrying, attempt", attempt)
			}
			_, _ = io.Copy(io.Discard, stdin)
		case "silence":
			_, _ = io.Copy(io.Discard, stdin)
		}
	}
	return 0
}
