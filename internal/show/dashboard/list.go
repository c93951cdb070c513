package dashboard

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"slices"

	"eddy/internal/stored"
	"eddy/workload/report"
)

const rowsMax = 100

type listPage struct {
	Store, First string
	Missing      bool // whether the store does not exist yet
	Runs         []stored.Entry
	Workloads    []filter
	Failed       filter
	Older, Newer string // URLs of the older and newer runs; empty if there are none
	Columns      []column
}

// column describes a metric in the list of runs. Heading can be short because
// it appears below the heading of its group.
type column struct{ Name, Heading, Label, Unit string }

var columns = []column{
	{stored.Operations, "operations", "operations", ""},
	{stored.MessagesPerOp, "messages per op", "messages per op", ""},
	{stored.StableMedianMs, "median ms", "stable, median", "ms"},
	{stored.StableMaxMs, "max ms", "stable, max", "ms"},
	{stored.StalenessMedianMs, "median ms", "staleness, median", "ms"},
	{stored.StalenessMaxMs, "max ms", "staleness, max", "ms"},
	{stored.RequestMedianMs, "median ms", "request, median", "ms"},
	{stored.RequestP99Ms, "p99 ms", "request, p99", "ms"},
}

// filter is a link that restricts the list to some of the runs.
type filter struct {
	Name, Address string
	On            bool
}

// list serves the list of runs, latest first. Query parameters can restrict it
// to one workload, to failed runs, or to the runs before a given one.
func (d *dashboard) list(w http.ResponseWriter, r *http.Request) {
	p, err := d.listed(r.URL.Query())
	if err != nil {
		d.fail(w, http.StatusInternalServerError, err)
		return
	}
	d.completeOpened(p.Runs)
	d.show(w, http.StatusOK, "list", p)
}

func (d *dashboard) listed(query url.Values) (p listPage, err error) {
	store := <-d.store
	defer func() { d.store <- store }()

	p.First = d.First
	p.Columns = columns
	p.Store, _ = filepath.Abs(store.Dir())

	names, err := store.Names()
	if errors.Is(err, fs.ErrNotExist) {
		p.Missing = true
		return p, nil
	}
	if len(names) > 0 {
		slices.Reverse(names)
		p.choose(store, names, query)
	}
	return p, err
}

// listAddress returns the URL of the list of runs with the given filters.
func listAddress(workload string, failed bool, before string) string {
	q := url.Values{}
	for name, value := range map[string]string{"workload": workload, "before": before} {
		if value != "" {
			q.Set(name, value)
		}
	}
	if failed {
		q.Set("failed", "yes")
	}
	return (&url.URL{Path: "/", RawQuery: q.Encode()}).String()
}

// choose selects the runs to show on the page. names lists all runs, latest
// first.
func (p *listPage) choose(store *stored.Store, names []string, query url.Values) {
	workload := query.Get("workload")
	failed := query.Get("failed") != ""

	all := []string{""}
	for _, name := range names {
		all = append(all, path.Dir(name))
	}
	slices.Sort(all)
	for _, name := range slices.Compact(all) {
		address := listAddress(name, failed, "")
		p.Workloads = append(p.Workloads, filter{Name: name, Address: address, On: name == workload})
	}
	p.Failed = filter{Name: "failed only", Address: listAddress(workload, !failed, ""), On: failed}

	if before := slices.Index(names, query.Get("before")); before >= 0 {
		p.Newer = listAddress(workload, failed, "")
		names = names[before+1:]
	}
	for _, name := range names {
		if workload != "" && path.Dir(name) != workload {
			continue
		}
		run := store.Run(name)
		if failed && run.Verdict == "valid" {
			continue
		}
		if len(p.Runs) == rowsMax {
			p.Older = listAddress(workload, failed, p.Runs[rowsMax-1].Name)
			break
		}
		p.Runs = append(p.Runs, run)
	}
}

type comparePage struct {
	Runs    [2]stored.Entry // the earlier one first
	Changes []stored.Change
}

func (d *dashboard) compare(w http.ResponseWriter, r *http.Request) {
	names := r.URL.Query()["run"]
	if len(names) != 2 {
		err := fmt.Errorf("a comparison needs two runs, but %s selected: go back and select two",
			report.Plural(len(names), "is", "are"))
		d.fail(w, http.StatusBadRequest, err)
		return
	}

	var p comparePage
	for i, name := range names {
		run, err := d.named(name)
		if err != nil {
			d.fail(w, http.StatusNotFound, err)
			return
		}
		p.Runs[i] = d.withFiles(run)
	}

	if p.Runs[1].Began.Before(p.Runs[0].Began) {
		slices.Reverse(p.Runs[:])
	}
	p.Changes = stored.Compare(&p.Runs[0], &p.Runs[1])
	d.show(w, http.StatusOK, "compare", p)
}
