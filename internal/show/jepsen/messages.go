package jepsen

import (
	"cmp"
	_ "embed"
	"errors"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
	"eddy/internal/base/prose"
	"eddy/internal/chart"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload"
)

// eventsMax is the maximum number of sends and receives that messages.svg
// shows. As in Maelstrom, it shows the first ones.
const eventsMax = 10_000

// These are the dimensions of messages.svg, in pixels or rows. Each event has
// its own row.
const (
	diagramPx = 1200.0
	rowPx     = 20.0
	topRows   = 3
	namesRows = 50 // number of rows after which the node names are repeated
)

type arrow struct {
	src, dest string
	sent      int // row in which the message was sent
	received  int // row in which it was received; 0 if it was not
	body      string
}

var errEnough = errors.New("enough events")

// arrowHead defines the marker at the end of each arrow.
const arrowHead = `<defs><marker id="head" orient="auto" markerWidth="8" markerHeight="6" refX="8" refY="3">` +
	`<path d="M0 0L8 3L0 6z" fill="context-stroke"/></marker></defs>`

// writeMessages writes messages.svg, which has a column for each node and
// arrows for the first messages of the run. Time runs from top to bottom.
func writeMessages(w io.Writer, dir string) error {
	run := model.Open(dir)
	if err := run.Err(); err != nil {
		return err
	}

	var arrows []*arrow
	byID := map[int64]*arrow{}
	rows := 0
	err := run.Files().EachMessage(func(m *trace.Message) error {
		if rows == eventsMax {
			return errEnough
		}
		switch m.Kind {
		case trace.MessageSent:
			a := &arrow{src: m.Src, dest: m.Dest, sent: rows, body: string(m.Body)}
			arrows = append(arrows, a)
			byID[m.ID] = a
		case trace.MessageReceived:
			if byID[m.ID] != nil {
				byID[m.ID].received = rows
			}
		}
		rows++
		return nil
	})
	if err != nil && !errors.Is(err, errEnough) {
		return err
	}

	var d diagram
	for _, a := range arrows {
		d.add(a.src)
		d.add(a.dest)
	}
	slices.SortFunc(d.nodes, compareNodes)

	height := rowPx * float64(rows+topRows+2)
	d.page.Open(diagramPx, height, "The first messages of a run, from top to bottom", chart.Style(messagesStyle))
	d.page.Print(arrowHead + "\n")
	for _, node := range d.nodes {
		d.page.Line("grid", d.x(node), d.y(0), d.x(node), d.y(rows))
		for row := 0; row <= rows; row += namesRows {
			d.page.Text("middle faint", d.x(node), d.y(row)-rowPx, node)
		}
	}

	for _, a := range arrows {
		d.draw(a)
	}
	if errors.Is(err, errEnough) {
		d.page.Text("middle", diagramPx/2, d.y(rows)+rowPx, "The run continues. eddy trace shows all messages.")
	}
	_, err = d.page.WriteTo(w)
	return err
}

//go:embed messages.css
var messagesStyle string

// These style sheet classes set the colours of messages. Messages between nodes
// have no class.
const (
	ofClients = "k5"
	ofErrors  = "k3"
)

type diagram struct {
	page  chart.Page
	nodes []string
}

func (d *diagram) add(node string) {
	if !slices.Contains(d.nodes, node) {
		d.nodes = append(d.nodes, node)
	}
}

func (d *diagram) x(node string) float64 {
	return diagramPx * (float64(slices.Index(d.nodes, node)) + 0.5) / float64(len(d.nodes))
}

func (d *diagram) y(row int) float64 { return rowPx * float64(row+topRows) }

// These constants limit the length of an arrow's label and tooltip.
const (
	labelBytesMax  = 48
	bubbleBytesMax = 400
	letterPx       = 6.0
)

func (d *diagram) draw(a *arrow) {
	typ := workload.ParseReply([]byte(a.body)).Type
	class := ""
	switch {
	case typ == "error":
		class = ofErrors
	case wire.IsClient(a.src) || wire.IsClient(a.dest):
		class = ofClients
	}

	x1 := d.x(a.src)
	y1 := d.y(a.sent)
	x2 := d.x(a.dest)
	y2 := d.y(a.received)
	if a.received == 0 { // The message was lost, or still in flight at the end.
		class += " lost"
		x2 = (x1 + x2) / 2
		y2 = y1 + rowPx/2
	}

	fitting := int(math.Hypot(x2-x1, y2-y1) / letterPx)
	label := prose.Truncate(typ+" "+fieldsOf(a.body), max(len(typ), min(labelBytesMax, fitting)))
	angle := math.Atan2(y2-y1, x2-x1) * 180 / math.Pi
	if angle > 90 {
		angle -= 180 // Keep the text from being upside down.
	}

	tooltip := a.src + " → " + a.dest + " " + prose.Truncate(a.body, bubbleBytesMax)
	d.page.Printf("<g class=\"%s\"><title>%s</title><path d=\"M%s %sL%s %s\" marker-end=\"url(#head)\"/>",
		strings.TrimSpace(class), chart.Escaped(tooltip), chart.Px(x1), chart.Px(y1), chart.Px(x2), chart.Px(y2))
	d.page.Printf("<text class=\"label middle\" transform=\"translate(%s %s)rotate(%s)\" y=\"-4\">%s</text></g>\n",
		chart.Px((x1+x2)/2), chart.Px((y1+y2)/2), chart.Px(angle), chart.Escaped(label))
}

// fieldsOf formats the first few fields of a message body, omitting type,
// msg_id and in_reply_to.
func fieldsOf(body string) string {
	var own []string
	jsontext.Fields([]byte(body), func(name, value []byte) bool {
		if text := jsontext.Unquote(name); text != "type" && text != "msg_id" && text != "in_reply_to" {
			own = append(own, text+" "+prose.Truncate(string(value), labelBytesMax))
		}
		return len(own) < 4
	})
	return strings.Join(own, " ")
}

var numberedName = lazy.Regexp(`^(\D+)(\d+)$`)

// compareNodes orders clients and nodes by number, and puts services after
// them.
func compareNodes(a, b string) int {
	x := numberedName().FindStringSubmatch(a)
	y := numberedName().FindStringSubmatch(b)
	if x == nil || y == nil {
		return cmp.Or(len(y)-len(x), strings.Compare(a, b))
	}

	m, _ := strconv.Atoi(x[2])
	n, _ := strconv.Atoi(y[2])
	return cmp.Or(strings.Compare(x[1], y[1]), cmp.Compare(m, n))
}
