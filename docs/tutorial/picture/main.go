// Command picture draws the messages of a run as an SVG diagram for the tutorial. It shows a line for each node, with
// time running from left to right, and an arrow for each message between nodes. The file is small and is deterministic
// for a given seed. To explore a run, use `eddy trace --html` instead.
//
//	go run ./docs/tutorial/picture -from 0.5s -to 1s -o run.svg
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"eddy/trace"
)

// Sizes of the picture, in pixels.
const (
	pictureWidth = 960
	leftMargin   = 44
	rightMargin  = 20
	topMargin    = 26
	lineDistance = 46
	bottomMargin = 34
	crossSize    = 4
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "picture:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	flags := flag.NewFlagSet("picture", flag.ExitOnError)
	from := flags.Duration("from", 0, "the beginning of the part that is drawn")
	to := flags.Duration("to", time.Second, "its end")
	dir := flags.String("run", "store/latest", "directory of the run")
	out := flags.String("o", "", "file to write")
	flags.Parse(args)
	if *out == "" || flags.NArg() > 0 || *to <= *from {
		return fmt.Errorf("give -o FILE, and -from below -to")
	}

	p := picture{from: *from, to: *to}
	if err := p.read(*dir); err != nil {
		return err
	}
	if err := os.WriteFile(*out, []byte(p.draw()), 0o644); err != nil {
		return err
	}
	fmt.Printf("%s: %d messages between nodes, %d lost, %v to %v\n", *out, p.count, p.lost, *from, *to)
	return nil
}

// carried is a message that the network has delivered, has lost, or still has in flight.
type carried struct {
	src, dest   string
	sent, ended time.Duration
	lost        bool
	body        body
}

type body struct {
	Type    string          `json:"type"`
	Message json.RawMessage `json:"message"`
	Items   []any           `json:"items"`
	NodeIDs []string        `json:"node_ids"`
}

type picture struct {
	from, to    time.Duration
	nodes       []string
	messages    []*carried
	count, lost int
}

func (p *picture) read(dir string) error {
	run, err := trace.Open(dir)
	if err != nil {
		return err
	}

	byID := map[int64]*carried{}
	return run.EachMessage(func(m *trace.Message) error {
		c := byID[m.ID]
		switch {
		case m.Kind == trace.MessageSent:
			c = &carried{src: m.Src, dest: m.Dest, sent: m.At, ended: -1}
			if err := json.Unmarshal(m.Body, &c.body); err != nil {
				return err
			}
			if c.body.Type == "init" {
				p.nodes = c.body.NodeIDs
			}
			byID[m.ID] = c
			p.messages = append(p.messages, c)
		case c != nil && c.ended < 0:
			c.ended = m.At
			c.lost = m.Kind == trace.MessageLost
		}
		return nil
	})
}

func (p *picture) x(t time.Duration) float64 {
	return leftMargin + float64(t-p.from)/float64(p.to-p.from)*(pictureWidth-leftMargin-rightMargin)
}

func (p *picture) y(node string) float64 {
	return topMargin + float64(slices.Index(p.nodes, node)*lineDistance)
}

// These are the formats of the diagram's SVG elements.
const (
	pictureHead = `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %d %d" ` +
		`font-family="system-ui, sans-serif" font-size="12">` + "\n" +
		`<rect width="100%%" height="100%%" fill="#fff"/>` + "\n" +
		`<defs><marker id="head" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">` +
		`<path d="M0 0 8 4 0 8z" fill="#2a6fb5"/></marker></defs>` + "\n"

	nodeLine  = `<text x="8" y="%.0f" fill="#333">%s</text><path d="M%d %.0fH%d" stroke="#bbb"/>` + "\n"
	timeLabel = `<text x="%.0f" y="%d" fill="#777" text-anchor="middle">%.2f s</text>` + "\n"
	lostLine  = `<path d="M%.1f %.1fL%.1f %.1f" stroke="#c0392b" stroke-dasharray="4 3" fill="none"/>`
	lostCross = `<path d="M%.1f %.1fl%d %dm0 -%dl-%d %d" stroke="#c0392b" stroke-width="1.6"/>` + "\n"
	arrowLine = `<path d="M%.1f %.1fL%.1f %.1f" %s marker-end="url(#head)"/>` + "\n"
	itemCount = `<text x="%.1f" y="%.1f" fill="#2a6fb5" font-size="10">%d</text>` + "\n"

	clientValue = `<circle cx="%.1f" cy="%.1f" r="9" fill="#2e8b57"/>` +
		`<text x="%.1f" y="%.1f" fill="#fff" font-size="10" text-anchor="middle">%s</text>` + "\n"
)

// draw returns the text of the SVG file.
func (p *picture) draw() string {
	var b strings.Builder
	height := topMargin + (len(p.nodes)-1)*lineDistance + bottomMargin
	fmt.Fprintf(&b, pictureHead, pictureWidth, height, pictureWidth, height)

	for _, n := range p.nodes {
		fmt.Fprintf(&b, nodeLine, p.y(n)+4, n, leftMargin, p.y(n), pictureWidth-rightMargin)
	}
	for i := range 6 {
		t := p.from + time.Duration(i)*(p.to-p.from)/5
		fmt.Fprintf(&b, timeLabel, p.x(t), height-8, t.Seconds())
	}

	for _, m := range p.messages {
		p.arrow(&b, m)
	}
	for _, m := range p.messages {
		p.client(&b, m)
	}

	b.WriteString("</svg>\n")
	return b.String()
}

// shows reports whether t is in the interval that the diagram shows.
func (p *picture) shows(t time.Duration) bool { return p.from <= t && t <= p.to }

// arrow draws a message between nodes, if it was sent in the interval that the diagram shows.
func (p *picture) arrow(b *strings.Builder, m *carried) {
	betweenNodes := slices.Contains(p.nodes, m.src) && slices.Contains(p.nodes, m.dest)
	if !betweenNodes || !p.shows(m.sent) || m.ended < 0 {
		return
	}
	p.count++

	x1 := p.x(m.sent)
	y1 := p.y(m.src)
	x2 := p.x(m.ended)
	y2 := p.y(m.dest)
	if m.lost {
		p.lost++
		drawLoss(b, x1, y1, x1+18, y1+(y2-y1)*0.45) // The line stops before it reaches the destination.
		return
	}

	style := `stroke="#2a6fb5"`
	if strings.HasSuffix(m.body.Type, "_ok") {
		style = `stroke="#9bb8d3" stroke-dasharray="2 3"` // an acknowledgement
	}
	fmt.Fprintf(b, arrowLine, x1, y1, x2, y2, style)
	if n := len(m.body.Items); n > 0 {
		fmt.Fprintf(b, itemCount, x1+(x2-x1)*0.3+3, y1+(y2-y1)*0.3-2, n)
	}
}

// drawLoss draws a dashed line that ends in a cross.
func drawLoss(b *strings.Builder, x1, y1, x2, y2 float64) {
	const side = 2 * crossSize
	fmt.Fprintf(b, lostLine, x1, y1, x2, y2)
	fmt.Fprintf(b, lostCross, x2-crossSize, y2-crossSize, side, side, side, side, side)
}

// client marks a value that a client handed to a node.
func (p *picture) client(b *strings.Builder, m *carried) {
	if !strings.HasPrefix(m.src, "c") || m.body.Type != "broadcast" || !p.shows(m.ended) {
		return
	}

	x := p.x(m.ended)
	y := p.y(m.dest)
	fmt.Fprintf(b, clientValue, x, y, x, y+3.5, m.body.Message)
}
