package checker

import (
	"strings"
	"testing"

	"eddy/workload/history"
)

func TestAPanicBesideACheckIsAnErrorOfTheCheck(t *testing.T) {
	c := Checker{Fs: []string{"read"}, Check: func(history.History, history.Pairing, Options) (WorkloadResults, []Witness, error) {
		result := Beside(func() WorkloadResults { panic("no such key") })
		return result(), nil, nil
	}}
	_, err := c.Results("register", nil, Options{})
	if err == nil || !strings.Contains(err.Error(), "the checker of workload register panicked: no such key at ") || !strings.Contains(err.Error(), "beside_test.go:") {
		t.Errorf("got the error %v, want one with the checker's panic and its position", err)
	}
	if n := Beside(func() int { return 7 })(); n != 7 {
		t.Errorf("got %v, want 7", n)
	}
}
