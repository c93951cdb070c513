package kafka

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/workload"
	"eddy/workload/history"
)

// generator produces the same mix of operations as Jepsen's kafka generator. Sends and polls are equally likely. One
// operation in assignOneIn is deferred in favour of an assign of its key, and a third of these assigns also include all
// keys that have unpolled messages. Each client crashes about twice a minute.
type generator struct {
	pool        *workload.KeyPool
	now         func() time.Duration
	drawn       keyed // operation that an assign has delayed; zero if there is none
	assignOneIn int
	crashMean   time.Duration
	crashDue    time.Duration

	behind map[string]seen // keys with messages that were not polled yet
	known  offsets         // highest known offset by key
}

// keyed is an operation and its key. A poll covers all of the client's keys, regardless of this key.
type keyed struct {
	key string
	inv workload.Invocation
}

// seen holds the highest offset that was sent to a key and the highest that was polled from it. Each is -1 if there is
// none.
type seen struct{ sent, polled int64 }

const (
	crashInterval       = 30 * time.Second // mean time between crashes of the same worker
	officialAssignOneIn = 8                // as in Maelstrom 0.2.3
	laterAssignOneIn    = 64               // as in later versions
	catchUpOneIn        = 3
)

func newGenerator(s workload.Setting, _ *rand.Rand) workload.Generator {
	g := &generator{
		pool:        workload.NewKeyPool(s.Options),
		now:         s.Now,
		assignOneIn: laterAssignOneIn,
		crashMean:   crashInterval / time.Duration(max(1, s.Workers)),
		crashDue:    s.Now(),
		behind:      make(map[string]seen),
	}
	if s.Options.OfficialClients {
		g.assignOneIn = officialAssignOneIn
	}

	if s.LoadTest {
		return newLoad(g, s)
	}
	return g
}

// Next returns the next operation. Once a crash is due, each call returns it with a probability of 1/2.
func (g *generator) Next(rng *rand.Rand) workload.Invocation {
	if now := g.now(); g.crashDue <= now && rng.IntN(2) == 0 {
		g.crashDue = now + workload.Stagger(rng, g.crashMean)
		return workload.Invocation{F: "crash"}
	}

	op := g.drawn
	if op.key == "" {
		op = g.draw(rng)
	}
	g.drawn = keyed{}
	if rng.IntN(g.assignOneIn) > 0 {
		return op.inv
	}

	g.drawn = op
	keys := []string{op.key}
	if len(g.behind) > 0 && rng.IntN(catchUpOneIn) == 0 {
		keys = slices.SortedFunc(maps.Keys(g.behind), compareKeys)
		if !slices.Contains(keys, op.key) {
			keys = append(keys, op.key)
		}
	}
	return workload.Invocation{F: "assign", Value: keyList(keys)}
}

func (g *generator) draw(rng *rand.Rand) keyed {
	number, value, write := g.pool.Draw(rng)
	key := strconv.Itoa(number)
	if !write {
		return keyed{key, workload.Invocation{F: "poll", Value: pollValue}}
	}

	message := strconv.AppendInt(make([]byte, 0, 20), int64(value), 10)
	return keyed{key, workload.Invocation{F: "send", Value: sendValue(key, message)}}
}

// Ended records the offsets of sends and polls.
func (g *generator) Ended(inv workload.Invocation, done workload.Completion) {
	if done.Type != history.OK {
		return
	}

	switch inv.F {
	case "send":
		key, offset := sentOffset(done.Value)
		g.known.raise(key, offset)
		s := g.reach(key)
		s.sent = max(s.sent, offset)
		g.follow(key, s)
	case "poll":
		eachPolled(polledOf(done.Value), func(key string, offset int64, _ bool) {
			if offset >= 0 {
				g.known.raise(key, offset)
			}
			s := g.reach(key)
			s.polled = max(s.polled, offset)
			g.follow(key, s)
		})
	}
}

func (g *generator) knownOffsets() offsets { return g.known }

// reach returns the highest offsets that were sent to a key and polled from it, as far as they are remembered.
func (g *generator) reach(key string) seen {
	if s, ok := g.behind[key]; ok {
		return s
	}
	return seen{-1, -1}
}

// follow updates a key's offsets. It forgets a key that has been polled to its end, which is safe because the next
// message has a higher offset.
func (g *generator) follow(key string, s seen) {
	if s.polled < s.sent {
		g.behind[key] = s
	} else {
		delete(g.behind, key)
	}
}

// compareKeys compares two keys, which are decimal numbers, in numerical order.
func compareKeys(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }

func keyList(keys []string) json.RawMessage {
	list := []byte("[")
	for i, key := range keys {
		if i > 0 {
			list = append(list, ',')
		}
		list = jsontext.AppendString(list, key)
	}
	return append(list, ']')
}

// sentOffset returns the key and the offset of an acknowledged send.
func sentOffset(value json.RawMessage) (key string, offset int64) {
	key, sent := sendOf(value)
	pair := jsontext.In(sent)
	pair.Next()
	return key, parseOffset(pair.Value)
}
