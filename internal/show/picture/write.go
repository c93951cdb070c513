package picture

import (
	_ "embed"
	"fmt"
	"io"
	"text/template"
)

var (
	//go:embed page.html
	form string
	//go:embed page.css
	style string
	//go:embed page.js
	script string
)

// Write writes the page. A million arrows take about 20 megabytes. Nothing may
// be added to the page afterwards.
func (p *Page) Write(w io.Writer) error {
	p.packPart()
	var parts []part
	for _, packed := range p.parts {
		each := <-packed
		if each.failed != nil {
			return fmt.Errorf("write the diagram: %w", each.failed)
		}
		parts = append(parts, each)
	}

	data, err := compressed(p.overview(parts))
	if err == nil {
		err = template.Must(template.New("page").Parse(form)).Execute(w, struct {
			Title, Style, Script string
			Data                 part
			Parts                []part
		}{template.HTMLEscapeString(p.Title), style, script, part{data: data}, parts})
	}
	if err != nil {
		return fmt.Errorf("write the diagram: %w", err)
	}
	return nil
}
