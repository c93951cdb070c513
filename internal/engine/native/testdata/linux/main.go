// This program runs small cases that use sockets, clocks, signals and files, and prints one line for each to its
// standard error. With the argument "real", it runs them directly. Otherwise, it is an echo node that runs them after
// init.
//
// A case uses only sockets that it opens itself, on loopback or in the working directory. Its outcome must not depend
// on timing, on sysctl values or on the user: it waits for events instead of sleeping, and prints no durations.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// cases maps each name to a function that returns the observations of the case.
var cases = map[string]func() []any{}

func main() {
	if slices.Contains(os.Args, "real") {
		runAll()
		return
	}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct {
			Src, Dest string
			Body      map[string]any
		}
		check(json.Unmarshal(in.Bytes(), &m))
		reply := map[string]any{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
		if m.Body["type"] == "init" {
			go runAll()
		} else {
			reply["echo"] = m.Body["echo"]
		}
		fmt.Printf("%s\n", must(json.Marshal(map[string]any{"src": m.Dest, "dest": m.Src, "body": reply})))
	}
}

// runAll runs the cases concurrently, and prints each outcome as soon as it is known.
func runAll() {
	lines := make(chan string)
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		go func() { lines <- name + ": " + outcome(cases[name]) }()
	}
	for range cases {
		fmt.Fprintln(os.Stderr, <-lines)
	}
}

func outcome(run func() []any) (text string) {
	defer func() {
		if r := recover(); r != nil {
			text = fmt.Sprint("panic: ", r)
		}
	}()
	var parts []string
	for _, v := range run() {
		if err, isError := v.(error); isError || v == nil {
			v = describe(err)
		}
		parts = append(parts, fmt.Sprint(v))
	}
	return strings.Join(parts, "; ")
}
