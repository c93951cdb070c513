package wire

import "encoding/json"

// Raw is a JSON value that is kept byte for byte. Unmarshal sets a Raw field to nil if it is absent, and to the four
// bytes "null" if it is null.
type Raw = json.RawMessage

// Message is one line of Maelstrom's protocol, split into the fields needed for routing and the raw body.
//
// The strings do not alias the line and may be kept. Body aliases the line that was passed to Decode, so copy it if it
// must outlive the line.
type Message struct {
	Src, Dest string // ids of nodes, clients or services
	Type      string // the body's type

	MsgID        int64 // the body's msg_id, if HasMsgID is set
	InReplyTo    int64 // the body's in_reply_to, if HasInReplyTo is set
	HasMsgID     bool
	HasInReplyTo bool

	Body Raw // the body, a whole JSON object
}

// Header holds the envelope and the reserved body fields, which [AppendMessage] writes before the payload fields.
type Header struct {
	Src, Dest string
	Type      string

	MsgID        int64 // written if HasMsgID is set
	InReplyTo    int64 // written if HasInReplyTo is set
	HasMsgID     bool
	HasInReplyTo bool
}
