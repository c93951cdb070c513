package dashboard

import (
	"embed"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/workload/report"
)

// Options holds what the dashboard needs from the command that serves it.
type Options struct {
	Store *stored.Store
	First string                               // the command to suggest if the store is empty
	Quote func(args []string) string           // quotes arguments for a shell
	Draw  func(to io.Writer, dir string) error // writes the page with a run's message diagram
	Play  func(dir string) (Player, error)     // opens a run in eddy play

	// Root is the path that the server removes from each request, such as
	// "/TOKEN". The links of the pages begin with it.
	Root string

	// Import converts a Maelstrom run into Eddy's files and returns their
	// directory, whose path ends in the run's name. It returns "" if the run
	// cannot be converted.
	Import func(stored.Entry) (dir string)
}

// Player serves the `eddy play` page for a run. Close stops the run's nodes.
type Player interface {
	http.Handler
	Close()
}

// dashboard serves HTTP requests, each on its own goroutine. Shared state is
// kept in channels: a handler receives the value that it needs and sends it
// back when it is done.
type dashboard struct {
	Options
	store    chan *stored.Store
	dir      string                       // the store's directory
	imported chan map[string]string       // directories of imported runs, keyed by [importKey]
	opened   chan map[string]stored.Entry // entries read from the imported files, keyed by [importKey]
	plays    chan []*openPlay             // least recently used first
	pages    *template.Template
}

// The script is written in TypeScript, in page/src. Its bundle is committed, so
// that building Eddy requires only Go.
//
//go:embed pages.html page.js page.css
var pageFiles embed.FS

// New returns the handler that serves the dashboard.
func New(o Options) Player {
	d := &dashboard{
		Options:  o,
		store:    make(chan *stored.Store, 1),
		dir:      o.Store.Dir(),
		imported: make(chan map[string]string, 1),
		opened:   make(chan map[string]stored.Entry, 1),
		plays:    make(chan []*openPlay, 1),
		pages:    parsePages(o.Quote, o.Root),
	}
	d.store <- o.Store
	d.plays <- nil
	d.imported <- make(map[string]string)
	d.opened <- make(map[string]stored.Entry)

	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", d.list)
	mux.HandleFunc("GET /compare", d.compare)
	mux.HandleFunc("GET /runs/{workload}/{time}/{$}", d.ofRun(d.run))
	mux.HandleFunc("GET /runs/{workload}/{time}/log/{log}", d.ofRun(d.log))
	mux.HandleFunc("GET /runs/{workload}/{time}/files.zip", d.ofRun(d.archive))
	mux.HandleFunc("GET /runs/{workload}/{time}/messages", d.ofRun(d.draw))
	mux.HandleFunc("/runs/{workload}/{time}/play/{page...}", d.ofRun(d.play))
	mux.HandleFunc("GET /files/{path...}", d.file)

	for name, typ := range map[string]string{"page.js": "text/javascript", "page.css": "text/css"} {
		mux.HandleFunc("GET /"+name, func(w http.ResponseWriter, _ *http.Request) {
			text, _ := pageFiles.ReadFile(name)
			w.Header().Set("Content-Type", typ+"; charset=utf-8")
			_, _ = w.Write(text)
		})
	}
	return served{mux, d}
}

type served struct {
	http.Handler
	dashboard *dashboard
}

// Close closes all runs that are open in eddy play.
func (s served) Close() {
	all := <-s.dashboard.plays
	s.dashboard.plays <- nil
	for _, o := range all {
		o.close()
	}
}

// escaped joins names into a URL path, escaping each segment.
func escaped(names ...string) string {
	parts := strings.Split(strings.Join(names, "/"), "/")
	for i := range parts {
		parts[i] = url.PathEscape(parts[i])
	}
	return strings.Join(parts, "/")
}

// when formats the start time of a run. If the time is unknown, it returns the
// name of the run's directory.
func when(run stored.Entry) string {
	if run.Began.IsZero() {
		return path.Base(run.Name)
	}
	began := run.Began.Local()
	if began.Year() != time.Now().Year() {
		return began.Format("2 Jan 2006 15:04:05")
	}
	return began.Format("2 Jan 15:04:05")
}

// formatMetric formats one of a run's metrics as its report does. It returns "" if
// the run does not have that metric.
func formatMetric(run stored.Entry, name string) string {
	value, known := run.Figures[name]
	if !known {
		return ""
	}
	if strings.HasPrefix(run.Figure(name), "≥") {
		return "≥" + report.Figure(value)
	}
	return report.Figure(value)
}

// unreadable is the kind of a run whose results cannot be read. The run's
// Verdict field gives the reason.
const unreadable = "unreadable"

// kind returns the verdict of a run in a word or two.
func kind(run stored.Entry) string {
	if run.Judged || run.Verdict == stored.Running || run.Verdict == stored.NotJudged {
		return run.Verdict
	}
	return unreadable
}

func (d *dashboard) named(name string) (stored.Entry, error) {
	store := <-d.store
	defer func() { d.store <- store }()
	return store.Named(name)
}

// ofRun returns a handler that looks up the run named in the request's URL and
// passes it to handle.
func (d *dashboard) ofRun(handle func(http.ResponseWriter, *http.Request, stored.Entry)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		run, err := d.named(r.PathValue("workload") + "/" + r.PathValue("time"))
		if err != nil {
			d.fail(w, http.StatusNotFound, err)
			return
		}
		handle(w, r, run)
	}
}

// importKey identifies a run together with its verdict, so that a run is imported again if it gets results later.
func importKey(run stored.Entry) string { return run.Name + " " + run.Verdict }

// withFiles returns the run in the form that Eddy's commands can read. A
// Maelstrom run that has ended is imported on first use.
func (d *dashboard) withFiles(run stored.Entry) stored.Entry {
	if run.Verdict == stored.Running || !recheck.IsForeign(run.Dir) {
		return run
	}

	imported := <-d.imported
	defer func() { d.imported <- imported }()
	dir, known := imported[importKey(run)]
	if !known {
		dir = d.Import(run)
		imported[importKey(run)] = dir
	}
	if dir == "" {
		return run // The import failed, so only Maelstrom's own files are available.
	}

	store := <-d.store
	converted := store.At(dir)
	d.store <- store

	opened := <-d.opened
	opened[importKey(run)] = converted
	d.opened <- opened
	return converted
}

// completeOpened adds to the rows of Maelstrom's runs what their pages have found, such as the cause. The list itself
// imports no run, because that takes too long.
func (d *dashboard) completeOpened(rows []stored.Entry) {
	opened := <-d.opened
	defer func() { d.opened <- opened }()

	for i, row := range rows {
		if converted, known := opened[importKey(row)]; known {
			rows[i] = converted
			rows[i].Dir = row.Dir
		}
	}
}

// pagePolicy is the Content-Security-Policy for the dashboard's pages. It
// restricts a page to its own origin and forbids embedding it in a frame.
const pagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " +
	"img-src 'self' data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// lineRunes is the length of an explanation in the list of runs.
const lineRunes = 105

func parsePages(quote func([]string) string, root string) *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"quote":   func(arg string) string { return quote([]string{arg}) },
		"root":    func() string { return root },
		"path":    escaped,
		"size":    size,
		"when":    when,
		"kind":    kind,
		"engine":  prose.EngineName,
		"line":    func(text string) string { return report.ClipRunes(text, lineRunes) },
		"elide":   prose.ShortParagraph,
		"figure":  formatMetric,
		"seconds": func(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) },
	}).ParseFS(pageFiles, "pages.html"))
}

// show renders a page. It ignores write errors, which only mean that the
// browser has disconnected.
func (d *dashboard) show(w http.ResponseWriter, status int, page string, data any) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", pagePolicy)
	w.WriteHeader(status)

	var html strings.Builder
	_ = d.pages.ExecuteTemplate(&html, page, data)
	_, _ = io.WriteString(w, report.Printable(html.String())) // HTML escaping leaves the characters that reverse text.
}

func (d *dashboard) fail(w http.ResponseWriter, status int, err error) {
	d.show(w, status, "failed", struct{ Title, Text string }{http.StatusText(status), err.Error()})
}
