package codec

import (
	stdjson "encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"

	"eddy/actor/node/wire"

	"github.com/bytedance/sonic"
	gojson "github.com/goccy/go-json"
	segmentio "github.com/segmentio/encoding/json"
)

// message is what every decoder has to bring out of a line.
type message struct {
	Src, Dest, Type  string
	MsgID, InReplyTo int64
	Body             []byte
}

// decoder is one way to read a line: the envelope and the body's header.
type decoder struct {
	name   string
	decode func(line []byte, m *message) error
}

// envelope and header are the structs for the libraries that decode into structs.
type envelope struct {
	Src  string             `json:"src"`
	Dest string             `json:"dest"`
	Body stdjson.RawMessage `json:"body"`
}

type header struct {
	Type      string `json:"type"`
	MsgID     int64  `json:"msg_id"`
	InReplyTo int64  `json:"in_reply_to"`
}

func (m *message) fill(e *envelope, h *header) {
	*m = message{e.Src, e.Dest, h.Type, h.MsgID, h.InReplyTo, e.Body}
}

// twice decodes the envelope with the body raw, then the body's header: what every library of the Unmarshal kind
// allows.
func twice(unmarshal func([]byte, any) error) func([]byte, *message) error {
	return func(line []byte, m *message) error {
		var e envelope
		var h header
		if err := unmarshal(line, &e); err != nil {
			return err
		}
		if err := unmarshal(e.Body, &h); err != nil {
			return err
		}
		m.fill(&e, &h)
		return nil
	}
}

// sonicAPI is sonic with every check it offers.
var sonicAPI = sonic.Config{ValidateString: true, UseUnicodeErrors: true, CopyString: true, CaseSensitive: true}.Froze()

var decoders = []decoder{
	{"eddy-wire", wireDecoder()},
	{"encoding/json", twice(stdjson.Unmarshal)},
	{"json-v2", decodeV2},
	{"sonic", twice(sonicAPI.Unmarshal)},
	{"goccy", twice(func(b []byte, v any) error { return gojson.Unmarshal(b, v) })},
	{"segmentio", twice(func(b []byte, v any) error {
		_, err := segmentio.Parse(b, v, segmentio.DontCopyRawMessage|segmentio.DontMatchCaseInsensitiveStructFields)
		return err
	})},
}

func wireDecoder() func([]byte, *message) error {
	var d wire.Decoder
	return func(line []byte, m *message) error {
		w, err := d.Decode(line)
		*m = message{w.Src, w.Dest, w.Type, w.MsgID, w.InReplyTo, w.Body}
		return err
	}
}

var lastWins = jsontext.AllowDuplicateNames(true)

// decodeV2 is encoding/json/v2 with the body as a jsontext.Value.
func decodeV2(line []byte, m *message) error {
	var e struct {
		Src  string         `json:"src"`
		Dest string         `json:"dest"`
		Body jsontext.Value `json:"body"`
	}
	var h header
	if err := jsonv2.Unmarshal(line, &e, lastWins); err != nil {
		return err
	}
	if err := jsonv2.Unmarshal(e.Body, &h, lastWins); err != nil {
		return err
	}
	*m = message{e.Src, e.Dest, h.Type, h.MsgID, h.InReplyTo, e.Body}
	return nil
}
