package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
)

// sequential is no mistake. A goroutine for each request makes calls to lin-kv, one after the other, and then replies.
// The further arguments are a key of callPatterns and the number of calls.
const sequential = "sequential"

// callPatterns return the fields of a request's call number i.
var callPatterns = map[string]func(i int) string{
	"many keys": func(i int) string { return fmt.Sprintf(`"type":"read","key":%d`, i) },
	"one key":   func(int) string { return `"type":"read","key":0` },
	"read, write": func(i int) string {
		return []string{`"type":"read","key":"last"`, fmt.Sprintf(`"type":"write","key":"last","value":%d`, i)}[i%2]
	},
}

func serveSequential(pattern, count string, stdin io.Reader, stdout io.Writer) int {
	calls, err := strconv.Atoi(count)
	if err != nil {
		panic(err)
	}
	var replies []chan struct{} // for each request. Its calls have the msg_ids from its index times calls on.
	for in := bufio.NewScanner(stdin); in.Scan(); {
		var m struct {
			Src, Dest string
			Body      struct {
				Type      string
				Echo      string
				MsgID     int `json:"msg_id"`
				InReplyTo int `json:"in_reply_to"`
			}
		}
		if err := json.Unmarshal(in.Bytes(), &m); err != nil {
			panic(err)
		}
		send := func(dest, fields string, args ...any) {
			fmt.Fprintf(stdout, `{"src":%q,"dest":%q,"body":{%s}}`+"\n", m.Dest, dest, fmt.Sprintf(fields, args...))
		}
		switch m.Body.Type {
		case "init":
			send(m.Src, `"type":"init_ok","in_reply_to":%d`, m.Body.MsgID)
		case "echo":
			first, reply := len(replies)*calls, make(chan struct{}, 1)
			replies = append(replies, reply)
			go func() {
				for i := range calls {
					send("lin-kv", `%s,"msg_id":%d`, callPatterns[pattern](i), first+i)
					<-reply
				}
				send(m.Src, `"type":"echo_ok","echo":%q,"in_reply_to":%d`, m.Body.Echo, m.Body.MsgID)
			}()
		default:
			replies[m.Body.InReplyTo/calls] <- struct{}{}
		}
	}
	return 0
}
