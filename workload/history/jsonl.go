package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"eddy/internal/nodekit/canonical"
)

// jsonLine returns a line of history.jsonl if it is valid JSON. For any other line, such as one truncated by a crash,
// it returns an error that describes what was expected.
func jsonLine(line []byte) (json.RawMessage, error) {
	if !canonical.IsJSON(line) {
		return nil, invalidLine(line)
	}
	return line, nil
}

// TruncatedError reports an incomplete line. If it is the last line of a file, it was being written when the disk
// filled up or the writer was killed.
type TruncatedError struct {
	End  string // the last bytes of the line
	Last bool   // this is the last line of the file
}

// Error quotes the end of the truncated line.
func (e *TruncatedError) Error() string {
	return fmt.Sprintf("the line is truncated after %s : expected a complete JSON object", e.End)
}

// invalidLine returns the error for a line that is not JSON. A truncated line, left by a killed writer, has its own
// message.
func invalidLine(line []byte) error {
	var value json.RawMessage
	err := json.NewDecoder(bytes.NewReader(line)).Decode(&value)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return &TruncatedError{End: string(tail(line))}
	}
	return fmt.Errorf("the line is not JSON (%w): expected one operation, such as "+
		"{\"index\":0,\"time\":0,\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"value\":null}", err)
}

func tail(line []byte) []byte {
	line = bytes.TrimRight(line, "\r\n")
	return line[max(0, len(line)-excerptBytesMax/2):]
}
