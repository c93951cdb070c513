package picture

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
)

const ms = time.Millisecond

// relayed returns a page with three nodes. n1 gets a value from a client and
// forwards it to n2 and n10. The message to n10 is lost in a partition.
func relayed() *Page {
	p := &Page{Title: "a <b> & c", Verdict: Verdict{Word: "invalid", Reason: "1 value lost"}, End: time.Second}
	p.Hop(Hop{Message: "n1/2", From: Lane{"n1", "stdout"}, To: Lane{"n10", "stdin"}, Sent: 11 * ms, Lost: true, Why: "partition"})
	p.Hop(Hop{Message: "n1/1", From: Lane{"n1", "stdout"}, To: Lane{"n2", "stdin"}, Sent: 10 * ms, Got: 110 * ms})
	p.Hop(Hop{Message: "c1/1", From: Lane{Clients, "c1"}, To: Lane{"n1", "stdin"}, Sent: 9 * ms, Got: 9 * ms})
	p.Event(Event{At: 9 * ms, Lane: Lane{"n1", "gossip"}, Kind: "receive", Message: "c1/1", Depth: 1, Text: "+value 42"})
	p.Message(Message{ID: "n1/1", Type: "gossip", Cause: "c1/1"})
	p.Message(Message{ID: "n1/2", Type: "gossip", Cause: "c1/1", Body: `{"values":[42]}`})
	p.Message(Message{ID: "c1/1", Type: "broadcast", Body: `{"message":42}`})
	p.Shade(Shade{Kind: "partition", From: 5 * ms, To: 20 * ms, Label: "n10 alone"})
	p.Shade(Shade{Kind: "pause", From: 5 * ms, To: 20 * ms, Nodes: []string{"n2", "n99"}, Label: "paused"})
	return p
}

// read decodes the overview and the parts that are embedded in a page.
func read(t *testing.T, html string) (o overview, parts []packedPart) {
	t.Helper()
	for i, data := range strings.Split(html, ` type="text/plain">`)[1:] {
		data, _, _ = strings.Cut(data, "<")
		unzipped, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(data)))
		if err != nil {
			t.Fatal(err)
		}
		var into any = &o
		if i > 0 {
			parts = append(parts, packedPart{})
			into = &parts[i-1]
		}
		if err := json.NewDecoder(unzipped).Decode(into); err != nil {
			t.Fatal(err)
		}
	}
	return o, parts
}

func written(t *testing.T, p *Page) string {
	t.Helper()
	var html strings.Builder
	if err := p.Write(&html); err != nil {
		t.Fatal(err)
	}
	return html.String()
}

func TestLanesAreInTheOrderInWhichPeopleCount(t *testing.T) {
	o, _ := read(t, written(t, relayed()))
	var got []string
	for _, n := range o.Nodes {
		got = append(got, n.Name+":"+strings.Join(n.Actors, ","))
	}
	if text := strings.Join(got, " "); text != "clients:c1 n1:stdin,gossip,stdout n2:stdin n10:stdin" {
		t.Errorf("the lanes are %s", text)
	}
	if len(o.Shades) != 2 || len(o.Shades[0].Nodes) != 0 || !slices.Equal(o.Shades[1].Nodes, []int{2}) {
		t.Errorf("shades are %+v", o.Shades)
	}
}

func TestPackedPageTellsWhatLedToWhat(t *testing.T) {
	_, parts := read(t, written(t, relayed()))
	k := parts[0]
	if !slices.IsSorted(k.Hops.Sent) || k.Hops.Sent[0] != 9000 {
		t.Errorf("hops are sent at %v µs", k.Hops.Sent)
	}
	id := func(m int) string { return k.Strings[k.Messages.ID[m]] }
	for m := range k.Messages.ID {
		cause := k.Messages.Cause[m]
		switch {
		case id(m) == "c1/1" && cause >= 0, id(m) != "c1/1" && (cause < 0 || id(cause) != "c1/1"):
			t.Errorf("the cause of %s is number %d", id(m), cause)
		}
	}
	lost := slices.Index(k.Hops.Got, -1)
	if lost < 0 || id(k.Hops.Message[lost]) != "n1/2" || k.Strings[k.Hops.Why[lost]] != "partition" {
		t.Errorf("of hops that are got at %v, number %d is the lost one", k.Hops.Got, lost)
	}
}

func TestPageEscapesItsTitleAndNeedsNothingElse(t *testing.T) {
	html := written(t, relayed())
	if html != written(t, relayed()) {
		t.Error("the same calls make two different pages")
	}
	if !strings.Contains(html, "<title>a &lt;b&gt; &amp; c</title>") {
		t.Error("the title is not there, or not escaped")
	}
	for _, foreign := range []string{`src="`, `href="http`, "@import"} {
		if strings.Contains(html, foreign) {
			t.Errorf("the page wants something from elsewhere: %s", foreign)
		}
	}
}

func TestALongRunIsInParts(t *testing.T) {
	const hops = 2*partEvents + 1
	var p Page
	for i := range hops {
		p.Hop(Hop{Message: fmt.Sprint("n1/", i), From: Lane{"n1", "stdout"}, To: Lane{"n2", "stdin"}, Sent: time.Duration(i) * ms, Got: time.Duration(i+1) * ms})
	}
	o, parts := read(t, written(t, &p))
	if p.Events() != hops || len(parts) != 3 || len(o.Parts) != 3 || o.Parts[1].From != partEvents*1000 || o.Parts[1].To != 2*partEvents*1000 {
		t.Fatalf("%d events in %d parts: %+v", p.Events(), len(parts), o.Parts)
	}
	sent := 0
	for _, n := range o.Traffic.Sent {
		sent += n
	}
	if sent != hops || len(parts[2].Hops.Sent) != 1 {
		t.Errorf("the traffic has %d messages, the last part %d", sent, len(parts[2].Hops.Sent))
	}
}

func TestLostAndLateValuesComeFirst(t *testing.T) {
	var p Page
	learn := func(value, node string, at time.Duration) {
		p.Event(Event{At: at, Lane: Lane{Node: node}, Kind: "state"})
		p.Holds(node, value, at, true)
	}
	for i, value := range []string{"quick", "late", "lost", "killed"} {
		at := time.Duration(i) * 10 * ms
		learn(value, "n1", at)
		if value != "lost" {
			learn(value, "n2", at+map[string]time.Duration{"late": 9 * ms}[value]+ms)
		}
	}
	for _, value := range []string{"quick", "late", "killed"} { // n2 restarts.
		p.Holds("n2", value, 40*ms, false)
	}
	for _, value := range []string{"quick", "late"} { // n2 recovers these values from its disk.
		learn(value, "n2", 40*ms)
	}
	p.Verdict.Values = []string{"killed"}
	o, _ := read(t, written(t, &p))
	var got []string
	for _, v := range o.Values.Rows {
		got = append(got, fmt.Sprint(v.Value, v.Lost, v.At, v.Has))
	}
	want := "killedtrue [30000 31000 40000] [1 2 1]|losttrue [20000] [1]|latefalse [10000 20000 40000] [1 2 2]|quickfalse [0 1000 40000] [1 2 2]"
	if text := strings.Join(got, "|"); text != want {
		t.Errorf("the values are %s\nnot %s", text, want)
	}
}

func TestAnEmptyPageHasEmptyColumns(t *testing.T) {
	for _, content := range []any{new(Page).overview(nil), packedPart{}} {
		zipped, err := compressed(content)
		if err != nil {
			t.Fatal(err)
		}
		text := &strings.Builder{}
		if unzipped, err := gzip.NewReader(bytes.NewReader(zipped)); err != nil {
			t.Fatal(err)
		} else if _, err := io.Copy(text, unzipped); err != nil || text.Len() == 0 || strings.Contains(text.String(), "null") {
			t.Errorf("got %s, %v, want data without null", text, err)
		}
	}
}

// BenchmarkWrite writes a page of a hundred thousand arrows and ticks.
func BenchmarkWrite(b *testing.B) {
	var out bytes.Buffer
	for b.Loop() {
		var p Page // A page packs its parts while they are added, and can be written only once.
		for i := range 50_000 {
			at := time.Duration(i) * 600 * time.Microsecond
			from, to := Lane{fmt.Sprint("n", i%25), "stdout"}, Lane{fmt.Sprint("n", (i*7+1)%25), "stdin"}
			id := fmt.Sprint(from.Node, "/", i)
			p.Message(Message{ID: id, Type: "gossip", Body: fmt.Sprintf(`{"type":"gossip","values":[%d]}`, i)})
			p.Hop(Hop{Message: id, From: from, To: to, Sent: at, Got: at + 100*ms})
			p.Event(Event{At: at + 100*ms, Lane: to, Kind: "receive", Message: id, Depth: 1})
		}

		out.Reset()
		if err := p.Write(&out); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(out.Len())/1e6, "MB")
}
