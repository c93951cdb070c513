// Package journals prints the journals of nodes and points out any corruption in them.
package journals

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"eddy/actor/node/journal"
	"eddy/internal/disk"
	"eddy/internal/glob"
	"eddy/internal/text/textfile"
	"eddy/workload/report"
)

// Files expands args into a list of journal files. Each directory is replaced
// by the journals in it, sorted by name.
func Files(args []string) (files []string, err error) {
	for _, arg := range args {
		info, err := os.Stat(arg)
		if err != nil {
			return nil, fmt.Errorf("%w. Specify a journal or a --data directory", err)
		}
		if !info.IsDir() {
			files = append(files, arg)
			continue
		}

		found := glob.In(arg, "*"+disk.Suffix)
		if len(found) == 0 {
			return nil, fmt.Errorf("%s has no *%s file. Specify a --data directory", arg, disk.Suffix)
		}
		files = append(files, found...)
	}
	return files, nil
}

// Print prints a journal and its segments, if it has any. sound is false if the
// node would reject the journal. If quiet is true, the records are omitted.
// record returns the function that formats the records of a given service.
func Print(
	out io.Writer, file string, quiet bool, record func(service string) func([]byte) string,
) (sound bool, err error) {
	all, err := textfile.ReadBinary(file, textfile.JournalBytesMax)
	if err != nil {
		return false, err
	}
	if len(all) == 0 {
		fmt.Fprintf(out, "%s is empty: its node starts without data\n", file)
		return true, nil
	}

	held, damage := journal.Parse(file, all)
	records := 0
	for _, b := range held.Batches {
		records += len(b.Records)
	}
	if held.Header.Node != "" && held.Segments == nil {
		fmt.Fprintf(out, "%s: %s, format %d, of node %s: %s in %s, %d bytes\n",
			file, held.Header.Holds, held.Header.Format, held.Header.Node,
			report.Plural(records, "record", "records"), report.Plural(len(held.Batches), "batch", "batches"), held.End)
	}

	if !quiet {
		show := recordText(held.Header.Holds, record)
		for _, b := range held.Batches {
			for _, r := range b.Records {
				fmt.Fprintf(out, "%8d  %s\n", b.Offset, show(r))
			}
		}
	}

	switch {
	case damage != nil:
		fmt.Fprintln(out, report.Printable(damage.Error()))
		return false, nil
	case held.Torn > 0:
		fmt.Fprintf(out, "%d bytes after the last batch belong to a torn write: "+
			"they will be truncated when the node next starts\n", held.Torn)
	}
	if owner, _, _ := strings.Cut(filepath.Base(file), disk.Suffix); owner != held.Header.Node {
		fmt.Fprintf(out, "%s would reject this file, which holds the data of %s\n", owner, held.Header.Node)
		return false, nil
	}

	sound = true
	for _, number := range held.Segments {
		segment := fmt.Sprintf("%s.%d", file, number)
		if info, err := os.Stat(segment); err == nil && info.Size() == 0 {
			continue // The node was about to delete this segment.
		}
		whole, err := Print(out, segment, quiet, record)
		if err != nil {
			return false, err
		}
		sound = sound && whole
	}
	return sound, nil
}

// recordText returns a function that formats the records of a service. JSON
// records are printed unchanged.
func recordText(holds string, record func(service string) func([]byte) string) func([]byte) string {
	name, _, _ := strings.Cut(holds, " ")
	own := record(name)
	return func(record []byte) string {
		switch {
		case json.Valid(record):
			return report.Printable(string(record))
		case own != nil:
			return own(record)
		}
		return fmt.Sprintf("%q", record)
	}
}
