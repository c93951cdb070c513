package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/cluster/action"
	"eddy/internal/show/drawing"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/traceview/critical"
	"eddy/internal/traceview/slowest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

const (
	batchPeriod  = 50 * time.Millisecond
	batchTimeout = 300 * time.Millisecond
)

type batchedAdd = node.Request[struct{ Delta int }, node.None]

// batcher stores adds, and replies to them when a store or a peer has acknowledged their batch.
type batcher struct {
	self             actor.Self[batcher]
	node             *node.Node
	toPeer, onTick   bool
	waiting, sending []batchedAdd
}

func (b *batcher) add(r batchedAdd) {
	b.waiting = append(b.waiting, r)
	b.sendIfFull()
}

func (b *batcher) sendIfFull() {
	if !b.onTick && len(b.waiting) >= 2 {
		b.send()
	}
}

func (b *batcher) send() {
	if len(b.sending) > 0 || len(b.waiting) == 0 {
		return
	}
	b.sending, b.waiting = b.waiting, nil

	if b.toPeer {
		peer := map[string]string{"n0": "n1", "n1": "n0"}[b.node.ID()]
		call := node.Call{Dest: peer, Type: "batch", Fields: node.None{}, Within: batchTimeout}
		node.RPC(b.self, b.node, call, actor.To((*batcher).acknowledged))
		return
	}
	options := node.KVOptions{Within: batchTimeout}
	node.Write(b.self, b.node.SeqKV(), "batch", len(b.sending), options, actor.To((*batcher).sent))
}

func (b *batcher) acknowledged(a actor.Answer[node.None]) { b.sent(a.Err) }

func (b *batcher) sent(err error) {
	if err != nil {
		b.waiting = append(b.sending, b.waiting...)
	} else {
		for _, r := range b.sending {
			r.Reply(node.None{})
		}
	}
	b.sending = nil
	b.sendIfFull()
}

func (b *batcher) batch(node.None) (node.None, error) { return node.None{}, nil }

func (b *batcher) read(node.None) (map[string]int, error) { return map[string]int{"value": 0}, nil }

func (b batcher) serve(n *node.Node) error {
	owner := actor.Spawn(n, "batcher", actor.Own(func(self actor.Self[batcher]) *batcher {
		return &batcher{self: self, node: n, toPeer: b.toPeer, onTick: b.onTick}
	}))
	if b.onTick {
		actor.SpawnTicker(n, "ticker", batchPeriod, actor.Tick((*batcher).send), owner)
	}
	node.Handle(n, "add", owner, actor.To((*batcher).add))
	node.Serve(n, "batch", owner, (*batcher).batch)
	node.Serve(n, "read", owner, (*batcher).read)
	return nil
}

func runOfCounter(t *testing.T, serve func(*node.Node) error, seed uint64, actions ...action.Action) *model.Run {
	t.Helper()
	o := eddytest.ShortOptions("g-counter", 2)
	o.Seed = seed
	o.Rate = 60
	o.LatencyMs = 10
	o.Concurrency = "4n"
	o.Actions = actions

	s := eddytest.Simulation(t, o, "")
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull, BodyMax: 256}
	s.Actors.Service = serve
	return model.Open(s.Record(t.TempDir(), nil).Meta.Dir)
}

// lostMessage is a message of a batch, or the reply to one.
type lostMessage struct {
	at     time.Duration
	caller string
	name   string // empty for a request to a store, which has no ID in the network
}

// loseOneMessage runs a batcher with the loss of one message that the seed selects. Even seeds select a request, and
// odd seeds a reply.
func loseOneMessage(t *testing.T, b batcher, seed uint64) (*model.Run, lostMessage) {
	t.Helper()
	var candidates []lostMessage
	var numbers []int64
	err := runOfCounter(t, b.serve, seed).Messages(func(m *model.Message) error {
		isReply := strings.HasSuffix(m.Type(), "_ok")
		if !m.BetweenNodes() || isReply != (seed%2 == 1) || m.At < 500*time.Millisecond || m.At > time.Second {
			return nil
		}

		lost := lostMessage{at: m.At, caller: m.Src}
		if isReply {
			lost.caller = m.Dest
		}
		if !wire.IsService(m.Dest) {
			lost.name = m.Name()
		}
		candidates = append(candidates, lost)
		numbers = append(numbers, m.ID)
		return nil
	})
	if err != nil || len(candidates) == 0 {
		t.Fatalf("found %d messages to lose: %v", len(candidates), err)
	}

	i := rand.New(rand.NewPCG(seed, 0)).IntN(len(candidates))
	drop := action.Action{At: candidates[i].at + time.Microsecond, Do: action.DoDrop, Message: numbers[i]}
	run := runOfCounter(t, b.serve, seed, drop)
	if run.DeliveryOf(numbers[i]).Lost == "" {
		t.Fatalf("%+v was not lost", candidates[i])
	}
	return run, candidates[i]
}

func TestLostMessageOfABatchIsShownForTheRequestsThatItDelays(t *testing.T) {
	t.Parallel()
	for _, b := range []batcher{{}, {onTick: true}, {toPeer: true}, {toPeer: true, onTick: true}} {
		for seed := range uint64(4) {
			t.Run(fmt.Sprintf("peer=%t,tick=%t,seed=%d", b.toPeer, b.onTick, seed), func(t *testing.T) {
				run, lost := loseOneMessage(t, b, seed+1)
				checkLossIsShown(t, run, lost)
			})
		}
	}
}

func checkLossIsShown(t *testing.T, run *model.Run, lost lostMessage) {
	report, err := slowest.Find(run, slowest.Max, trace.Filter{Type: "add"})
	if err != nil {
		t.Fatal(err)
	}
	ofCalls, err := slowest.Find(run.CallsOnly(), slowest.Max, trace.Filter{Type: "add"})
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(ofCalls, report) {
		t.Error("the model of --slowest, which has only the calls, gives another report than the whole model")
	}

	delayed := 0
	for _, r := range report.Requests {
		q := run.RequestNamed(r.ID)
		stalled := lost.at + batchTimeout/2
		isDelayed := q.Node == lost.caller && q.Sent < stalled && stalled < q.Replied
		if isDelayed {
			delayed++
		} else if q.Replied > lost.at {
			continue
		}

		story, err := timeline.Follow(run, r.ID)
		if err != nil {
			t.Fatal(err)
		}
		var followed strings.Builder
		if err := story.WriteText(&followed); err != nil {
			t.Fatal(err)
		}

		for _, text := range []string{strings.Join(r.Waits, "\n"), followed.String()} {
			namesLoss := strings.Contains(text, lost.name+" was dropped by the network")
			if namesLoss != isDelayed || strings.Contains(text, "which timed out") != isDelayed {
				t.Errorf("%s is delayed by %+v: %t, but it is described as\n%s", r.ID, lost, isDelayed, text)
			}
		}
		checkTimers(t, r)
	}
	if delayed == 0 {
		t.Errorf("%+v has delayed no request", lost)
	}
}

func checkTimers(t *testing.T, r *slowest.Request) {
	var onTicker time.Duration
	for _, s := range r.Path {
		if strings.Contains(s.Where, "ticker") {
			onTicker += s.Took
		} else if s.Part == critical.Timer && !strings.Contains(s.Where, "batcher, timeout of its ") {
			t.Errorf("%s has waited for %q, want the timeout of a call", r.ID, s.Where)
		}
	}
	if onTicker > batchPeriod {
		t.Errorf("%s has waited %v for a ticker with a period of %v", r.ID, onTicker, batchPeriod)
	}
	if r.Parts[critical.Unexplained] > 0 {
		t.Errorf("%s has unexplained time: %+v", r.ID, r.Path)
	}
}

func TestPageSaysWhyARequestWasHeld(t *testing.T) {
	t.Parallel()
	run, lost := loseOneMessage(t, batcher{onTick: true}, 1)
	page, err := drawing.Of(run, drawing.Span{}, eddytest.Program().Workloads)
	if err != nil {
		t.Fatal(err)
	}
	var html strings.Builder
	if err := page.Write(&html); err != nil {
		t.Fatal(err)
	}

	var data strings.Builder
	for _, part := range regexp.MustCompile(`H4sI[A-Za-z0-9+/=]+`).FindAllString(html.String(), -1) {
		zip, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(part)))
		if err == nil {
			_, err = io.Copy(&data, zip)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	eddytest.ExpectMatches(t, data.String(), `"because n\d batcher held it for [^"]*: the reply `+lost.name+` was dropped`)
}

func TestRaftReplicaHoldsARequestWhileItsMessagesAreLost(t *testing.T) {
	t.Parallel()
	run := eddytest.TracedRun(t, "lin-kv --concurrency 2n --p-loss 0.1", "")
	report := decoded[slowest.Report](t, eddytest.Output(t, "trace --slowest 10 --json", run))
	isHeldDuringLoss := func(r *slowest.Request) bool {
		return r.Parts[critical.Held] > 0 && r.Holds[0].Actor == "replica" && len(r.Attempts) > 0
	}
	if !slices.ContainsFunc(report.Requests, isHeldDuringLoss) {
		t.Errorf("no request was held during a loss:\n%s", eddytest.Output(t, "trace --slowest 10", run))
	}
}

func TestStateShowsTheIDOfAStoredRequest(t *testing.T) {
	t.Parallel()
	var state, body []byte
	run := runOfCounter(t, func(n *node.Node) error {
		keeper := actor.Spawn(n, "keeper", func(*actor.Context[batchedAdd]) actor.Actor[batchedAdd] {
			return actor.Func[batchedAdd](func(_ *actor.Context[batchedAdd], r batchedAdd) {
				limits := inspect.Limits{Depth: 4, Elements: 8, Bytes: 256}
				body = inspect.Append(nil, r, limits)
				limits.Once = true
				state = inspect.Append(nil, r, limits)
				r.Reply(node.None{})
			})
		})
		node.Handle(n, "add", keeper, func(r batchedAdd) batchedAdd { return r })
		return nil
	}, 1)

	id := regexp.MustCompile(`^\{"ID":"(c\d+/\d+)","From"`).FindSubmatch(state)
	if id == nil || run.RequestNamed(string(id[1])) == nil || run.RequestNamed(string(id[1])).Type != "add" {
		t.Errorf("the state %s does not have the ID of an add", state)
	}
	if bytes.Contains(body, []byte(`"ID"`)) {
		t.Errorf("the body of a record repeats its ID: %s", body)
	}
}

// In this run, calls to lin-kv lose their first request, their retransmission or their reply.
func TestLostMessagesOfACallCanBeFollowed(t *testing.T) {
	t.Parallel()
	const flags = "kafka --node-count 2 --rate 20 --time-limit 5 --latency 10 --p-loss 0.1"
	run := eddytest.TracedRun(t, flags, "--strategy cas")
	report := decoded[slowest.Report](t, eddytest.Output(t, "trace --slowest 5 --json", run))

	var sends, replies int
	for _, r := range report.Requests {
		excerpt := eddytest.Output(t, "trace --follow", r.ID, run)
		all := eddytest.Output(t, "trace --list 0 --follow", r.ID, run)
		for _, a := range r.Attempts {
			for _, lost := range a.Lost {
				story := eddytest.Output(t, "trace --follow", lost.ID, run)
				eddytest.ExpectMatches(t, story, `(^`+lost.ID+` \S+|with this ID) left [^:]*: dropped by the network`)
				if lost.IsReply {
					replies++
					eddytest.ExpectMatches(t, story, ` stdout \S+ `+a.Type+` to `+a.Dest)
				} else if a.OnPath {
					sends++
					marked := regexp.MustCompile(`stdout +` + lost.ID + ` .*DROPPED`)
					if !marked.MatchString(excerpt) || !marked.MatchString(all) {
						t.Errorf("%s is not marked as lost in both\n%s\nand\n%s", lost.ID, excerpt, all)
					}
				}
			}
		}
	}
	if sends == 0 || replies == 0 {
		t.Errorf("the slowest requests have lost %d sends and %d replies, want both", sends, replies)
	}

	lost := 0
	err := model.Open(run).Messages(func(m *model.Message) error {
		if m.Lost != "" && wire.IsService(m.Dest) {
			lost++
		}
		return nil
	})
	listing := eddytest.Output(t, "trace --list 0 --actor stdout", run)
	marked := len(regexp.MustCompile(`to lin-kv .*DROPPED`).FindAllString(listing, -1))
	if err != nil || marked != lost {
		t.Errorf("%d requests to lin-kv are marked as lost, want %d (%v)", marked, lost, err)
	}

	held := report.Requests[0]
	at := (held.At + held.Latency/2).String()
	state := eddytest.Output(t, "trace --actor kafka --state", held.Node, "--at", at, run)
	eddytest.ExpectMatches(t, state, `ID "`+held.ID+`"`)
}
