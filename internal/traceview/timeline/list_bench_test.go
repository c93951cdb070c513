package timeline_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// BenchmarkListLogLines lists 750,000 plain lines of a node on Maelstrom's library, three for each request.
func BenchmarkListLogLines(b *testing.B) {
	const requests, stamp = 250_000, "2025/01/01 00:00:00"
	var log, times, journal bytes.Buffer
	for i := 1; i <= requests; i++ {
		request := fmt.Sprintf(`{"type":"echo","msg_id":%d}`, i)
		reply := fmt.Sprintf(`{"in_reply_to":%d,"type":"echo_ok"}`, i)
		at := i * 100_000

		fmt.Fprintf(&log, "%s Received {c1 n0 %s}\n", stamp, request)
		fmt.Fprintf(&log, "%[1]s decoded request %[2]d\n%[1]s INFO stored value=%[2]d\n%[1]s replying to c1\n", stamp, i)
		fmt.Fprintf(&log, `%s Sent {"src":"n0","dest":"c1","body":%s}`+"\n", stamp, reply)
		fmt.Fprintf(&times, "%d 5\n", at+10)

		fmt.Fprintf(&journal, `{"time":%d,"type":"send","id":%d,"src":"c1","dest":"n0","body":%s}`+"\n", at, 2*i, request)
		fmt.Fprintf(&journal, `{"time":%d,"type":"recv","id":%d,"src":"c1","dest":"n0"}`+"\n", at, 2*i)
		fmt.Fprintf(&journal, `{"time":%d,"type":"send","id":%d,"src":"n0","dest":"c1","body":%s}`+"\n", at+20, 2*i+1, reply)
		fmt.Fprintf(&journal, `{"time":%d,"type":"recv","id":%d,"src":"n0","dest":"c1"}`+"\n", at+20, 2*i+1)
	}

	dir := b.TempDir()
	files := map[string]*bytes.Buffer{"node-logs/n0.log": &log, "log-times/n0.txt": &times, trace.MessagesFile: &journal}
	for name, text := range files {
		path := filepath.Join(dir, name)
		_ = os.Mkdir(filepath.Dir(path), 0o755)
		if err := os.WriteFile(path, text.Bytes(), 0o644); err != nil {
			b.Fatal(err)
		}
	}

	b.ReportAllocs()
	for b.Loop() {
		run, err := trace.Open(dir)
		if err == nil {
			err = timeline.List(io.Discard, model.Of(run), trace.Filter{Event: timeline.Logged}, 0, false)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
}
