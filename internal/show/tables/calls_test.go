package tables_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/show/tables"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// rowsOf returns the rows of a query.
func rowsOf[Row any](t *testing.T, dir, query string) (rows []Row) {
	t.Helper()
	if _, err := exec.LookPath("sqlite3"); err != nil && !testscale.IsLong() {
		t.Skip("sqlite3 is not installed")
	}
	db, err := tables.New(t.Context(), model.Open(dir), query)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	var out bytes.Buffer
	if err := db.Query(&out, query, true, 0); err != nil {
		t.Fatal(err)
	}
	for line := range bytes.Lines(out.Bytes()) {
		var row Row
		if err := json.Unmarshal(line, &row); err != nil {
			t.Fatal(err)
		}
		rows = append(rows, row)
	}
	return rows
}

// runOf simulates two nodes of a service for echo on a network that loses messages, and returns the run's directory.
func runOf(t *testing.T, bodyMax int, service node.Service) string {
	t.Helper()
	o := eddytest.ShortOptions("echo", 2)
	o.Rate = 20
	o.LatencyMs = 10
	o.Loss = 0.2
	s := eddytest.Simulation(t, o, "")
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull, BodyMax: bodyMax}
	s.Actors.Service = service
	return s.Record(t.TempDir(), nil).Meta.Dir
}

type text struct {
	Echo string `json:"echo"`
}

// tally counts the failures that the callers themselves have seen. The simulator runs one handler at a time.
type tally map[string]int

func (seen tally) add(call string, err error) {
	if errors.Is(err, actor.ErrTimeout) {
		seen[call+" net-timeout"]++
	} else if _, isReply := errors.AsType[*node.Error](err); isReply {
		seen[call+" key-does-not-exist"]++
	}
}

// caller makes each kind of call whenever its ticker fires.
type caller struct {
	self   actor.Self[caller]
	node   *node.Node
	seen   tally
	silent actor.Ref[actor.Reply[int]]
}

var brief = node.KVOptions{Within: 40 * time.Millisecond}

func (c *caller) tick() {
	kv := c.node.SeqKV()
	node.Write(c.self, kv, "key", strings.Repeat("long ", 99), brief, actor.To((*caller).written))
	node.ReadFresh(c.self, kv, "missing", brief, actor.With((*caller).fetched, "missing"))

	peer := map[string]string{"n0": "n1", "n1": "n0"}[c.node.ID()]
	retry := node.Retry{First: 25 * time.Millisecond}
	ping := node.Call{Dest: peer, Type: "ping", Within: 50 * time.Millisecond, Retry: retry}
	node.RPC(c.self, c.node, ping, actor.To((*caller).pinged))

	request := func(r actor.Reply[int]) actor.Reply[int] { return r }
	actor.Ask(c.self, c.silent, time.Millisecond, request, actor.To((*caller).asked))
}

func (c *caller) written(err error)                     { c.seen.add("own caller.written write", err) }
func (c *caller) fetched(_ string, a actor.Answer[int]) { c.seen.add("own caller.fetched read", a.Err) }
func (c *caller) pinged(a actor.Answer[node.None])      { c.seen.add("own caller.pinged ping", a.Err) }
func (c *caller) asked(a actor.Answer[int])             { c.seen.add("own caller.asked ", a.Err) }
func (c *caller) ping(node.None) (node.None, error)     { return node.None{}, nil }

// step is the message of an actor in the form with Receive. It does not hold the error of its call.
type step struct{ IsTick bool }

// callers returns a service that has a caller of each form.
func callers(seen tally) node.Service {
	return func(n *node.Node) error {
		silent := actor.Spawn(n, "silent", func(*actor.Context[actor.Reply[int]]) actor.Actor[actor.Reply[int]] {
			return actor.Func[actor.Reply[int]](func(*actor.Context[actor.Reply[int]], actor.Reply[int]) {})
		})
		own := actor.Spawn(n, "own", actor.Own(func(self actor.Self[caller]) *caller {
			return &caller{self: self, node: n, seen: seen, silent: silent}
		}))
		actor.SpawnTicker(n, "ticker", 100*time.Millisecond, actor.Tick((*caller).tick), own)
		node.Serve(n, "ping", own, (*caller).ping)

		plain := actor.Spawn(n, "plain", func(*actor.Context[step]) actor.Actor[step] {
			return actor.Func[step](func(c *actor.Context[step], m step) {
				if !m.IsTick {
					return
				}
				node.Write(c, n.LinKV(), "key", 1, brief, func(err error) step {
					seen.add("plain answer write", err)
					return step{}
				})
			})
		})
		task.Handle(n, "echo", func(t *task.Task, body text) (text, error) {
			plain.Send(step{IsTick: true})
			t.SetTimeout(brief.Within)
			_, err := task.Read[int](t, n.LinKV(), "missing")
			seen.add("handlers echo.resume read", err)
			return body, nil
		})
		return nil
	}
}

func TestFailedCallsAreCountedForEachMethodInEveryForm(t *testing.T) {
	t.Parallel()
	for _, bodyMax := range []int{256, 64} {
		want := tally{}
		dir := runOf(t, bodyMax, callers(want))
		if len(want) != 8 {
			t.Fatalf("the callers have seen %v, want timeouts of 6 kinds of call, and errors of 2", want)
		}

		type row struct {
			Actor, Type, Call, Error string
			N, Timeouts              int
		}
		got := tally{}
		for _, r := range rowsOf[row](t, dir, "select actor, type, call, error, count(*) n, sum(timed_out) timeouts "+
			"from handled where error is not null group by 1, 2, 3, 4") {
			got[fmt.Sprintf("%s %s %s %s", r.Actor, r.Type, r.Call, r.Error)] = r.N
			if (r.Error == "net-timeout") != (r.Timeouts == r.N) {
				t.Errorf("timed_out disagrees with error in %+v", r)
			}
		}
		callees := rowsOf[struct{ Callee string }](t, dir,
			"select distinct callee from handled where node = 'n0' and callee is not null order by 1")
		if got, want := fmt.Sprint(callees), "[{lin-kv} {n1} {seq-kv}]"; got != want {
			t.Errorf("n0 has called %s, want %s", got, want)
		}
		if !maps.Equal(got, want) {
			t.Errorf("with bodies of %d bytes, the query counts\n%v, but the callers have seen\n%v", bodyMax, got, want)
		}
	}
}

func TestACallWhoseRecordsAreCutIsNotCountedAsASuccess(t *testing.T) {
	t.Parallel()
	dir := runOf(t, 16, callers(tally{}))
	if n := rowsOf[struct{ N int }](t, dir, "select count(*) n from handled where not timed_out")[0].N; n > 0 {
		t.Errorf("%d calls have timed_out = 0, want null", n)
	}
}

// holder stores the requests, and replies to them when its ticker fires.
type holder struct{ held []node.Request[text, text] }

func (h *holder) hold(r node.Request[text, text]) { h.held = append(h.held, r) }

func (h *holder) tick() {
	for _, r := range h.held {
		r.Reply(r.Body)
	}
	h.held = nil
}

func (h *holder) echo(body text) (text, error) { return body, nil }

func TestTheManualsQueryFindsOnlyHeldRequests(t *testing.T) {
	t.Parallel()
	manual := eddytest.FileText(t, "../../../docs/sql.md")
	query := strings.ReplaceAll(regexp.MustCompile(`select [^"]*held_ms[^"]*`).FindString(manual), "\n>", "\n")

	const period = 300 * time.Millisecond
	type row struct {
		Actor  string
		HeldMs float64 `json:"held_ms"`
	}
	longest := func(holds bool) []row {
		return rowsOf[row](t, runOf(t, 256, func(n *node.Node) error {
			ref := actor.Spawn(n, "holder", actor.Own(func(actor.Self[holder]) *holder { return new(holder) }))
			actor.SpawnTicker(n, "ticker", period, actor.Tick((*holder).tick), ref)
			if holds {
				node.Handle(n, "echo", ref, actor.To((*holder).hold))
			} else {
				node.Serve(n, "echo", ref, (*holder).echo)
			}
			return nil
		}), query)
	}

	if rows := longest(false); len(rows) > 0 {
		t.Errorf("got %+v for an actor that replies immediately", rows)
	}
	rows := longest(true)
	if len(rows) == 0 || rows[0].Actor != "holder" || rows[0].HeldMs < 200 || rows[0].HeldMs > 301 {
		t.Errorf("got %+v, want a request that the actor holder held for almost %v", rows, period)
	}
}
