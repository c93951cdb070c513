package dashboard

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"

	"eddy/internal/stored"
)

// sandbox is the Content-Security-Policy for files that are not dashboard
// pages. Their scripts have no origin, so they can reach neither this server
// nor any other.
const sandbox = "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; " +
	"img-src data:; frame-ancestors 'none'"

type file struct {
	Name  string // path relative to the run's directory
	Base  string
	Path  string // path relative to the store
	Bytes int64
}

func size(bytes int64) string {
	switch {
	case bytes < 1<<10:
		return fmt.Sprintf("%d B", bytes)
	case bytes < 1<<20:
		return fmt.Sprintf("%.1f KiB", float64(bytes)/(1<<10))
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20))
}

// filesOf returns the files of a run: those in its directory, and the logs of its nodes.
func filesOf(store, run string) ([]file, error) {
	root, err := os.OpenRoot(store)
	if err != nil {
		return nil, err
	}
	defer root.Close()

	var all []file
	for _, dir := range []string{".", stored.LogDir} {
		entries, err := fs.ReadDir(root.FS(), path.Join(run, dir))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if dir == stored.LogDir { // Sort n2 before n10.
			slices.SortStableFunc(entries, func(a, b fs.DirEntry) int {
				return cmp.Compare(len(a.Name()), len(b.Name()))
			})
		}

		for _, e := range entries {
			name := path.Join(dir, e.Name())
			if info, err := fs.Stat(root.FS(), path.Join(run, name)); err == nil && info.Mode().IsRegular() {
				all = append(all, file{name, e.Name(), path.Join(run, name), info.Size()})
			}
		}
	}
	return all, nil
}

// open opens a file in the store. It returns an error for symbolic links that
// lead outside the store.
func (d *dashboard) open(name string) (*os.File, error) {
	root, err := os.OpenRoot(d.dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.Open(name)
}

// directory maps the paths that Jepsen's server uses for a run's directory and
// archive, /files/echo/TIME and /files/echo/TIME.zip, to the corresponding
// dashboard URLs.
func directory(name string) string {
	parts := strings.Split(strings.Trim(name, "/"), "/")
	if len(parts) < 2 {
		return "/"
	}
	run, zipped := strings.CutSuffix(parts[1], ".zip")
	page := "/runs/" + escaped(parts[0], run) + "/"
	if zipped && len(parts) == 2 {
		page += "files.zip"
	}
	return page
}

func (d *dashboard) file(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("path")
	f, err := d.open(name)
	if err != nil && strings.HasSuffix(name, ".zip") && strings.Count(name, "/") == 1 {
		http.Redirect(w, r, directory(name), http.StatusFound)
		return
	}
	if err != nil {
		d.fail(w, http.StatusNotFound, fmt.Errorf("file %s not found in the store", name))
		return
	}
	defer f.Close()

	info, err := f.Stat()
	if err == nil && info.IsDir() {
		http.Redirect(w, r, directory(name), http.StatusFound)
		return
	}
	if err != nil || !info.Mode().IsRegular() {
		d.fail(w, http.StatusNotFound, fmt.Errorf("%s is not a regular file", name))
		return
	}

	switch path.Ext(name) {
	case ".edn", ".jsonl", ".log", ".txt", ".json":
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	}
	w.Header().Set("Content-Security-Policy", sandbox)
	http.ServeContent(w, r, name, info.ModTime(), f)
}

func (d *dashboard) archive(w http.ResponseWriter, _ *http.Request, run stored.Entry) {
	files, err := filesOf(d.dir, run.Name)
	if err != nil {
		d.fail(w, http.StatusInternalServerError, err)
		return
	}

	params := map[string]string{"filename": strings.ReplaceAll(run.Name, "/", "-") + ".zip"}
	w.Header().Set("Content-Type", "application/zip")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", params))

	out := zip.NewWriter(w)
	for _, f := range files {
		if err := d.pack(out, f); err != nil {
			return // Leave the archive unfinished, so that it is recognised as damaged.
		}
	}
	_ = out.Close()
}

func (d *dashboard) pack(out *zip.Writer, f file) error {
	from, err := d.open(f.Path)
	if err != nil {
		return err
	}
	defer from.Close()
	info, err := from.Stat()
	if err != nil {
		return err
	}

	to, err := out.CreateHeader(&zip.FileHeader{Name: f.Path, Method: zip.Deflate, Modified: info.ModTime()})
	if err == nil {
		_, err = io.Copy(to, from)
	}
	return err
}

const logBytesMax = 1 << 20

type logPage struct {
	Run  stored.Entry
	Live bool
	Node string
	Path string
	Cut  string // describes the part that is shown, if the log is truncated
	Text string
}

func (d *dashboard) log(w http.ResponseWriter, r *http.Request, run stored.Entry) {
	name := r.PathValue("log")
	p := logPage{
		Run:  run,
		Live: run.Verdict == stored.Running,
		Node: strings.TrimSuffix(name, ".log"),
		Path: path.Join(run.Name, stored.LogDir, name),
	}

	f, err := d.open(p.Path)
	if err != nil {
		d.fail(w, http.StatusNotFound, fmt.Errorf("the run %s has no log %s", run.Name, name))
		return
	}
	defer f.Close()

	if info, err := f.Stat(); err == nil && info.Size() > logBytesMax {
		p.Cut = fmt.Sprintf("the last %s of %s", size(logBytesMax), size(info.Size()))
		_, _ = f.Seek(-logBytesMax, io.SeekEnd)
	}
	text, err := io.ReadAll(io.LimitReader(f, logBytesMax))
	if err != nil {
		d.fail(w, http.StatusInternalServerError, err)
		return
	}
	if _, whole, cut := bytes.Cut(text, []byte("\n")); p.Cut != "" && cut {
		text = whole
	}

	p.Text = string(text)
	d.show(w, http.StatusOK, "log", p)
}
