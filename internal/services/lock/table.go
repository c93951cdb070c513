package lock

import (
	"encoding/json"
	"fmt"
	"strconv"

	"eddy/actor/node/wire"
)

// table is the replicated state machine that records which lock is held under which lease. As a [kv.StateMachine], its
// results depend only on its arguments.
type table struct{ bug Bug }

type command struct {
	Op      operation `json:"op"`
	Lock    string    `json:"lock"`
	TTLMs   int64     `json:"ttl_ms,omitempty"` // acquire only
	Expired *lease    `json:"over,omitempty"`   // acquire only: the lease that the node saw expire
	Token   int64     `json:"token,omitempty"`  // renew and release only
}

type operation string

const (
	acquire operation = "acquire"
	renew   operation = "renew"
	release operation = "release"
)

// lease is the table's entry for a held lock. Each renewal produces a distinct lease.
type lease struct {
	Token    int64 `json:"token"`
	Renewals int64 `json:"renewals"`
	TTLMs    int64 `json:"ttl_ms"`
}

// outcome is the result of a command. If Done is false, Held is the lease that blocked the command, or nil if the lock
// is free.
type outcome struct {
	Done  bool   `json:"done"`
	Token int64  `json:"token,omitempty"`
	Held  *lease `json:"held,omitempty"`
}

// tokenKey is the key under which the last token is stored. It cannot collide with a lock, whose key is a quoted
// string.
const tokenKey = "0"

// Check implements [kv.StateMachine]. It accepts everything, because the service creates only valid commands.
func (table) Check(wire.Raw) (reads bool, err error) { return false, nil }

// ClientRequest implements the optional method of [kv.StateMachine]. Two copies of an acquire request differ in their
// commands if the lease has expired between them, or if they have reached different nodes.
func (table) ClientRequest(text wire.Raw) wire.Raw {
	var c command
	decode(text, &c)
	c.Expired = nil
	return encode(c)
}

// Execute implements [kv.StateMachine]. It executes an encoded command and returns the encoded outcome.
func (t table) Execute(values map[string]wire.Raw, text wire.Raw) wire.Raw {
	var c command
	decode(text, &c)

	key := strconv.Quote(c.Lock)
	var held *lease
	if text, found := values[key]; found {
		held = &lease{}
		decode(text, held)
	}
	return encode(t.execute(values, key, held, &c))
}

// execute executes a command on the lock with the given key. The argument held is its lease, or nil if it is free.
func (t table) execute(values map[string]wire.Raw, key string, held *lease, c *command) outcome {
	holds := held != nil && held.Token == c.Token
	acceptsAnyToken := held != nil && t.bug == AnyToken

	switch {
	case c.Op == acquire && t.mayAcquire(held, c.Expired):
		token := t.nextToken(values)
		values[key] = encode(lease{Token: token, TTLMs: c.TTLMs})
		return outcome{Done: true, Token: token}
	case c.Op == renew && holds:
		held.Renewals++
		values[key] = encode(held)
		return outcome{Done: true, Token: held.Token}
	case c.Op == release && (holds || acceptsAnyToken):
		delete(values, key)
		return outcome{Done: true}
	}
	return outcome{Held: held}
}

// mayAcquire reports whether a lock is free, or is still held under the lease that the proposing node saw expire.
func (t table) mayAcquire(held, expired *lease) bool {
	if held == nil {
		return true
	}
	return expired != nil && (*held == *expired || t.bug == StaleSighting)
}

// nextToken returns the token for a new holder, and stores it as the last one.
func (t table) nextToken(values map[string]wire.Raw) int64 {
	var last int64
	if text, found := values[tokenKey]; found {
		decode(text, &last)
	}

	if t.bug != TokensRepeat || last == 0 {
		last++
	}
	values[tokenKey] = encode(last)
	return last
}

func decode(text wire.Raw, into any) {
	if err := json.Unmarshal(text, into); err != nil {
		// This cannot happen, because the service encoded the text.
		panic(fmt.Sprintf("lock: invalid JSON in the log: %.200s: %v", text, err))
	}
}

func encode(v any) wire.Raw {
	text, err := json.Marshal(v)
	if err != nil {
		panic("lock: encode: " + err.Error()) // cannot happen: the values are numbers and strings
	}
	return text
}
