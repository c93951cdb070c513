package journalcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"eddy/actor/node/journal"
	"eddy/internal/base/glob"
	"eddy/internal/base/textfile"
	"eddy/internal/nodekit/disk"
	"eddy/workload/report"
)

// This file prints the journals of nodes and points out any corruption in them.

// journalFiles expands args into a list of journal files. Each directory is replaced
// by the journals in it, sorted by name.
func journalFiles(args []string) (files []string, err error) {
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

// printJournal prints a journal and its segments, if it has any. sound is false if the
// node would reject the journal. If quiet is true, the records are omitted.
// record returns the function that formats the records of a given service.
func printJournal(
	out io.Writer, file string, quiet bool, record func(service string) func([]byte) string,
) (sound bool, err error) {
	p := printer{out: out, quiet: quiet, record: record}
	list := listOf(file)
	if _, err := os.Stat(list); err == nil { // A segment may have been copied without its list.
		p.rejection = journal.Verify(list)
	}

	sound, err = p.print(file)
	if sound && p.rejection != nil {
		fmt.Fprintln(out, report.Printable(p.rejection.Error()))
		return false, nil
	}
	return sound, err
}

// listOf returns the file that lists a segment. For any other file, it returns that file.
func listOf(file string) string {
	if list := strings.TrimSuffix(file, filepath.Ext(file)); strings.HasSuffix(list, disk.Suffix) {
		return list
	}
	return file
}

// printer prints the files of one journal.
type printer struct {
	out       io.Writer
	quiet     bool
	record    func(service string) func([]byte) string
	rejection error // the error with which the node would reject the journal, or nil
}

// print prints a file and the segments that it lists. sound is false if it has reported damage in one of them.
func (p printer) print(file string) (sound bool, err error) {
	out := p.out
	all, err := textfile.ReadBinary(file, textfile.JournalBytesMax)
	if err != nil {
		return false, err
	}
	if len(all) == 0 {
		switch {
		case p.rejection != nil:
		case listOf(file) == file:
			fmt.Fprintf(out, "%s is empty: its node starts without data\n", file)
		default:
			fmt.Fprintf(out, "%s is empty\n", file)
		}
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

	if !p.quiet {
		show := recordText(held.Header.Holds, p.record)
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
	case held.Torn > 0 && p.rejection == nil:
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
		info, err := os.Stat(segment)
		isMissing := errors.Is(err, fs.ErrNotExist) && p.rejection != nil
		if isMissing || err == nil && info.Size() == 0 {
			continue // Either the node was about to delete this segment, or the rejection reports it.
		}
		whole, err := p.print(segment)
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
