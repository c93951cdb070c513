package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"testing"
)

func TestReaderReadsWhatWriterWrote(t *testing.T) {
	var text bytes.Buffer
	w := NewWriter(&text)
	if err := errors.Join(w.Write(Op{Type: OK, F: "read", Value: json.RawMessage("[1,\n2]")}), w.Flush()); err != nil {
		t.Fatal(err)
	}
	r := NewReader(&text, "history.jsonl")
	if op, err := r.Next(); err != nil || op.F != "read" || string(op.Value) != "[1,2]" {
		t.Errorf("got %+v, %v, want a read of [1,2]", op, err)
	}
	if _, err := r.Next(); !errors.Is(err, io.EOF) {
		t.Errorf("after the last operation: %v", err)
	}
}
