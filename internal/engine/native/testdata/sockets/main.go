// The program uses sockets as people do. Its first argument names what it does, on n0; other nodes serve. It writes what
// came of it to its standard error.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"time"
)

func main() {
	var id string
	in := bufio.NewScanner(os.Stdin)
	for in.Scan() {
		var m struct {
			Src, Dest string
			Body      map[string]any
		}
		if err := json.Unmarshal(in.Bytes(), &m); err != nil {
			panic(err)
		}
		m.Body["in_reply_to"] = m.Body["msg_id"]
		if m.Body["type"] == "init" {
			id = m.Body["node_id"].(string)
			go do(id)
			m.Body = map[string]any{"in_reply_to": m.Body["msg_id"], "type": "init"}
		}
		m.Body["type"] = m.Body["type"].(string) + "_ok"
		text, _ := json.Marshal(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
		fmt.Println(string(text))
	}
}

func do(id string) {
	s, ok := all[os.Args[1]]
	if !ok {
		panic("there is no " + os.Args[1])
	}
	if id == "n0" {
		time.Sleep(100 * time.Millisecond) // the others listen
		if s.client != nil {
			fmt.Fprintln(os.Stderr, s.client())
		}
	} else if s.server != nil {
		s.server()
	}
}

// must ends the program on an error.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func said(r io.Reader) string {
	b, err := io.ReadAll(r)
	if err != nil {
		return fmt.Sprintf("%s, %v", b, err)
	}
	return string(b)
}
