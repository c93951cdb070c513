// Habits is a broadcast node, written in as many ways as there are habits among Go developers. Each habit is one way to
// pass a value on. What a run prints depends on the order in which goroutines run, so it shows whether the seed fixes
// that order.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
)

// node is what all habits have.
type node struct {
	id    string
	peers []string
	out   sync.Mutex
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

type body struct {
	Type    string              `json:"type"`
	MsgID   int                 `json:"msg_id,omitempty"`
	ReplyTo int                 `json:"in_reply_to,omitempty"`
	NodeID  string              `json:"node_id,omitempty"`
	NodeIDs []string            `json:"node_ids,omitempty"`
	Value   int                 `json:"message,omitempty"`
	Values  []int               `json:"messages,omitempty"`
	Note    string              `json:"note,omitempty"`
	Topo    map[string][]string `json:"topology,omitempty"`
}

func (n *node) send(dest string, b body) {
	line, err := json.Marshal(message{n.id, dest, b})
	if err != nil {
		panic(err)
	}
	n.out.Lock()
	defer n.out.Unlock()
	os.Stdout.Write(append(line, '\n'))
}

// pass sends a value to a peer. The note shows what the habit has drawn or counted.
func (n *node) pass(peer string, value int, note ...any) {
	n.send(peer, body{Type: "pass", Value: value, Note: strings.TrimSpace(fmt.Sprintln(note...))})
}

func main() {
	if len(os.Args) != 2 || habits[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "usage: habits NAME")
		os.Exit(2)
	}
	n := &node{}
	var fresh func(value int) // what the habit does with a new value
	var seen []int
	in := bufio.NewReader(os.Stdin)
	for {
		line, err := in.ReadBytes('\n')
		if err == io.EOF {
			return
		}
		var m message
		if err := json.Unmarshal(line, &m); err != nil {
			panic(err)
		}
		reply := body{Type: m.Body.Type + "_ok", ReplyTo: m.Body.MsgID}
		switch m.Body.Type {
		case "init":
			n.id = m.Body.NodeID
			n.peers = slices.DeleteFunc(m.Body.NodeIDs, func(id string) bool { return id == n.id })
			fresh = habits[os.Args[1]](n)
		case "read":
			reply.Values = append([]int{}, seen...)
		case "broadcast", "pass":
			if !slices.Contains(seen, m.Body.Value) {
				seen = append(seen, m.Body.Value)
				fresh(m.Body.Value)
			}
		}
		if m.Body.MsgID != 0 {
			n.send(m.Src, reply)
		}
	}
}
