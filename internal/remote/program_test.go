//go:build check

package remote

import (
	"bytes"
	"strings"
	"testing"
)

func TestAProgramIsTakenByItsHashOnly(t *testing.T) {
	t.Parallel()
	s := must(StartServer(ServerOptions{Listen: "127.0.0.1:0", Data: t.TempDir(), User: "eddy", Password: "p"}))(t)
	t.Cleanup(s.Close)
	c := must(Connect(Access{URL: s.URL(), User: "eddy", Password: "p"}))(t) // confined to Eddy's subjects
	t.Cleanup(c.Close)
	program := bytes.Repeat([]byte("\x00asm"), 1<<18) // a megabyte, more than a message holds
	hash := must(c.PutProgram(t.Context(), program))(t)
	if again := must(c.PutProgram(t.Context(), program))(t); again != hash {
		t.Errorf("the second upload has the hash %v, want %v", again, hash)
	}
	if got := must(c.Program(t.Context(), hash))(t); !bytes.Equal(got, program) {
		t.Errorf("%d bytes come back", len(got))
	}
	store := must(c.programs(t.Context()))(t)
	must(store.PutBytes(t.Context(), hash, []byte("another")))(t)
	if _, err := c.Program(t.Context(), hash); err == nil || !strings.Contains(err.Error(), "has a different hash") {
		t.Errorf("got the error %v, want one that says that the hash differs", err)
	}
	// Uploading the program again repairs the stored copy.
	must(c.PutProgram(t.Context(), program))(t)
	if got := must(c.Program(t.Context(), hash))(t); !bytes.Equal(got, program) {
		t.Errorf("%d bytes come back", len(got))
	}
	for want, hash := range map[string]string{"is not a SHA-256 hash": "../../etc/passwd", "does not have the program": strings.Repeat("0", 64)} {
		if _, err := c.Program(t.Context(), hash); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one that contains %q", err, want)
		}
	}
	if _, err := c.PutProgram(t.Context(), make([]byte, programBytesMax+1)); err == nil || !strings.Contains(err.Error(), "workers accept up to 64") {
		t.Errorf("got the error %v, want one that names the size that workers accept", err)
	}
}
