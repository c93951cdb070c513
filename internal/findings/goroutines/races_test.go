package goroutines

import (
	"slices"
	"testing"
)

// raceLog is in the format of Go's race detector. It reports the same pair of accesses once in each order.
const raceLog = `2025/01/01 00:00:00 started
==================
WARNING: DATA RACE
Read at 0x00c000118210 by goroutine 9:
  main.(*server).total()
      /work/node/main.go:28 +0x44
  main.main.func2()
      /work/node/main.go:55 +0x12

Previous write at 0x00c000118210 by goroutine 8:
  runtime.mapassign_faststr()
      /usr/local/go/src/internal/runtime/maps/runtime_faststr.go:263 +0x0
  main.(*server).add()
      /work/node/main.go:30 +0x84

Goroutine 9 (running) created at:
  main.main()
      /work/node/main.go:50 +0x1c8
==================
==================
WARNING: DATA RACE
Write at 0x00c000118210 by goroutine 9:
  main.(*server).add()
      /work/node/main.go:30 +0x84

Previous read at 0x00c000118210 by goroutine 8:
  main.(*server).total()
      /work/node/main.go:28 +0x44
==================
`

func TestRacesNameBothPlaces(t *testing.T) {
	want := []string{"main.go:30 (server.add) writes what main.go:28 (server.total) reads"}
	if got := Races([]byte(raceLog)); !slices.Equal(got, want) {
		t.Errorf("the races are %q, want %q", got, want)
	}
}

func TestRacesOmitTypeArguments(t *testing.T) {
	const log = `WARNING: DATA RACE
Write at 0x00c000118210 by goroutine 9:
  slices.Reverse[go.shape.[]example.org/node/store.Key,go.shape.int]()
      /usr/local/go/src/slices/slices.go:483 +0x84
  main.(*box[go.shape.[]int]).put[go.shape.struct { Echo string "json:\"echo\"" }]()
      /work/node/main.go:30 +0x84

Previous read at 0x00c000118210 by goroutine 8:
  main.(*server).total[go.shape.int].func1()
      /work/node/main.go:28 +0x44
==================
`
	want := []string{"main.go:30 (box.put) writes what main.go:28 (server.total.func1) reads"}
	if got := Races([]byte(log)); !slices.Equal(got, want) {
		t.Errorf("the races are %q, want %q", got, want)
	}
}

func TestRaceIsLocatedInTheUsersCode(t *testing.T) {
	const (
		standard = "  encoding/json.Marshal()\n      /usr/local/go/src/encoding/json/encode.go:5 +0x1\n"
		library  = "  github.com/a/lib.(*Node).Reply()\n      /go/pkg/mod/github.com/a/lib@v1.0.0/node.go:151 +0x1\n"
		runtime  = "  eddy/actor/node.encode()\n      /eddy/actor/node/encode.go:7 +0x1\n"
		dotless  = "  maelstrom-echo/server.(*Server).Echo()\n      /my work/server/server.go:18 +0x1\n"
		domain   = "  echo/domain.Add()\n      echo/domain/add.go:3 +0x1\n"
	)
	for frames, position := range map[string]string{
		dotless + library:            "server.go:18 (maelstrom-echo/server.Server.Echo)",
		standard + library + dotless: "server.go:18 (maelstrom-echo/server.Server.Echo)",
		standard + runtime + domain:  "add.go:3 (echo/domain.Add)",
		standard + library:           "node.go:151 (github.com/a/lib.Node.Reply)",
		standard:                     "encode.go:5 (encoding/json.Marshal)",
	} {
		log := "WARNING: DATA RACE\nWrite at 0x1 by goroutine 9:\n" + frames +
			"\nPrevious read at 0x1 by main goroutine:\n" + frames + "==================\n"
		want := []string{position + " writes what " + position + " reads"}
		if got := Races([]byte(log)); !slices.Equal(got, want) {
			t.Errorf("the races are %q, want %q", got, want)
		}
	}
}
