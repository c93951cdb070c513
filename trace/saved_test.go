package trace_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/trace"
)

func TestAJournalThatAnEditorSavedIsTheSame(t *testing.T) {
	const journal = `{"time":0,"type":"send","id":5,"src":"n0","dest":"n1","body":{"type":"gossip","values":[1]}}
{"time":9,"type":"recv","id":5,"src":"n0","dest":"n1"}
`
	read := func(text string) (kinds []trace.MessageKind, err error) {
		path := filepath.Join(t.TempDir(), trace.MessagesFile)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		r := &trace.Run{Messages: path}
		err = r.EachMessage(func(m *trace.Message) error {
			kinds = append(kinds, m.Kind)
			if m.ID != 5 || m.Dest != "n1" || m.Kind == trace.MessageReceived && m.At != 9 {
				t.Errorf("%q: got %+v, want message 5 to n1, received at 9", text, m)
			}
			return nil
		})
		return kinds, err
	}
	for name, text := range map[string]string{
		"carriage returns and feeds": strings.ReplaceAll(journal, "\n", "\r\n"),
		"carriage returns":           strings.ReplaceAll(journal, "\n", "\r"),
		"byte-order mark":            "\ufeff" + journal,
		"spaces":                     strings.NewReplacer(`":`, `" : `, `,"`, `, "`).Replace(journal),
	} {
		if kinds, err := read(text); err != nil || len(kinds) != 2 {
			t.Errorf("%s: got %v, %v, want 2 kinds", name, kinds, err)
		}
	}
	if _, err := read("[" + strings.ReplaceAll(journal, "\n", ",") + "]"); err == nil || !strings.Contains(err.Error(), "contains no messages") {
		t.Errorf("a list: %v", err)
	}
}
