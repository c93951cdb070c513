package top

import (
	"context"
	"fmt"
	"slices"
	"time"
	"unicode"

	"eddy/actor/node"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// WhyEmpty returns the lines that explain a history without metrics.
func (h *History) WhyEmpty() []string {
	dir := h.watcher.Dir()
	run := model.Open(dir)
	lines := []string{"The nodes have logged no metrics and no trace.", run.HowToTrace() + "."}
	if dir == "" || run.HasMaelstromsCommandLine() {
		return append(lines, "For metrics alone, which cost less, set "+node.MetricsVariable+"=1s in the same way.")
	}
	return append(lines, "Under eddy test, such nodes also log metrics without a trace.")
}

// pollEvery is shorter than the interval of the metrics, so that new lines and a new window size show without a lag.
const pollEvery = 250 * time.Millisecond

// Interact shows the run at the given paths on a screen until the user quits or ctx is cancelled. If the path is a link
// that moves on to a new run, the display follows it.
func Interact(ctx context.Context, screen *Screen, h *History, v View, paths []string) error {
	d := &display{view: v}
	ticker := time.NewTicker(pollEvery)
	defer ticker.Stop()

	var drawn []Line
	var drawnWidth int
	for {
		width, height := screen.Size()
		if lines := d.lines(h, height); width != drawnWidth || !slices.Equal(lines, drawn) {
			if err := screen.Draw(lines); err != nil {
				return err
			}
			drawn = lines
			drawnWidth = width
		}

		select {
		case <-ctx.Done():
			return nil
		case key, open := <-screen.Keys:
			if !open || !d.press(key, h) {
				return nil
			}
		case <-ticker.C:
			if h.watcher.Replaced() {
				if next, err := Open(paths...); err == nil { // else the new run has no files yet
					h = next
					d.view.At = Now
				}
			}
			if err := h.Update(); err != nil {
				return err
			}
		}
	}
}

// display is the state of the screen that keys change.
type display struct {
	view    View
	typing  bool // keys edit the filter
	skipped int  // rows that are scrolled out at the top
}

// press handles a key, and reports whether the display stays open.
func (d *display) press(key rune, h *History) bool {
	next := func(all []string, current string) string { return all[(slices.Index(all, current)+1)%len(all)] }
	v := &d.view

	switch {
	case key == keyInterrupt:
		return false
	case key == keyEscape:
		d.typing = false
		v.Filter = ""
	case d.typing:
		d.edit(key)
	case key == 'q':
		return false
	case key == 's':
		v.Sort = next(Sorts, v.Sort)
	case key == 'f':
		v.Fold = next(Folds, v.Fold)
	case key == '/':
		d.typing = true
		d.skipped = 0
	case key == 'a' && v.At == WholeRun:
		v.At = Now
	case key == 'a':
		v.At = WholeRun
	case key == keyUp:
		d.skipped--
	case key == keyDown:
		d.skipped++
	case key == keyLeft || key == keyRight:
		d.step(key == keyRight, h)
	}
	return true
}

func (d *display) edit(key rune) {
	switch filter := []rune(d.view.Filter); {
	case key == keyEnter:
		d.typing = false
	case key == keyBackspace:
		d.view.Filter = string(filter[:max(len(filter)-1, 0)])
	case key > 0 && unicode.IsPrint(key):
		d.view.Filter += string(key)
	}
}

// step moves the view by a second. Beyond the end of the run it returns to [Now].
func (d *display) step(forward bool, h *History) {
	at := &d.view.At
	switch {
	case *at == Now && h.Running() && forward:
	case (*at == Now || *at == WholeRun) && forward:
		*at = time.Second
	case *at == Now || *at == WholeRun:
		*at = max(h.end.Truncate(time.Second), time.Second)
	case !forward:
		*at = max(*at-time.Second, time.Second)
	case *at+time.Second > h.end:
		*at = Now
	default:
		*at += time.Second
	}
}

// lines returns the contents of a screen of the given height.
func (d *display) lines(h *History, height int) []Line {
	t := h.Table(d.view)
	settings := fmt.Sprintf("sort: %s   fold: %s", d.view.Sort, d.view.Fold)
	help := "s sort  f fold  / filter  ←→ second  a whole run  ↑↓ scroll  q quit"
	if d.typing {
		settings += "   filter: " + d.view.Filter + "_"
		help = "Enter keeps the filter, Esc clears it"
	} else if d.view.Filter != "" {
		settings += "   filter: " + d.view.Filter
	}

	lines := []Line{{Text: t.title(), Style: bold}, {Text: report.OneLine(settings + "   " + t.Run)}}
	if t.Imbalance != "" {
		lines = append(lines, Line{Text: t.Imbalance, Style: red})
	}

	table := t.lines()
	visible := max(height-len(lines)-2, 1)
	lines = append(lines, Line{Text: table[0], Style: reverse})
	d.skipped = max(min(d.skipped, len(t.Rows)-visible), 0)
	for i := d.skipped; i < min(len(t.Rows), d.skipped+visible); i++ {
		line := Line{Text: table[i+1]}
		if r := &t.Rows[i]; r.Stuck > 0 || r.Rejected > 0 || r.Restarts > 0 {
			line.Style = red
		}
		lines = append(lines, line)
	}

	switch {
	case h.end == 0 && t.Running:
		lines = append(lines, Line{Text: "Waiting for the first metrics."})
	case h.end == 0:
		for _, text := range h.WhyEmpty() {
			lines = append(lines, Line{Text: text})
		}
	}

	for len(lines) < height-1 {
		lines = append(lines, Line{})
	}
	return append(lines, Line{Text: help, Style: faint})
}
