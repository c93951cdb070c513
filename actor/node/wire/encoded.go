package wire

import "fmt"

// Encoded holds the payload fields of a message body, already encoded and validated. It is an [Appender] that may be
// sent any number of times, from any number of goroutines.
type Encoded []byte

// Encode encodes fields as [AppendMessage] would. The result shares no memory with fields.
func Encode(fields any) (Encoded, error) {
	encoded, err := appendFields(nil, fields)
	if err != nil {
		return nil, fmt.Errorf("fields cannot be encoded: %w", err)
	}
	if len(encoded) == 0 {
		return nil, nil
	}
	return Encoded(encoded[1:]), nil // without the comma that follows the header
}

// AppendFields implements [Appender].
func (e Encoded) AppendFields(dst []byte) []byte { return append(dst, e...) }
