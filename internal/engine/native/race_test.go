//go:build linux && check

package native

import (
	"bytes"
	"testing"

	"eddy/internal/test/testscale"
)

// drawer is a node of unique-ids. Its IDs show a random number, the order of a map and the choices of a select. They
// also show those from its start, because extra draws there can cancel out against missing ones in encoding/json.
const drawer = `package main

import ("bufio"; "encoding/json"; "fmt"; "math/rand/v2"; "os")

func draw() string {
	id := fmt.Sprint(rand.Uint64(), " ")
	closed := make(chan bool)
	close(closed)
	for key := range map[string]bool{"a": true, "b": true, "c": true, "d": true} {
		select {
		case <-closed:
			id += key + "+"
		case <-closed:
			id += key + "-"
		}
	}
	return id
}

func main() {
	first := draw()
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct { Src, Dest string; Body map[string]any }
		json.Unmarshal(in.Bytes(), &m)
		body := map[string]any{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
		if m.Body["type"] == "generate" { body["id"] = first + " " + draw() }
		json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": body})
	}
}
`

func TestRaceDetectorKeepsTheRandomNumbersOfASeed(t *testing.T) {
	testscale.WideOnly(t) // It compiles the patched standard library again, for the race detector.
	dir := write(t, map[string]string{"go.mod": "module node\n\ngo 1.27.0\n", "main.go": drawer})
	messages := func(b Build) []byte {
		p, err := b.Load(dir, cacheDir())
		if err != nil {
			t.Fatal(err)
		}
		return record(t, options("unique-ids"), p)
	}

	plain := messages(Build{})
	if !bytes.Contains(plain, []byte("generate_ok")) {
		t.Fatalf("the node has generated no ID:\n%s", plain)
	}
	if raced := messages(Build{Race: true}); !bytes.Equal(plain, raced) {
		t.Error(firstDifference(plain, raced))
	}
}
