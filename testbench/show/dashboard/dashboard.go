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

	"eddy/testbench/stored"
	"eddy/workload/report"
)

// Options are what the pages need of the command that serves them.
type Options struct {
	Store *stored.Store
	First string                               // the command that the page of an empty store suggests
	Quote func(args []string) string           // writes arguments for a shell
	Draw  func(to io.Writer, dir string) error // writes the page with the messages of a run
	Play  func(dir string) (Player, error)     // shows a run in eddy play

	// Import returns a directory with Eddy's files for a run of Maelstrom, or nothing if they cannot be made. It ends
	// in the name of the run.
	Import func(stored.Entry) (dir string)
}

// Player is the page of a run in eddy play. Close ends the nodes of the run.
type Player interface {
	http.Handler
	Close()
}

// dashboard answers requests, each on a goroutine of its own. A request takes what it uses from a channel, and puts it
// back.
type dashboard struct {
	Options
	store    chan *stored.Store
	dir      string                 // of the store
	imported chan map[string]string // directories by the names of the runs
	plays    chan []*openPlay       // the latest last
	pages    *template.Template
}

// The script is written in TypeScript, in page/src. Its bundle is committed, so that a build needs Go only.
//
//go:embed pages.html page.js page.css
var pageFiles embed.FS

// New returns the pages.
func New(o Options) Player {
	d := &dashboard{Options: o, store: make(chan *stored.Store, 1), dir: o.Store.Dir(), plays: make(chan []*openPlay, 1), imported: make(chan map[string]string, 1)}
	d.store <- o.Store
	d.plays <- nil
	d.imported <- make(map[string]string)
	d.pages = template.Must(template.New("").Funcs(template.FuncMap{
		"quote": func(arg string) string { return o.Quote([]string{arg}) }, "path": escaped, "size": size, "when": when, "kind": kind,
		"figure":  figure,
		"seconds": func(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) },
	}).ParseFS(pageFiles, "pages.html"))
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

// escaped joins names to the path of an address.
func escaped(names ...string) string {
	parts := strings.Split(strings.Join(names, "/"), "/")
	for i := range parts {
		parts[i] = url.PathEscape(parts[i])
	}
	return strings.Join(parts, "/")
}

// when is the start of a run, or the name of its directory if that is no time.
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

// figure is a figure of a run as in its report; empty if the run lacks it.
func figure(run stored.Entry, name string) string {
	value, known := run.Figures[name]
	if !known {
		return ""
	}
	return report.Figure(value)
}

// unreadable is the kind of a run whose results cannot be read. Its verdict says why.
const unreadable = "unreadable"

// kind is the verdict of a run in a word or two.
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

// ofRun returns a handler that gets the run in the address of a request.
func (d *dashboard) ofRun(answer func(http.ResponseWriter, *http.Request, stored.Entry)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		run, err := d.named(r.PathValue("workload") + "/" + r.PathValue("time"))
		if err != nil {
			d.fail(w, http.StatusNotFound, err)
			return
		}
		answer(w, r, run)
	}
}

// withFiles returns the run as Eddy's commands read it. A run of Maelstrom gets the files for that at its first use.
func (d *dashboard) withFiles(run stored.Entry) stored.Entry {
	if !run.Foreign {
		return run
	}
	imported := <-d.imported
	defer func() { d.imported <- imported }()
	dir, known := imported[run.Name]
	if !known {
		dir = d.Import(run)
		imported[run.Name] = dir
	}
	if dir == "" {
		return run // its own files are all there is
	}
	store := <-d.store
	defer func() { d.store <- store }()
	return store.At(dir)
}

// pagePolicy allows a page to load and to send nothing beyond its own origin, and forbids frames around it.
const pagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// show writes a page. An error of the writing means that the browser has gone.
func (d *dashboard) show(w http.ResponseWriter, status int, page string, data any) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", pagePolicy)
	w.WriteHeader(status)
	_ = d.pages.ExecuteTemplate(w, page, data)
}

func (d *dashboard) fail(w http.ResponseWriter, status int, err error) {
	d.show(w, status, "failed", struct{ Title, Text string }{http.StatusText(status), err.Error()})
}
