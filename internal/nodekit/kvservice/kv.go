package kvservice

import (
	"fmt"
	"math/rand/v2"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// Outcome is the result of applying a request to one state of a key-value
// store.
type Outcome struct {
	Reply []byte
	Write bool // whether to set the key to Value
	Value Value
}

// CarryOut returns the outcome of the request. there reports whether the key
// exists, and found is its value if so. A compare-and-set can create a key only
// if creates is true.
func (r *Request) CarryOut(found Value, there, creates bool) Outcome {
	switch {
	case r.Kind == "write":
		return Outcome{Reply: r.Reply("write_ok", ""), Write: true, Value: r.value}
	case r.Kind == "read" && there:
		return Outcome{Reply: r.Reply("read_ok", `,"value":`+string(found.Text))}
	case r.Kind == "cas" && r.casSucceeds(found, there, creates):
		return Outcome{Reply: r.Reply("cas_ok", ""), Write: true, Value: r.to}
	case !there:
		return Outcome{Reply: r.Fail(maelstrom.KeyDoesNotExist, "key does not exist")}
	}

	// As in Maelstrom, the error text includes both values in full. Long values
	// produce a line that some clients cannot read.
	text := fmt.Sprintf("current value %s is not %s", found.Text, r.from.Text)
	return Outcome{Reply: r.Fail(maelstrom.PreconditionFailed, text)}
}

// casSucceeds reports whether the compare-and-set r takes effect. The arguments are those of [Request.CarryOut].
func (r *Request) casSucceeds(found Value, there, creates bool) bool {
	if there {
		return r.from.equals(found)
	}
	return creates && r.create
}

// ParseKV parses a request to a key-value store.
func ParseKV(body []byte) (Request, error) { return Parse(body, "read", "write", "cas") }

// linearizable implements lin-kv.
type linearizable struct{ keys map[string]Value }

func (s *linearizable) Handle(_ string, body []byte, _ *rand.Rand) ([]byte, error) {
	r, err := ParseKV(body)
	if err != nil {
		return nil, err
	}

	value, exists := s.keys[r.Key]
	out := r.CarryOut(value, exists, true)
	if out.Write {
		if s.keys == nil {
			s.keys = make(map[string]Value)
		}
		s.keys[r.Key] = out.Value
	}
	return out.Reply, nil
}

// oracle implements lin-tso.
type oracle struct{ next int64 }

func (s *oracle) Handle(_ string, body []byte, _ *rand.Rand) ([]byte, error) {
	r, err := Parse(body, "ts")
	if err != nil {
		return nil, err
	}
	ts := s.next
	s.next++
	return r.Reply("ts_ok", fmt.Sprintf(`,"ts":%d`, ts)), nil
}
