package textfile

import (
	"testing"
	"testing/fstest"
)

func TestEmbeddedTextHasLFLineEndings(t *testing.T) {
	files := fstest.MapFS{"page.txt": {Data: []byte("runs\r\nList runs\r\n\r\ntext\n")}}
	if got, want := Embedded(files, "page.txt"), "runs\nList runs\n\ntext\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
