// Package lock defines the lock workload, which tests locks with leases and fencing tokens. [New] returns it, and
// [Results] holds the outcome of its check. Maelstrom has no such workload.
//
// Clients send three requests:
//
//	{"type": "acquire", "lock": "a", "ttl_ms": 2000}  -> {"type": "acquire_ok", "token": 7}
//	{"type": "renew",   "lock": "a", "token": 7}      -> {"type": "renew_ok"}
//	{"type": "release", "lock": "a", "token": 7}      -> {"type": "release_ok"}
//
// An acquire of a held lock, and a renew or release with a token that does not hold the lock, get error 22,
// precondition-failed. The lease lasts ttl_ms from the invocation of the acquire or the last renew. Tokens are positive
// integers, and increase for each lock.
//
// Tokens are shared between clients, so a client may renew or release a lock that another client acquired. In the final
// phase every worker acquires and releases each lock once, and at least one worker must succeed for each lock.
package lock

import (
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// New returns the lock workload.
func New() workload.Workload {
	return workload.Workload{
		Name:     "lock",
		EddyOnly: true,
		Checker: checker.Checker{
			NamesKeys: true,
			Fs:        []string{fAcquire, fRenew, fRelease},
			Check:     check,
			Empty:     func() checker.WorkloadResults { return &Results{} },
			// Renews and releases need not succeed, because other clients may hold a lock for the whole run.
			MayFail: []string{fRenew, fRelease},
		},
		KeepsClients: true,
		Uses:         []string{"key-count"},
		NewGenerator: func(s workload.Setting, _ *rand.Rand) workload.Generator { return newGenerator(s) },
		NewClient:    func(w *workload.Workload) workload.Client { return &client{workload: w} },
		Calls: []workload.Call{
			{
				F:       fAcquire,
				Example: `{"lock":"l0","ttl_ms":2000}`,
				Reply:   workload.Schema{Type: "acquire_ok", Field: "token", Kind: workload.Integer},
			},
			{F: fRenew, Example: `{"lock":"l0","token":1}`, Reply: workload.Schema{Type: "renew_ok"}},
			{F: fRelease, Example: `{"lock":"l0","token":1}`, Reply: workload.Schema{Type: "release_ok"}},
		},
		Final:      func(g workload.Generator) workload.Script { return &finalScript{locks: g.(*generator).locks} },
		FinalLimit: finalLimit,
	}
}

const (
	fAcquire = "acquire"
	fRenew   = "renew"
	fRelease = "release"

	// leaseMs is the duration of a lease in milliseconds.
	leaseMs = 2000
	// locksUsual is the default number of locks.
	locksUsual = 3
	// In the final phase, a worker waits for retryPause before it retries an acquire, and gives up after finalLimit.
	// The pause is not a round number, because every retry would then arrive in the same phase of a node's periodic
	// work, and could meet a full mailbox each time. A random pause would keep the nodes from batching the retries.
	retryPause = 496_300 * time.Microsecond
	finalLimit = 20 * time.Second
)

// value is the value of an operation. In an acquire, Token is 0 unless the reply granted one.
type value struct {
	Lock  string `json:"lock"`
	Token int64  `json:"token,omitempty"`
	TTLMs int64  `json:"ttl_ms,omitempty"` // lease duration; set only in an acquire
}

func (v value) text() json.RawMessage {
	text, err := json.Marshal(v)
	if err != nil {
		panic("workload lock: cannot encode: " + err.Error()) // cannot happen: v is just a string and two numbers
	}
	return text
}

func readValue(text json.RawMessage) (v value, err error) {
	err = json.Unmarshal(text, &v)
	return v, err
}

// generator picks a random lock, and an operation that makes sense given the last known holder of that lock.
type generator struct {
	locks []string
	held  []int64 // for each lock, the token that is known to hold it, or 0
	past  []int64 // for each lock, the most recently superseded token, or 0
}

func newGenerator(s workload.Setting) *generator {
	n := cmp.Or(s.Options.KeyCount, locksUsual)
	g := &generator{held: make([]int64, n), past: make([]int64, n)}
	for i := range n {
		g.locks = append(g.locks, "l"+strconv.Itoa(i))
	}
	return g
}

// One operation in pastShare deliberately uses a superseded token.
const pastShare = 10

// Next returns an operation on a random lock. A lock with no known holder is usually acquired. A held lock may also be
// renewed or released.
func (g *generator) Next(rng *rand.Rand) workload.Invocation {
	i := rng.IntN(len(g.locks))
	v := value{Lock: g.locks[i], Token: g.held[i]}
	f := [...]string{fAcquire, fAcquire, fRenew, fRelease, fRelease}[rng.IntN(5)]
	if rng.IntN(pastShare) == 0 {
		v.Token = g.past[i]
	}

	if v.Token == 0 || f == fAcquire {
		f = fAcquire
		v.Token = 0
		v.TTLMs = leaseMs
	}
	return workload.Invocation{F: f, Value: v.text()}
}

// Ended updates the known holder of a lock from the result of an operation.
func (g *generator) Ended(inv workload.Invocation, done workload.Completion) {
	v, err := readValue(done.Value)
	if err != nil {
		return
	}

	i := slices.Index(g.locks, v.Lock)
	renewFailed := inv.F == fRenew && done.Type == history.Fail
	switch {
	case inv.F == fAcquire && done.Type == history.OK:
		if v.Token > g.held[i] {
			if g.held[i] != 0 {
				g.past[i] = g.held[i]
			}
			g.held[i] = v.Token
		}
	case inv.F == fRelease || renewFailed:
		if g.held[i] == v.Token {
			g.past[i] = v.Token
			g.held[i] = 0
		}
	}
}

// finalScript acquires and releases each lock once. It retries an acquire until it succeeds.
type finalScript struct {
	locks   []string
	at      int
	release int64 // the token to release next; 0 for none
	pause   bool
}

func (s *finalScript) Next(now time.Duration, _ *rand.Rand) (inv workload.Invocation, due time.Duration, more bool) {
	if s.at == len(s.locks) {
		return inv, now, false
	}
	if s.pause {
		now += retryPause
	}

	v := value{Lock: s.locks[s.at], Token: s.release}
	if s.release != 0 {
		return workload.Invocation{F: fRelease, Value: v.text(), Final: true}, now, true
	}
	v.TTLMs = leaseMs
	return workload.Invocation{F: fAcquire, Value: v.text(), Final: true}, now, true
}

// Ended schedules a release after a successful acquire, and moves on to the next lock after a release.
func (s *finalScript) Ended(inv workload.Invocation, done workload.Completion) {
	v, _ := readValue(done.Value)
	s.pause = done.Type != history.OK
	switch {
	case inv.F == fRelease:
		s.release = 0
		s.pause = false
		s.at++
	case done.Type == history.OK:
		s.release = v.Token
	}
}

// client converts an operation's value to a request. After a successful acquire, it adds the granted token to the
// value.
type client struct {
	workload *workload.Workload
	inv      workload.Invocation
	value    value
}

func (c *client) Invoke(inv workload.Invocation) workload.Step {
	v, err := readValue(inv.Value)
	if err != nil {
		panic("workload lock: " + err.Error()) // cannot happen: the generator encoded it
	}
	c.inv = inv
	c.value = v

	body := append([]byte(`{"type":`), strconv.Quote(inv.F)...)
	body = append(body, `,"lock":`...)
	body = jsontext.AppendString(body, v.Lock)
	if inv.F == fAcquire {
		body = append(body, `,"ttl_ms":`...)
		return workload.Ask(strconv.AppendInt(body, v.TTLMs, 10))
	}
	body = append(body, `,"token":`...)
	return workload.Ask(strconv.AppendInt(body, v.Token, 10))
}

func (c *client) Answered(r workload.Reply) workload.Step {
	done := c.workload.Complete(c.inv, r)
	if done.Type == history.OK && c.inv.F == fAcquire {
		v := c.value
		if err := json.Unmarshal(done.Value, &v.Token); err != nil || v.Token <= 0 {
			reason := "the token is " + string(done.Value) + ": expected a positive 64-bit integer"
			done.Type = history.Info
			done.Error = jsontext.AppendString(nil, reason)
		}
		done.Value = v.text()
	}
	return workload.Step{Done: done}
}

func (c *client) TimedOut() workload.Step {
	return workload.Step{Done: c.workload.TimedOut(c.inv)}
}
