package workers

import (
	"strings"
	"testing"

	"eddy/internal/remote"
)

func TestResumeRepeatsTheAccessWithoutSecrets(t *testing.T) {
	r := Sweep{on: "nats://eddy:secret@a:4222", id: "abcdefgh", access: &remote.Access{User: "eddy", Password: "secret", CA: "ca.pem"}}
	got := strings.Join(r.Resume(strings.Fields("sim kafka --bin n.wasm --seeds 9 -- -x")), " ")
	if want := "sim kafka --bin n.wasm --seeds 9 --on nats://a:4222 --nats-user eddy --nats-ca ca.pem --resume abcdefgh -- -x"; got != want {
		t.Errorf("resumed by %s, want %s", got, want)
	}
}
