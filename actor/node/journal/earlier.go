package journal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"eddy/internal/nodekit/disk"
)

// Earlier describes a migration of legacy data. It imports the data that an earlier version of a service stored in a
// file in the journal's directory. A journal that has no records yet begins with that data. The file is left unchanged.
type Earlier struct {
	Suffix string // suffix of the file name after the node's ID, such as ".db"
	// Read converts the legacy file at path to journal records. It must not modify the file.
	Read func(path string) (records [][]byte, err error)
}

// read returns the records of a node's earlier data, or nil if there is none. A node must not start empty while a file
// in its directory may hold its data, so read returns an error for files that it does not recognise.
func (e *Earlier) read(dir, id string) (records [][]byte, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	for _, entry := range entries {
		suffix, own := strings.CutPrefix(entry.Name(), id)
		path := filepath.Join(dir, entry.Name())
		switch {
		case !own || !strings.HasPrefix(suffix, ".") || !entry.Type().IsRegular():
			// The file is not this node's. The dot keeps n1 from claiming the files of n10.
		case strings.HasPrefix(suffix, disk.Suffix):
			// The journal's own files are expected, but it has replayed no record, so no segment may hold any.
			isSegment := segmentOf(strings.TrimPrefix(suffix, disk.Suffix)) > 0
			if info, err := entry.Info(); err == nil && isSegment && info.Size() > headerMax {
				return nil, fmt.Errorf("the node has no journal, but %s is a segment of one: "+
					"restore all files of the node as they were when it stopped, "+
					"or move them to another directory", path)
			}
		case e != nil && suffix == e.Suffix:
			records, err = e.Read(path)
			if err != nil {
				return nil, fmt.Errorf("the data of an earlier eddy in %s cannot be read: %w", path, err)
			}
		default: // Another service or version may have stored the node's data here.
			if err := foreign(path); err != nil {
				return nil, err
			}
		}
	}
	return records, nil
}

// headerMax is an upper bound on the size of a segment without records.
const headerMax = 1 << 10

// foreign returns an error if a file may hold a node's data, which is the case if it is binary or is text in one of
// Eddy's formats.
func foreign(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	// The beginning suffices to recognise text. A shorter file is no error.
	begin := make([]byte, 512)
	n, err := io.ReadFull(f, begin)
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, io.EOF) {
		return err
	}

	// The read may have stopped within a character, so the last bytes need not be valid UTF-8.
	begin = begin[:n]
	text := !bytes.ContainsRune(begin, 0) && utf8.Valid(begin[:max(0, n-utf8.UTFMax)])
	if text && !bytes.HasPrefix(begin, []byte("eddy ")) {
		return nil
	}
	return fmt.Errorf("the node has no journal yet, and %s may hold its data, which this service cannot read: "+
		"start the service and the eddy that wrote it. "+
		"If the node is to start without data, move the file to another directory", path)
}
