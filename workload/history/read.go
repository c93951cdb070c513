package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"eddy/internal/base/lazy"
	"eddy/internal/base/textfile"
)

// ReadFile reads a history in any of the formats that docs/verdicts.md lists, optionally gzipped. It recognises the
// format by its content. An error names the file, the line and what was expected, and is returned together with the
// operations read before it. For a kafka run of Maelstrom 0.2.3, it completes history.edn from the history.txt
// next to it.
func ReadFile(path string) (History, error) {
	h, _, err := ReadFileAssuming(path)
	return h, err
}

// ReadFileAssuming is like [ReadFile], but also returns a description of each assumption that it made about missing
// times, indices and processes.
func ReadFileAssuming(path string) (h History, assumed []string, err error) {
	h, assumed, err = readFile(path, false)
	return h.Whole(), assumed, err
}

// ReadFileSharing is like [ReadFileAssuming], but stores long lists in [Op.List], which takes much less memory for a
// long run.
func ReadFileSharing(path string) (h History, assumed []string, err error) {
	return readFile(path, true)
}

func readFile(path string, share bool) (h History, assumed []string, err error) {
	file, err := textfile.OpenBinary(path)
	if err != nil {
		return nil, nil, fmt.Errorf("read history: %w", err)
	}
	defer file.Close()

	h, assumed, err = read(file, path, share)
	restoreValues(h, path)
	return h, assumed, err
}

// Read is like [ReadFile], but reads from src. The name is used in error messages.
func Read(src io.Reader, name string) (History, error) {
	h, _, err := read(src, name, false)
	return h.Whole(), err
}

func read(src io.Reader, name string, share bool) (h History, assumed []string, err error) {
	var format format
	text, err := textfile.Unzip(src, textfile.HistoryBytesMax)
	if err == nil {
		text, err = pasted(text)
	}
	if err == nil {
		format, err = formatOf(text)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}

	switch format {
	case formatEDN:
		return readEDN(text, name, share)
	case formatOpLines:
		return readOpLines(text, name)
	case formatJSONValues:
		return readJSONValues(text, name)
	}

	var size int64
	if file, ok := src.(*os.File); ok {
		if info, err := file.Stat(); err == nil {
			size = info.Size()
		}
	}
	return readLines(text, size, name, jsonLine, share)
}

// pasted removes the markup around a history that was copied from a document: comments above it, Markdown fences and
// line numbers.
func pasted(src *bufio.Reader) (*bufio.Reader, error) {
	start, _ := src.Peek(1 << 10)
	above := heading().Find(start)
	_, _ = src.Discard(len(above)) // cannot fail after the Peek
	fenced := bytes.Contains(above, fence)
	withNumbers := numbered().Match(start[len(above):])
	if !fenced && !withNumbers {
		return src, nil
	}

	text, err := io.ReadAll(src)
	if fenced {
		text, _, _ = bytes.Cut(text, fence)
	}
	if withNumbers {
		text = lineNumber().ReplaceAll(text, nil)
	}
	return bufio.NewReaderSize(bytes.NewReader(text), 1<<16), err
}

type format int

const (
	formatJSONLines  format = iota
	formatJSONValues        // an array of objects, or objects that span several lines
	formatEDN
	formatOpLines // the text format in which Jepsen prints operations
)

// formatOf detects the format of a history from the start of its first operation, without consuming any input. It
// tells JSON from EDN by the first key, which is a string in JSON and a keyword in EDN. An empty file is an empty
// history.
func formatOf(src *bufio.Reader) (format, error) {
	start, err := src.Peek(1 << 16)
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}

	text := bytes.TrimLeft(start, blanks)
	inside := bytes.TrimLeft(text, blanks+"[")
	switch {
	case len(text) == 0:
		return formatJSONLines, nil
	case bytes.HasPrefix(text, []byte("JEPSEN")):
		return 0, fmt.Errorf("this file is in Jepsen's binary format: " +
			"expected the history.edn or history.txt that Jepsen writes next to it")
	case text[0] == '[' && isJSONObject(inside):
		return formatJSONValues, nil
	case text[0] == ';' || text[0] == '#' || text[0] == '[' || text[0] == '(':
		return formatEDN, nil
	case text[0] == '{' && len(bytes.TrimSpace(firstLine(text))) == 1 && isJSONObject(text):
		return formatJSONValues, nil
	case text[0] == '{' && !isJSONObject(text) && bytes.HasPrefix(bytes.TrimLeft(text[1:], blanks), []byte(":")):
		return formatEDN, nil
	case text[0] == '{':
		return formatJSONLines, nil
	case hasOpLine(text):
		return formatOpLines, nil
	}
	return 0, fmt.Errorf("the file starts with %q: expected operations, one per line, "+
		"as JSON ({\"index\":0,...}) or as Maelstrom's EDN ({:index 0, ...}); docs/verdicts.md lists the other formats",
		excerpt(firstLine(text)))
}

// blanks lists the characters that may separate operations.
const blanks = " \t\r\n,"

// isJSONObject reports whether text starts with an opening brace followed by a string.
func isJSONObject(text []byte) bool {
	return len(text) > 0 && text[0] == '{' && bytes.HasPrefix(bytes.TrimLeft(text[1:], blanks), []byte{'"'})
}

func firstLine(text []byte) []byte {
	line, _, _ := bytes.Cut(text, []byte{'\n'})
	return bytes.TrimRight(line, "\r")
}

// readEDN reads a history in Maelstrom's EDN format. Each operation is a map, usually on its own line, and the maps
// may be enclosed in vectors or lists. An error gives the line on which the faulty operation begins.
func readEDN(src io.Reader, name string, share bool) (h History, assumed []string, err error) {
	text, err := io.ReadAll(src)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}

	// Most histories have one map on each line, which allows them to be parsed in parallel.
	lines := bufio.NewReader(bytes.NewReader(text))
	if h, assumed, err := readLines(lines, int64(len(text)), name, ednLine, share); err == nil {
		return h, assumed, nil
	}
	return readEDNForms(text, name)
}

// readEDNForms reads a history in EDN form by form, regardless of its line breaks.
func readEDNForms(text []byte, name string) (h History, assumed []string, err error) {
	r := &ednReader{src: text}
	var a assumptions
	open := 0 // number of vectors and lists that are still open
	for {
		if err := r.skipBlank(); err != nil {
			return h, nil, fmt.Errorf("%s, line %d: %w", name, r.line(), err)
		}
		if r.pos == len(r.src) && open == 0 {
			return a.whole(h, name)
		}

		switch c := r.peek(0); {
		case c == '[' || c == '(':
			open++
			r.pos++
			continue
		case open > 0 && (c == ']' || c == ')'):
			open--
			r.pos++
			continue
		}

		start := *r // save the position; computing its line number is slow, so that is done only on error
		form, err := r.required(nil, "an operation or the end of the vector")
		if err != nil && r.line() != start.line() {
			err = fmt.Errorf("the operation that starts here has an error on line %d: %w", r.line(), err)
		}
		if err == nil {
			err = appendOp(&h, form, &a)
		}
		if err != nil {
			return h, nil, fmt.Errorf("%s, line %d: %w", name, start.line(), err)
		}
	}
}

// exceptionData matches the data of an exception, and the key that follows it. Maelstrom stores a malformed reply
// there, and prints its field names as keywords even if they contain spaces or brackets. The exception's message
// repeats the reply.
var exceptionData = lazy.Regexp(`, :data \{:type :malformed-rpc-response, .*?\}(, :at \[|\}, :error ")`)

// ednLine converts a line that holds one complete EDN map to JSON.
func ednLine(line []byte) (json.RawMessage, error) {
	form, _, err := ednToJSON(line)
	if err != nil {
		form, _, err = ednToJSON(exceptionData().ReplaceAll(line, []byte("$1")))
	}
	if err == nil && form[0] != '{' {
		err = errors.New("expected a map")
	}
	return form, err
}

// appendOp parses a form as an operation and appends it to h.
func appendOp(h *History, form json.RawMessage, a *assumptions) error {
	if form[0] != '{' {
		return fmt.Errorf("%s is not an operation: expected a map such as "+
			"{:index 0, :time 0, :type :invoke, :process 0, :f :read, :value nil}", excerpt(form))
	}

	op, has, err := parseOp(form, nil)
	if err != nil {
		return err
	}
	if err := a.complete(&op, has); err != nil {
		return err
	}
	*h = append(*h, op)
	return nil
}

// ReadResults converts Maelstrom's results.edn to JSON with the same keys. For example, :valid? becomes "valid?", the
// quantile key 0.5 becomes "0.5", and :unknown becomes "unknown".
func ReadResults(src io.Reader, name string) (json.RawMessage, error) {
	text, err := textfile.Unzip(src, textfile.ReportBytesMax)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	edn, err := io.ReadAll(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}

	results, r, err := ednToJSON(edn)
	if err != nil {
		return nil, fmt.Errorf("%s, line %d: %w", name, r.line(), err)
	}
	if results[0] != '{' {
		return nil, fmt.Errorf("%s: the file contains %s: expected a map such as {:workload {...}, :valid? true}",
			name, excerpt(results))
	}
	return results, nil
}

// ReadResultsFile is like [ReadResults], but reads the named file.
func ReadResultsFile(path string) (json.RawMessage, error) {
	file, err := textfile.OpenBinary(path)
	if err != nil {
		return nil, fmt.Errorf("read results: %w", err)
	}
	defer file.Close()
	return ReadResults(file, path)
}
