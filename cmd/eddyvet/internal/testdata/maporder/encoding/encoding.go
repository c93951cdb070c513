package encoding

import (
	"bytes"
	v1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"

	"eddy/actor"
)

type tree struct {
	Children []*tree
	Counts   map[string]int
}

type list struct {
	Next    *list
	Custom  custom
	Omitted map[int]bool `json:"-"`
	private map[int]bool
}

type custom map[int]bool

func (*custom) MarshalJSON() ([]byte, error) { return nil, nil } // want MarshalJSON:""

type set struct {
	seen  map[int]bool
	other actor.Ref[any]
}

var sorted = json.Deterministic(true)

func (s *set) send(encoded []byte, _ error) { s.other.Send(encoded) }

func (s *set) wrong() {
	s.send(json.Marshal(s.seen))                                    // want `reaches the message .* json.Deterministic`
	s.send(json.Marshal(&tree{}))                                   // want `reaches the message`
	s.send(json.Marshal(struct{ tree }{}))                          // want `reaches the message`
	s.send(json.Marshal(s.seen, json.Deterministic(false)))         // want `reaches the message`
	s.send(json.Marshal(s.seen, jsontext.Multiline(true)))          // want `reaches the message`
	s.send(json.Marshal(s.seen, sorted, json.Deterministic(false))) // want `reaches the message`
	s.send(json.Marshal(slices.Collect(maps.Keys(s.seen)), sorted)) // want `reaches the message .* sort the keys`
}

func (s *set) writes() {
	var whole, streamed, tokens bytes.Buffer
	_ = json.MarshalWrite(&whole, s.seen) // want `reaches the message`
	s.other.Send(whole.String())

	stream := jsontext.NewEncoder(&streamed)
	_ = json.MarshalEncode(stream, s.seen) // want `reaches the message`
	s.other.Send(streamed.String())

	encoder := jsontext.NewEncoder(&tokens)
	for key := range s.seen { // want `reaches the message`
		_ = encoder.WriteToken(jsontext.Int(int64(key)))
	}
	s.other.Send(tokens.String())
}

func (s *set) correct(options ...json.Options) {
	s.send(v1.Marshal(s.seen))
	s.send(json.Marshal(s.seen, json.Deterministic(true)))
	s.send(json.Marshal(s.seen, sorted, jsontext.Multiline(true)))
	s.send(json.Marshal(s.seen, json.JoinOptions(sorted)))
	s.send(json.Marshal(s.seen, v1.DefaultOptionsV1()))
	s.send(json.Marshal(s.seen, options...))
	s.send(json.Marshal(list{}))

	var buffer bytes.Buffer
	encoder := jsontext.NewEncoder(&buffer, sorted)
	_ = json.MarshalEncode(encoder, s.seen)
	s.other.Send(buffer.String())

	encoded, err := json.Marshal(s.seen)
	s.other.Send(err)
	s.other.Send(len(encoded))

	value := jsontext.Value(encoded)
	_ = value.Canonicalize()
	s.other.Send(value)
}
