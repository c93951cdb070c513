package report

import "testing"

func TestHeaderQuotesArguments(t *testing.T) {
	m := Meta{Flags: []string{"--actions", "2s cut n0 n1,n2; 5s heal", "--bin", "./it's"}}
	if got, want := m.flagLine(), `--actions '2s cut n0 n1,n2; 5s heal' --bin './it'\''s'`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
