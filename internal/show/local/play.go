package local

import (
	"cmp"
	"io"
	"mime"
	"net/http"
	"path"
	"strings"
	"time"

	"eddy/internal/show/play"
)

// Page serves the `eddy play` page for a [play.Bench].
type Page struct {
	bench chan *play.Bench // holds the bench, except while it is handling a request
	idle  *time.Timer      // calls Close
}

// idleMax is how long a page's nodes keep running without a request. A timeout
// is needed because the server is not notified when the browser closes the
// page.
const idleMax = time.Minute

// NewPage returns a page that is served by bench. It takes ownership of bench.
func NewPage(bench *play.Bench) *Page {
	p := &Page{bench: make(chan *play.Bench, 1)}
	p.idle = time.AfterFunc(idleMax, p.Close)
	p.bench <- bench
	return p
}

// closeTimeout is how long Close waits for a request in progress. Giving up is
// safe, because the nodes also stop when Eddy exits.
const closeTimeout = time.Second

// Close stops the page's nodes. A later request starts them again.
func (p *Page) Close() {
	select {
	case bench := <-p.bench:
		bench.Close()
		p.bench <- bench
	case <-time.After(closeTimeout): // The request restarts the idle timer when it finishes.
	}
}

// RequestBytesMax is the maximum size of a request body.
const RequestBytesMax = 1 << 20

// queueTimeout is how long a request may wait for earlier requests to finish.
const queueTimeout = 10 * time.Minute

// playPolicy is the page's Content-Security-Policy. It restricts the page to
// its own origin and forbids embedding it in a frame.
const playPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// ServeHTTP implements [http.Handler].
func (p *Page) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Security-Policy", playPolicy)
	switch name := strings.TrimPrefix(r.URL.Path, "/"); {
	case name == "ask" && r.Method == http.MethodPost:
		p.handle(w, r)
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

func (p *Page) handle(w http.ResponseWriter, r *http.Request) {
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
	case <-time.After(queueTimeout):
		http.Error(w, "eddy is busy with earlier requests: wait, or restart it", http.StatusServiceUnavailable)
	}
}
