package realtime

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"
)

// When the test binary is run under the name node, it acts as the node for these tests, and implements broadcast by
// flooding. It is correct unless an argument selects a bug. Like many users' nodes, it uses no library.

type programMessage struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

type program struct {
	mode       string
	id         string
	ids        []string
	neighbours []string
	seen       map[string]bool
	values     []any
	msgID      int
	handled    int
}

func runProgram() {
	n := &program{seen: map[string]bool{}, values: []any{}}
	if len(os.Args) > 1 {
		n.mode = os.Args[1]
	}
	n.begin()
	in := bufio.NewReaderSize(os.Stdin, 1<<20)
	for {
		line, err := in.ReadBytes('\n')
		if err != nil {
			return
		}
		var m programMessage
		if err := json.Unmarshal(line, &m); err != nil {
			fmt.Fprintln(os.Stderr, "cannot read:", err)
			os.Exit(3)
		}
		n.handle(m)
	}
}

// begin triggers the bugs that occur before the node reads its first message.
func (n *program) begin() {
	switch n.mode {
	case "exit-at-once":
		fmt.Fprintln(os.Stderr, "config file not found")
		os.Exit(7)
	case "silent":
		time.Sleep(time.Hour)
	case "flood-stderr":
		go func() {
			for i := 0; ; i++ {
				fmt.Fprintln(os.Stderr, i, strings.Repeat("x", 200))
			}
		}()
	case "child": // The child inherits the node's stdout and would outlive the node.
		sleep := exec.Command("sleep", "1000")
		sleep.Stdout = os.Stdout
		if err := sleep.Start(); err != nil {
			panic(err)
		}
		fmt.Fprintln(os.Stderr, "child", sleep.Process.Pid)
	}
}

func (n *program) handle(m programMessage) {
	n.handled++
	if n.misbehave(m) {
		return
	}
	switch m.Body["type"] {
	case "init":
		n.id = m.Body["node_id"].(string)
		for _, id := range m.Body["node_ids"].([]any) {
			n.ids = append(n.ids, id.(string))
		}
		n.reply(m, map[string]any{"type": "init_ok"})
	case "topology":
		for _, id := range m.Body["topology"].(map[string]any)[n.id].([]any) {
			n.neighbours = append(n.neighbours, id.(string))
		}
		n.reply(m, map[string]any{"type": "topology_ok"})
	case "broadcast", "add":
		n.take(m.Src, m.Body["message"], m.Body["element"])
		n.reply(m, map[string]any{"type": m.Body["type"].(string) + "_ok"})
	case "sync":
		n.take(m.Src, m.Body["state"].(map[string]any)["seen"].([]any)...)
	case "flood":
		n.take(m.Src, m.Body["message"], nil)
	case "read":
		field := map[bool]string{true: "messages", false: "value"}[len(n.neighbours) > 0 || len(n.ids) == 1]
		n.reply(m, map[string]any{"type": "read_ok", field: n.values})
	case "echo":
		n.reply(m, map[string]any{"type": "echo_ok", "echo": m.Body["echo"]})
	case "generate":
		n.reply(m, map[string]any{"type": "generate_ok", "id": fmt.Sprint(n.id, "-", n.msgID)})
	}
}

// take stores values and forwards new ones to all neighbours but the sender.
func (n *program) take(from string, values ...any) {
	for _, v := range values {
		key := fmt.Sprint(v)
		if v == nil || n.seen[key] {
			continue
		}
		n.seen[key] = true
		n.values = append(n.values, v)
		peers := n.neighbours
		if len(peers) == 0 {
			peers = n.ids
		}
		for _, peer := range peers {
			if peer != from && peer != n.id && n.mode != "keeps-to-itself" {
				if n.mode == "gossips-lists" {
					n.send(peer, map[string]any{"type": "sync", "state": map[string]any{"seen": []any{v}}})
					continue
				}
				n.send(peer, map[string]any{"type": "flood", "message": v})
			}
		}
	}
}

// misbehave triggers the selected bug. It returns true if the message needs no further handling.
func (n *program) misbehave(m programMessage) bool {
	first := len(n.ids) > 0 && n.id == n.ids[0]
	kind, _ := m.Body["type"].(string)
	client := kind == "broadcast" || kind == "read"
	switch {
	case n.mode == "mute-topology" && kind == "topology":
		return true
	case n.mode == "stuck-later" && first && n.handled > 200:
		time.Sleep(time.Hour)
	case !client || !first && n.mode != "half-line":
		return false
	}
	switch n.mode {
	case "garbage":
		fmt.Println("got", kind)
	case "exits":
		if n.handled > 5 {
			fmt.Fprintln(os.Stderr, "panic: index out of range")
			fmt.Fprintln(os.Stderr, "goroutine 1 [running]")
			os.Exit(2)
		}
	case "unknown-client":
		n.send("c999", map[string]any{"type": "broadcast_ok", "in_reply_to": 1})
	case "unknown-node":
		n.send("n77", map[string]any{"type": "flood", "message": 1})
	case "late":
		time.Sleep(2500 * time.Millisecond)
	case "extra-field":
		if kind == "read" {
			n.reply(m, map[string]any{"type": "read_ok", "messages": n.values, "count": len(n.values)})
			return true
		}
	case "half-line":
		fmt.Print(`{"src": "`, n.id)
		os.Exit(0)
	case "close-stdout":
		os.Stdout.Close()
	case "other-name":
		n.sendAs(n.ids[1], m.Src, map[string]any{"type": "gossip"})
	}
	return false
}

func (n *program) reply(m programMessage, body map[string]any) {
	body["in_reply_to"] = m.Body["msg_id"]
	n.send(m.Src, body)
}

func (n *program) send(dest string, body map[string]any) {
	n.msgID++
	body["msg_id"] = n.msgID
	n.sendAs(n.id, dest, body)
}

func (n *program) sendAs(src, dest string, body map[string]any) {
	line, err := json.Marshal(map[string]any{"src": src, "dest": dest, "body": body})
	if err != nil {
		panic(err)
	}
	if n.mode != "no-newline" {
		line = append(line, '\n')
	}
	os.Stdout.Write(line)
}
