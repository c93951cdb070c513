package dashboard

import (
	"bytes"
	"net/http"
	"path"
	"slices"

	"eddy/internal/stored"
)

type runPage struct {
	Run       stored.Entry
	Live      bool   // whether the run is still in progress
	Previous  string // the previous run of the same workload
	Latencies string // path of the latency plot, relative to the store
	Report    string
	Logs      []file
	Pictures  []file // diagrams
	Files     []file
}

func (d *dashboard) run(w http.ResponseWriter, _ *http.Request, run stored.Entry) {
	run = d.withFiles(run)
	p := runPage{Run: run, Live: run.Verdict == stored.Running}

	var text bytes.Buffer
	store := <-d.store
	if (run.Judged || run.Cause != "") && store.Report(&text, run.Dir) == nil {
		p.Report = text.String()
	}
	names, _ := store.Names()
	files, err := filesOf(store.Dir(), run.Name)
	d.store <- store
	if err != nil {
		d.fail(w, http.StatusInternalServerError, err)
		return
	}

	for _, name := range slices.Backward(names[:max(0, slices.Index(names, run.Name))]) {
		if path.Dir(name) == path.Dir(run.Name) {
			p.Previous = name
			break
		}
	}

	for _, f := range files {
		switch {
		case path.Dir(f.Name) == stored.LogDir:
			p.Logs = append(p.Logs, f)
		case f.Name == stored.PlotFile:
			p.Latencies = f.Path
		case path.Ext(f.Name) == ".svg" || path.Ext(f.Name) == ".png":
			p.Pictures = append(p.Pictures, f)
		default:
			p.Files = append(p.Files, f)
		}
	}
	d.show(w, http.StatusOK, "run", p)
}

// draw serves the diagram of a run as a self-contained page with an inline
// script.
func (d *dashboard) draw(w http.ResponseWriter, _ *http.Request, run stored.Entry) {
	run = d.withFiles(run)
	var page bytes.Buffer // buffered so that a failure gives an error page rather than a partial one
	if err := d.Draw(&page, run.Dir); err != nil {
		d.fail(w, http.StatusInternalServerError, err)
		return
	}

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", sandbox)
	_, _ = page.WriteTo(w)
}

// playsMax is the number of runs that are kept open in `eddy play`.
const playsMax = 4

// openPlay is a run that is open in `eddy play`, or about to be. The first
// request opens it, while other requests for the same run wait.
type openPlay struct {
	name string
	page chan Player // holds nil until the run is open
}

func (o *openPlay) opened(open func() (Player, error)) (page Player, err error) {
	page = <-o.page
	if page == nil {
		page, err = open()
	}
	o.page <- page
	return page, err
}

func (o *openPlay) close() {
	select {
	case page := <-o.page:
		if page != nil {
			page.Close()
		}
		o.page <- nil // Unblock any request that has already looked up this run.
	default: // The run is still being opened and has no nodes yet.
	}
}

// openPlay returns the entry for the named run, creating it if necessary. If
// too many runs are open, it closes the least recently used one. It skips runs
// that are still being opened, because a request is waiting for them and their
// nodes would start after they were closed.
func (d *dashboard) openPlay(name string) *openPlay {
	all := <-d.plays
	defer func() { d.plays <- all }()
	if i := slices.IndexFunc(all, func(o *openPlay) bool { return o.name == name }); i >= 0 {
		o := all[i]
		all = append(slices.Delete(all, i, i+1), o)
		return o
	}

	o := &openPlay{name, make(chan Player, 1)}
	o.page <- nil
	if len(all) >= playsMax {
		if i := slices.IndexFunc(all, func(o *openPlay) bool { return len(o.page) > 0 }); i >= 0 {
			go all[i].close()
			all = slices.Delete(all, i, i+1)
		}
	}
	all = append(all, o)
	return o
}

func (d *dashboard) play(w http.ResponseWriter, r *http.Request, run stored.Entry) {
	run = d.withFiles(run)
	page, err := d.openPlay(run.Name).opened(func() (Player, error) { return d.Play(run.Dir) })
	if err != nil {
		d.fail(w, http.StatusInternalServerError, err)
		return
	}

	inner := r.Clone(r.Context())
	inner.URL.Path = "/" + r.PathValue("page")
	inner.URL.RawPath = ""
	page.ServeHTTP(w, inner)
}
