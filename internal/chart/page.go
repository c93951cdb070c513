package chart

import (
	"bytes"
	"fmt"
	"html"
	"io"
	"strconv"
	"strings"
	"unicode"
)

// Page is an SVG image under construction. Coordinates are in pixels at the
// image's natural size.
type Page struct{ out bytes.Buffer }

// Open begins the image with its title for screen readers, its style sheet and the background.
func (p *Page) Open(width, height float64, title, style string) {
	w := Px(width)
	h := Px(height)
	p.Printf("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %s %s\" "+
		"width=\"%s\" height=\"%s\" role=\"img\">\n", w, h, w, h)
	p.Printf("<title>%s</title>\n<style>%s</style>\n<rect class=\"page\" width=\"%s\" height=\"%s\"/>\n",
		Escaped(title), style, w, h)
}

// WriteTo ends the image and writes it.
func (p *Page) WriteTo(w io.Writer) (int64, error) {
	p.Print("</svg>\n")
	return p.out.WriteTo(w)
}

// Print appends raw SVG elements.
func (p *Page) Print(elements string) { p.out.WriteString(elements) }

// Printf appends raw SVG elements, formatted as by [fmt.Printf].
func (p *Page) Printf(format string, args ...any) { fmt.Fprintf(&p.out, format, args...) }

// Text draws text with its baseline at the given position.
func (p *Page) Text(class string, x, y float64, text string) {
	p.Printf("<text class=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n", class, Px(x), Px(y), Escaped(text))
}

// Line draws a straight line.
func (p *Page) Line(class string, x1, y1, x2, y2 float64) {
	p.Printf("<line class=\"%s\" x1=\"%s\" y1=\"%s\" x2=\"%s\" y2=\"%s\"/>\n", class, Px(x1), Px(y1), Px(x2), Px(y2))
}

// Panel draws the background of a plot.
func (p *Page) Panel(x, y, width, height float64) {
	p.Printf("<rect class=\"panel\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\"/>\n",
		Px(x), Px(y), Px(width), Px(height))
}

// labelShift is the distance from the vertical centre of small text to its
// baseline.
const labelShift = 4.0

// Rows draws the horizontal grid lines of a vertical scale from left to right, with labels on the left.
func (p *Page) Rows(s Scale, left, right float64, label func(float64) string) {
	for _, v := range s.Ticks {
		p.Line("grid", left, s.At(v), right, s.At(v))
		if s.labelled(v) {
			p.Text("small end", left-8, s.At(v)+labelShift, label(v))
		}
	}
}

// Px formats a coordinate to a tenth of a pixel.
func Px(v float64) string {
	text := strconv.FormatFloat(v, 'f', 1, 64)
	if len(text) > 2 && text[len(text)-2:] == ".0" {
		return text[:len(text)-2]
	}
	return text
}

// Escaped escapes text for use in SVG or HTML.
func Escaped(text string) string {
	return html.EscapeString(strings.Map(func(r rune) rune {
		isControl := r < ' ' && !strings.ContainsRune("\t\n\r", r)
		if isControl || r == 0xFFFE || r == 0xFFFF {
			return unicode.ReplacementChar // XML does not allow these characters, even when escaped.
		}
		return r
	}, text))
}
