package node

import (
	"errors"
	"fmt"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
)

// Error is an error in Maelstrom's protocol, with the fields Code and Text. Maelstrom's doc/protocol.md defines the
// codes, and its Go library names them, as in [maelstrom.PreconditionFailed]. Codes of 1000 and above are free for
// other uses.
//
// A nil *Error counts as success if a [Service], a method of [Serve] or a function of package task returns it.
type Error = maelstrom.RPCError

// Errorf returns an [Error] with a formatted text.
func Errorf(code int, format string, args ...any) *Error {
	return maelstrom.NewRPCError(code, fmt.Sprintf(format, args...))
}

// Definite reports whether an error code means that the operation did not take effect and never will. Unknown codes are
// indefinite.
func Definite(code int) bool {
	_, definite := wire.ErrorCode(code)
	return definite
}

// HasCode reports whether err is an [Error] with this code.
func HasCode(err error, code int) bool {
	var coded *Error
	return errors.As(err, &coded) && coded != nil && coded.Code == code
}

// NotAMember is error code 40, as proposed in Maelstrom's pull request 101. It indicates that the node is not a member
// of the cluster and has ignored the request.
const NotAMember = 40

// toProtocolError converts cause to the error that a client receives. A panic is always a crash (13), even if its value
// is an [Error], because the request may have partly taken effect. If the request was definitely not handled, the error
// is temporarily unavailable (11).
func toProtocolError(cause error) *Error {
	var panicked *actor.PanicError
	var coded *Error
	switch {
	case errors.As(cause, &panicked):
		return Errorf(maelstrom.Crash, "%v", cause)
	case errors.As(cause, &coded) && coded != nil:
		return coded
	case errors.Is(cause, actor.ErrStopped), errors.Is(cause, actor.ErrFull):
		return Errorf(maelstrom.TemporarilyUnavailable, "%v", cause)
	case errors.Is(cause, actor.ErrTimeout):
		return Errorf(maelstrom.Timeout, "%v", cause)
	}
	return Errorf(maelstrom.Crash, "%v", cause)
}

// errorFields holds the body fields of an error reply, except for type and in_reply_to.
type errorFields struct {
	Code   int    `json:"code"`
	Text   string `json:"text"`
	Exited bool   `json:"exited,omitzero"` // the reply is a substitute for a peer; see exit_substitute.go
}

// errorBody returns the fields of err. It shortens the text, which may quote megabytes of input.
func errorBody(err *Error) errorFields {
	return errorFields{Code: err.Code, Text: nodelog.Truncate(err.Text)}
}
