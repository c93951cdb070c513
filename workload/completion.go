package workload

import (
	"encoding/json"
	"fmt"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/workload/history"
)

// Completion is the result of an operation.
type Completion struct {
	Type  history.Type // one of history.OK, history.Fail and history.Info
	Value json.RawMessage
	List  history.List    // replaces Value for long lists; see [history.Op]
	Error json.RawMessage // the error as recorded in the history; nil if Type is OK
	Extra json.RawMessage // additional data from the reply; see [history.Op]
	// Malformed is set if the outcome is unknown because of a malformed reply.
	Malformed *MalformedError
	// Remark describes a reply that is unusual but accepted. It is printed after the node's name, so it starts with a
	// verb, as in "answered a ...". Unless it mentions Maelstrom, the report adds that Maelstrom accepts the reply.
	Remark string
}

// Complete returns the completion of an operation that received the reply r.
func (w *Workload) Complete(inv Invocation, r Reply) Completion {
	c := w.Call(inv.F)
	if r.Type == "error" {
		return w.Failed(inv, c, ParseError(r))
	}

	field, err := c.Reply.Take(r)
	if err != nil {
		return Malformed(inv, err.(*MalformedError))
	}
	if c.Alters != nil {
		if altered := c.Alters(inv.Value, field); altered != "" {
			err := &MalformedError{Body: r.body, Want: c.Reply, Faults: []string{altered}, Altered: true}
			return Malformed(inv, err)
		}
	}

	done := Completion{Type: history.OK, Value: inv.Value}
	if c.Remarks != nil {
		done.Remark = c.Remarks(inv.Value, field)
	}
	switch {
	case c.Whole:
		done.Value = r.body
	case c.Reply.Field != "":
		done.Value = field
	}
	return done
}

// Malformed returns the completion of an operation that received a malformed reply. Its outcome is unknown.
func Malformed(inv Invocation, err *MalformedError) Completion {
	return Completion{Type: history.Info, Value: inv.Value, Error: indeterminate(err.Error()), Malformed: err}
}

// Failed returns the completion of an operation that received an error reply.
func (w *Workload) Failed(inv Invocation, c *Call, e RPCError) Completion {
	done := Completion{Type: history.Info, Value: inv.Value}
	if w.ErrorsIndeterminate {
		done.Error = indeterminate(e.Error())
		return done
	}
	if e.Definite() || c.Idempotent {
		done.Type = history.Fail
	}

	text := e.Text
	if text == nil {
		text = json.RawMessage("null")
	}
	done.Error = strconv.AppendQuote([]byte("["), e.Name())
	done.Error = append(done.Error, ',')
	done.Error = append(done.Error, text...)
	done.Error = append(done.Error, ']')
	return done
}

// TimedOut returns the completion of an operation that received no reply in time.
func (w *Workload) TimedOut(inv Invocation) Completion {
	done := Completion{Type: history.Info, Value: inv.Value, Error: json.RawMessage(`"net-timeout"`)}
	if w.ErrorsIndeterminate {
		done.Error = indeterminate("no reply within the client's timeout")
	} else if w.Call(inv.F).Idempotent {
		done.Type = history.Fail
	}
	return done
}

// indeterminate formats the error of an operation with an unknown outcome, in the style of Jepsen's histories.
func indeterminate(why string) json.RawMessage {
	return jsontext.AppendString(nil, "indeterminate: "+why)
}

// RPCError is a reply of type "error".
type RPCError struct {
	Code json.RawMessage // the error code; nil if the reply has none
	Text json.RawMessage // the error message; nil if the reply has none
}

// ParseError parses a reply of type "error". All of its fields are optional.
func ParseError(r Reply) RPCError {
	var e RPCError
	jsontext.EachField(r.body, func(name string, value []byte) {
		switch name {
		case "code":
			e.Code = value
		case "text":
			e.Text = value
		}
	})
	return e
}

// Name returns Maelstrom's name for the code, or "unknown".
func (e RPCError) Name() string {
	name, _ := e.meaning()
	return name
}

// Definite reports whether the error guarantees that the operation did not and will not take effect.
func (e RPCError) Definite() bool {
	_, definite := e.meaning()
	return definite
}

func (e RPCError) meaning() (name string, definite bool) {
	code, err := strconv.Atoi(string(e.Code))
	if err != nil {
		return "unknown", false
	}
	return wire.ErrorCode(code)
}

// Error returns the error's code, name and text.
func (e RPCError) Error() string {
	text := ""
	if len(e.Text) > 0 {
		text = ": " + jsontext.Abbreviate(e.Text, 200)
	}
	code := "without a code"
	if len(e.Code) > 0 {
		code = string(e.Code)
	}
	return fmt.Sprintf("error %s (%s)%s", code, e.Name(), text)
}
