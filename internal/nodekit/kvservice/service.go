package kvservice

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/nodekit/canonical"
)

// Service replies to the requests of nodes. It is not safe for concurrent use.
type Service interface {
	// Handle executes a request from the node src and returns the body of the
	// reply. body must be a valid JSON object. An error means that the service
	// does not support the request type, in which case there is no reply.
	Handle(src string, body []byte, rng *rand.Rand) (reply []byte, err error)
}

// constructors maps each service name to its constructor.
var constructors = map[string]func() Service{
	"lin-kv":  func() Service { return &linearizable{} },
	"lin-tso": func() Service { return &oracle{} },
	"lww-kv":  func() Service { return &eventual{} },
	"seq-kv":  func() Service { return &sequential{} },
}

// Names returns the sorted names of the services.
func Names() []string { return slices.Sorted(maps.Keys(constructors)) }

// Is reports whether id is the name of a service.
func Is(id string) bool { return constructors[id] != nil }

// New returns a new service. It panics if name is not one of [Names].
func New(name string) Service { return constructors[name]() }

// unknownTypeError reports a request type that a service does not support.
type unknownTypeError struct {
	Type  string   // empty if the body's type is missing or not a string
	Known []string // the types that the service supports
}

func (e *unknownTypeError) Error() string {
	return fmt.Sprintf("a request of type %q: expected %s", e.Type, strings.Join(e.Known, ", "))
}

// Value is a JSON value. It holds the original text.
type Value struct {
	Text []byte
}

// ValueOf returns the Value for text. It copies the text, so that the value
// does not keep the whole message in memory.
func ValueOf(text []byte) Value {
	if len(text) == 0 {
		text = []byte("null")
	}
	return Value{Text: slices.Clone(text)}
}

// equals compares two values by their canonical forms. It computes these only if the texts differ, because a node may
// keep a whole log in one value.
func (v Value) equals(other Value) bool {
	return bytes.Equal(v.Text, other.Text) || canonical.Of(v.Text) == canonical.Of(other.Text)
}

// Request is a request from a node to a service.
type Request struct {
	Kind            string // the request's type
	Key             string // the key in canonical form
	value, from, to Value
	create          bool
	id              []byte // msg_id as received; nil if missing
}

// Parse parses a request whose type must be one of known. It decodes only the
// fields that the type needs.
func Parse(body []byte, known ...string) (Request, error) {
	fields := make(map[string][]byte, 8)
	jsontext.EachField(body, func(name string, value []byte) { fields[name] = value })

	r := Request{id: fields["msg_id"]}
	r.Kind, _ = jsontext.Text(fields["type"])
	switch {
	case !slices.Contains(known, r.Kind):
		return r, &unknownTypeError{Type: r.Kind, Known: known}
	case r.Kind == "write":
		r.value = ValueOf(fields["value"])
	case r.Kind == "cas":
		r.from = ValueOf(fields["from"])
		r.to = ValueOf(fields["to"])
		r.create = truth(fields["create_if_not_exists"])
	}
	r.Key = canonical.Of(fields["key"])
	return r, nil
}

// truth reports whether Clojure treats a JSON value as true, which it does for
// everything except false and null.
func truth(text []byte) bool {
	return len(text) > 0 && string(text) != "false" && string(text) != "null"
}

// Reply returns the body of a reply to r. fields holds any additional JSON
// fields, each preceded by a comma. If the request has no msg_id, in_reply_to
// is null.
func (r *Request) Reply(kind, fields string) []byte {
	id := r.id
	if id == nil {
		id = []byte("null")
	}
	return fmt.Appendf(nil, `{"type":%q%s,"in_reply_to":%s}`, kind, fields, id)
}

// Fail returns the body of an error reply to r.
func (r *Request) Fail(code int, text string) []byte {
	return r.Reply("error", fmt.Sprintf(`,"code":%d,"text":%s`, code, jsontext.AppendString(nil, text)))
}
