package workers

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/actor/node/journal"
	"eddy/internal/base/glob"
)

// This file looks into the files of a journal and of an embedded server, without opening or changing either.

// blankBytesMax is how much of a journal's file is read. A longer file is assumed to hold data.
const blankBytesMax = 64 << 10

// readBeginning returns at most blankBytesMax bytes of a file.
func readBeginning(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, blankBytesMax))
}

// journalOwner returns the service and flags in the header of a journal, or "" if it has no readable header.
func journalOwner(file string) string {
	text, err := readBeginning(file)
	if err != nil {
		return ""
	}
	held, _ := journal.Parse(file, text) // Damage after the header does not matter.
	return held.Header.Holds
}

// isBlankJournal reports whether a journal is known to hold no data of clients, or has no files at all. It is false for
// a damaged journal, and for Raft, which writes records of its own.
func isBlankJournal(file, service string) bool {
	if _, err := os.Lstat(file); errors.Is(err, fs.ErrNotExist) { // Its segments may still be there.
		return len(glob.In(filepath.Dir(file), filepath.Base(file)+".*")) == 0
	}

	segments, isBlank := readBlankFile(file, service)
	return isBlank && !slices.ContainsFunc(segments, func(number uint32) bool {
		_, isBlank := readBlankFile(fmt.Sprintf("%s.%d", file, number), service)
		return !isBlank
	})
}

// readBlankFile returns the segments that a journal's file lists, and whether its own records hold no data of clients.
func readBlankFile(file, service string) (segments []uint32, isBlank bool) {
	text, err := readBeginning(file)
	if err != nil || len(text) == blankBytesMax {
		return nil, false
	}
	held, err := journal.Parse(file, text)
	if err != nil || held.Torn > 0 {
		return nil, false
	}

	for _, batch := range held.Batches {
		for _, record := range batch.Records {
			if service != "kafka" || !isKafkaStartRecord(record) {
				return nil, false
			}
		}
	}
	return held.Segments, true
}

// isKafkaStartRecord reports whether a record is one that kafka writes at every start: its data history, or its promise
// about offsets.
func isKafkaStartRecord(record []byte) bool {
	var item struct {
		Type string `json:"t"`
	}
	return json.Unmarshal(record, &item) == nil && (item.Type == "history" || item.Type == "p")
}

// holdsKeys reports whether an embedded server's directory has a key of the cluster in the store that the service uses.
// Other clusters may share the directory, so it searches the files for the beginning of such a key's subject.
func holdsKeys(dir, cluster, service string) bool {
	if dir == "" || storeStrategies[service] == nil {
		return false
	}

	store := "lin-kv"
	if slices.Contains(storeStrategies[service], "seq-kv") {
		store = "seq-kv"
	}
	subject := []byte("$KV.eddy_nodes." + cluster + "." + store + ".")
	return anyFile(dir, func(name string, _ fs.DirEntry) bool {
		if !strings.Contains(name, "/KV_eddy_nodes/") {
			return false
		}
		text, _ := os.ReadFile(filepath.Join(dir, name)) // The server reports a file that cannot be read.
		return bytes.Contains(text, subject)
	})
}
