package local

import (
	"cmp"
	"io"
	"mime"
	"net/http"
	"path"
	"strings"
	"time"

	"eddy/testbench/show/play"
)

// Page is the page of a bench.
type Page struct {
	bench chan *play.Bench // holds the bench, except while it answers
	idle  *time.Timer      // calls Close
}

// idleMax is how long the nodes of a page run without a request. A page does not say when its browser closes it.
const idleMax = time.Minute

// NewPage returns the page of a bench, which belongs to it from now on.
func NewPage(bench *play.Bench) *Page {
	p := &Page{bench: make(chan *play.Bench, 1)}
	p.idle = time.AfterFunc(idleMax, p.Close)
	p.bench <- bench
	return p
}

// closePatience is how long Close waits for a request. The end of Eddy ends its nodes too.
const closePatience = time.Second

// Close ends the nodes of the page. A later request starts them again.
func (p *Page) Close() {
	select {
	case bench := <-p.bench:
		bench.Close()
		p.bench <- bench
	case <-time.After(closePatience): // the end of the request sets the timer
	}
}

// RequestBytesMax is the size of the largest request.
const RequestBytesMax = 1 << 20

// askPatience is how long a request may wait for earlier ones.
const askPatience = 10 * time.Minute

// playPolicy allows the page to load and to send nothing beyond its own origin, and forbids frames around it.
const playPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// ServeHTTP is part of [http.Handler].
func (p *Page) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Security-Policy", playPolicy)
	switch name := strings.TrimPrefix(r.URL.Path, "/"); {
	case name == "ask" && r.Method == http.MethodPost:
		p.answer(w, r)
	case name == "ask":
		http.Error(w, "requests must use POST", http.StatusMethodNotAllowed)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		http.Error(w, "the page must be fetched with GET", http.StatusMethodNotAllowed)
	default:
		name = cmp.Or(name, "page.html")
		text, ok := play.PageFile(name)
		if !ok {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", mime.TypeByExtension(path.Ext(name)))
		_, _ = w.Write(text)
	}
}

func (p *Page) answer(w http.ResponseWriter, r *http.Request) {
	request, err := io.ReadAll(http.MaxBytesReader(w, r.Body, RequestBytesMax))
	if err != nil {
		http.Error(w, "cannot read the request: "+err.Error(), http.StatusBadRequest)
		return
	}
	select {
	case bench := <-p.bench:
		defer func() {
			p.idle.Reset(idleMax)
			p.bench <- bench
		}()
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(bench.Answer(request))
	case <-r.Context().Done():
	case <-time.After(askPatience):
		http.Error(w, "eddy is busy with earlier requests: wait, or restart it", http.StatusServiceUnavailable)
	}
}
