package stored

import (
	"strings"
	"testing"
)

func TestOverwrittenChunkIsReported(t *testing.T) {
	c := newChain()
	c.text = "earlier\n"
	for _, text := range []string{"", "another text\n"} {
		if _, err := c.update(text, nil); err == nil || !strings.Contains(err.Error(), "another program writes to lin-kv") {
			t.Errorf("%q: got %v", text, err)
		}
	}
}
