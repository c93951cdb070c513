package jepsen

import (
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"io"
	"math"

	"golang.org/x/image/font"
	"golang.org/x/image/font/inconsolata"
	"golang.org/x/image/math/fixed"
	"golang.org/x/image/vector"
)

// canvas is a raster image to draw on. Shapes are collected until the next call
// to fill, which paints them.
type canvas struct {
	pixels *image.RGBA
	shapes *vector.Rasterizer
}

func newCanvas(width, height int) *canvas {
	c := &canvas{image.NewRGBA(image.Rect(0, 0, width, height)), vector.NewRasterizer(width, height)}
	draw.Draw(c.pixels, c.pixels.Bounds(), image.White, image.Point{}, draw.Src)
	return c
}

func (c *canvas) fill(colour color.Color) {
	c.shapes.Draw(c.pixels, c.pixels.Bounds(), image.NewUniform(colour), image.Point{})
	c.shapes.Reset(c.pixels.Rect.Dx(), c.pixels.Rect.Dy())
}

// point is a position in pixels, measured from the top left.
type point struct{ x, y float64 }

func (c *canvas) shape(corners ...point) {
	c.shapes.MoveTo(float32(corners[0].x), float32(corners[0].y))
	for _, p := range corners[1:] {
		c.shapes.LineTo(float32(p.x), float32(p.y))
	}
	c.shapes.ClosePath()
}

func (c *canvas) rectangle(from, to point) {
	c.shape(from, point{to.x, from.y}, to, point{from.x, to.y})
}

func (c *canvas) dot(at point, radius float64) {
	r := radius
	s := radius * 0.7 // the offset of a diagonal corner of the octagon
	c.shape(point{at.x + r, at.y}, point{at.x + s, at.y + s}, point{at.x, at.y + r}, point{at.x - s, at.y + s},
		point{at.x - r, at.y}, point{at.x - s, at.y - s}, point{at.x, at.y - r}, point{at.x + s, at.y - s})
}

// line adds a polyline through points, which must be in order of increasing x.
func (c *canvas) line(points []point, width float64) {
	for i, to := range points[1:] {
		from := points[i]
		length := max(math.Hypot(to.x-from.x, to.y-from.y), 1e-9)
		x := (from.y - to.y) / length * width / 2
		y := (to.x - from.x) / length * width / 2
		c.shape(point{from.x - x, from.y - y}, point{to.x - x, to.y - y},
			point{to.x + x, to.y + y}, point{from.x + x, from.y + y})
	}
}

// glyphPx is the width of a character.
const glyphPx = 8

// text draws text with its baseline starting at the given point, and returns
// the x coordinate at which it ends.
func (c *canvas) text(text string, at point, colour color.Color) (end float64) {
	d := font.Drawer{
		Dst:  c.pixels,
		Src:  image.NewUniform(colour),
		Face: inconsolata.Regular8x16,
		Dot:  fixed.P(int(at.x), int(at.y)),
	}
	d.DrawString(text)
	return float64(d.Dot.X.Ceil())
}

func (c *canvas) write(w io.Writer) error { return png.Encode(w, c.pixels) }
