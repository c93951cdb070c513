package workload

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/workload/history"
)

// Kind describes the JSON type of a field in a reply.
type Kind struct {
	Form   string // placeholder that [Schema.String] shows for the value
	Not    string // name of the type in error messages, such as "a list"
	Admits func(value []byte) bool
}

// These are the most common kinds of field. As in Maelstrom, a List may be null, which means an empty list.
var (
	Any     = &Kind{"...", "", func([]byte) bool { return true }}
	List    = &Kind{"[...]", "a list", IsList}
	Integer = &Kind{"an integer", "an integer", jsontext.IsWhole}
)

// IsList reports whether a value is a list or null.
func IsList(value []byte) bool { return value[0] == '[' || string(value) == "null" }

// Schema describes the fields of a reply: type, in_reply_to, an optional msg_id, and at most one other field. As in
// Maelstrom, no further fields are allowed.
type Schema struct {
	Type  string
	Field string // name of the other field; empty if there is none
	Kind  *Kind
}

// String describes the schema for error messages.
func (s Schema) String() string {
	field := ""
	if s.Field != "" {
		field = fmt.Sprintf(", %q: %s", s.Field, s.Kind.Form)
	}
	return fmt.Sprintf(`{"type": %q%s, "in_reply_to": ...}, with an optional integer "msg_id" and nothing else`,
		s.Type, field)
}

// Reply is the body of a reply, with the fields that are common to all replies already parsed.
type Reply struct {
	Type      string
	InReplyTo int64
	Answers   bool // whether the body has an integer in_reply_to
	// MsgID and Answered are the raw values of msg_id and in_reply_to. Each is nil if the field is missing.
	MsgID, Answered json.RawMessage
	// Lacks describes the prefix of a long list that was removed from the body to save memory. Only clients and
	// recorders that support [history.Op.List] receive such shortened replies.
	Lacks history.Shortened
	body  []byte
}

// Body returns the JSON body of the reply, without the part that Lacks describes.
func (r Reply) Body() []byte { return r.body }

// Whole returns the reply as the node sent it, with any omitted part restored.
func (r Reply) Whole() Reply {
	if r.Lacks.Bytes == 0 {
		return r
	}
	return ParseReply(jsontext.Field(r.Lacks.Whole(), "body"))
}

// ParseReply parses a body, which must be a valid JSON object.
func ParseReply(body []byte) Reply {
	r := Reply{body: body}
	jsontext.EachField(body, func(name string, value []byte) {
		switch name {
		case "type":
			r.Type, _ = jsontext.Text(value)
		case "msg_id":
			r.MsgID = value
		case "in_reply_to":
			r.Answered = value
			n, err := strconv.ParseInt(string(value), 10, 64)
			r.InReplyTo = n
			r.Answers = err == nil
		}
	})
	return r
}

// MalformedError describes how a reply differs from its schema.
type MalformedError struct {
	Body   []byte
	Want   Schema
	Faults []string
	// Altered is set if the reply matches the schema, but its operations differ from those in the request.
	Altered bool
}

// Error describes the reply, the schema and the differences between them.
func (e *MalformedError) Error() string {
	if e.Altered {
		return alteredPrefix + strings.Join(e.Faults, "; ")
	}
	return fmt.Sprintf("malformed reply %s: expected %s; %s",
		jsontext.Abbreviate(e.Body, 200), e.Want, strings.Join(e.Faults, "; "))
}

// Take validates a reply against the schema and returns the value of the schema's Field, if it has one. Any error is a
// [*MalformedError].
func (s Schema) Take(r Reply) (json.RawMessage, error) {
	var field json.RawMessage
	var faults []string
	seen := make([]string, 0, 4)
	jsontext.EachField(r.body, func(name string, value []byte) {
		seen = append(seen, name)
		switch {
		case name == "type":
			if r.Type != s.Type {
				faults = append(faults, fmt.Sprintf(`"type" is %s`, jsontext.Abbreviate(value, 40)))
			}
		case name == s.Field:
			field = value
			if !s.Kind.Admits(value) {
				fault := fmt.Sprintf("%q is %s, not %s", name, jsontext.Abbreviate(value, 40), s.Kind.Not)
				faults = append(faults, fault)
			}
		case name == "msg_id" || name == "in_reply_to":
			if !jsontext.IsWhole(value) {
				faults = append(faults, fmt.Sprintf("%q is %s, not an integer", name, jsontext.Abbreviate(value, 40)))
			}
		default:
			faults = append(faults, fmt.Sprintf("%q is not an allowed field", name))
		}
	})

	for _, name := range []string{"type", s.Field, "in_reply_to"} {
		if name != "" && !slices.Contains(seen, name) {
			faults = append(faults, fmt.Sprintf("%q is missing", name))
		}
	}

	if len(faults) > 0 {
		return nil, &MalformedError{Body: r.body, Want: s, Faults: faults}
	}
	return field, nil
}
