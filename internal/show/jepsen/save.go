package jepsen

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"eddy/internal/base/jsontext"
	"eddy/testbench"
	"eddy/workload/checker"
)

// Current points the link store/current at the latest run, which is how Jepsen
// names the run in progress.
func Current(store string) error {
	if err := os.MkdirAll(store, 0o755); err != nil {
		return err
	}
	return link("latest", filepath.Join(store, "current"))
}

// link makes path a symbolic link to target. It refuses to replace anything but a link.
func link(target, path string) error {
	if old, err := os.Readlink(path); err == nil {
		if old == target {
			return nil
		}
		if err := os.Remove(path); err != nil {
			return err
		}
	}

	err := os.Symlink(target, path)
	if runtime.GOOS == "windows" {
		return nil // Links require developer mode there, and a run is complete without them.
	}
	return err
}

// Save writes Jepsen's files into the directory of a run that has been checked.
// It returns the text of results.edn, even if a file could not be written.
func Save(out *testbench.Outcome) (results []byte, err error) {
	results, err = Results(out.Results)
	if err != nil {
		return nil, err
	}
	plots, err := plotsOf(out.History)
	if err != nil {
		return results, err
	}

	writeResults := func(w io.Writer) error {
		_, err := fmt.Fprintf(w, "%s\n", results)
		return err
	}
	return results, writeFiles(out.Meta.Dir, append(historyFiles(out),
		file{"results.edn", writeResults},
		file{"jepsen.log", func(w io.Writer) error { return writeLog(w, out, results) }},
		file{"timeline.html", func(w io.Writer) error { return writeTimeline(w, out.Options.Workload, out.History) }},
		file{"messages.svg", func(w io.Writer) error { return writeMessages(w, out.Meta.Dir) }},
		file{"latency-raw.png", plots.latencies},
		file{"latency-quantiles.png", plots.latencyQuantiles},
		file{"rate.png", plots.rates},
	))
}

// SaveHistory writes the files that Jepsen leaves behind if a run fails before
// it is checked: the history, and a log that ends with the failure.
func SaveHistory(out *testbench.Outcome, failure string) error {
	log := file{"jepsen.log", func(w io.Writer) error { return writeFailedLog(w, out, failure) }}
	return writeFiles(out.Meta.Dir, append(historyFiles(out), log))
}

type file struct {
	name  string
	write func(io.Writer) error
}

func historyFiles(out *testbench.Outcome) []file {
	return []file{
		{"history.edn", func(w io.Writer) error { return writeLines(w, out.History, appendOp) }},
		{"history.txt", func(w io.Writer) error { return writeLines(w, out.History, appendPrinted) }},
	}
}

// writeFiles writes the files concurrently, and points the workload's "latest"
// link at their directory.
func writeFiles(dir string, files []file) (err error) {
	done := make(chan error, len(files))
	for _, f := range files {
		go func() { done <- writeFile(filepath.Join(dir, f.name), f.write) }()
	}
	for range files {
		err = errors.Join(err, <-done)
	}
	return errors.Join(err, link(filepath.Base(dir), filepath.Join(filepath.Dir(dir), "latest")))
}

func writeFile(path string, write func(io.Writer) error) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	buffered := bufio.NewWriterSize(file, 1<<16)
	return errors.Join(write(buffered), buffered.Flush(), file.Close())
}

// LastLine returns the line that ends the output of a test.
func LastLine(v checker.Verdict) string {
	switch v {
	case checker.Valid:
		return "Everything looks good! ヽ(‘ー`)ノ"
	case checker.Invalid:
		return "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻"
	}
	return "Errors occurred during analysis, but no anomalies found. ಠ~ಠ"
}

// drawings holds the results of the Jepsen checkers that only produce plots or listings, and are always valid.
const drawings = `"perf":{"latency-graph":{"valid?":true},"rate-graph":{"valid?":true},"valid?":true},` +
	`"timeline":{"valid?":true},"exceptions":{"valid?":true}`

// resultsOrder lists the result fields in Maelstrom's order. Eddy adds
// "problems" and "cause", which explain why a run is invalid beyond what the
// workload's checker reports.
var resultsOrder = []string{"stats", "availability", "net", "workload", "problems", "cause", "valid?"}

// Results returns the results as Jepsen prints them and stores them in results.edn.
func Results(r checker.Results) ([]byte, error) {
	text, err := json.Marshal(r)
	if err != nil {
		return nil, fmt.Errorf("encode the results: %w", err)
	}

	fields := map[string][]byte{}
	jsontext.Fields(text, func(name, value []byte) bool {
		fields[jsontext.Unquote(name)] = value
		return true
	})

	ordered := []byte("{" + drawings)
	for _, name := range resultsOrder {
		if value := fields[name]; value != nil {
			ordered = slices.Concat(ordered, []byte(`,"`+name+`":`), value)
		}
	}
	return pretty(appendValue(nil, append(ordered, '}'), "")), nil
}
