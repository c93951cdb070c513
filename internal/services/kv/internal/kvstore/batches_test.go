package kvstore

import "testing"

func TestTruncatedBatchIsAnError(t *testing.T) {
	whole := Batch{Floor: 1, Commands: []Command{{Op: OpTxn, To: []byte(`"a command"`), Serial: 1}}}.Encode()
	if _, err := decodeBatch(whole[:len(whole)-1]); err == nil {
		t.Error("a truncated batch was decoded")
	}
}
