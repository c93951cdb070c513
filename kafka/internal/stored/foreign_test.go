package stored

import (
	"strings"
	"testing"
)

func TestOverwrittenChunkIsReported(t *testing.T) {
	const want = "another program writes to lin-kv"
	c := newChain()
	c.text = "earlier\n"
	for _, text := range []string{"", "another text\n"} {
		if _, err := c.update(text, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got the error %v, want %q", text, err, want)
		}
	}
}
