//go:build !wasm

package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"os"
	"runtime/debug"
	"slices"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// ReadDatabase returns the records of a database, oldest first.
func ReadDatabase(path string) (records [][]byte, err error) {
	if info, err := os.Stat(path); err == nil && info.Size() == 0 {
		return nil, nil // the node was killed during its first start
	}

	// bbolt trusts the pages that it maps into memory, so corruption can make it panic or read outside the file.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if value := recover(); value != nil {
			records = nil
			err = fmt.Errorf("it is damaged: %v", value)
		}
	}()

	if err := checkMetas(path); err != nil {
		return nil, err
	}
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: lockTimeout})
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return nil, errors.New("another process has it open: stop that process first")
	case err != nil:
		return nil, fmt.Errorf("it is damaged, or is not a bbolt database: %w", err)
	}

	err = db.View(func(tx *bbolt.Tx) error {
		bucket := tx.Bucket([]byte("records"))
		if bucket == nil {
			return errors.New("it is another program's database")
		}
		return bucket.ForEach(func(number, sealed []byte) error {
			want := uint64(len(records) + 1)
			switch {
			case len(number) != 8 || binary.BigEndian.Uint64(number) != want:
				return fmt.Errorf("it is damaged: record %d is missing", want)
			case !hasValidChecksum(sealed):
				return fmt.Errorf("it is damaged: the checksum of record %d is wrong", want)
			}
			records = append(records, slices.Clone(sealed[4:]))
			return nil
		})
	})
	return records, errors.Join(err, db.Close())
}

// hasValidChecksum reports whether a stored record begins with the four-byte checksum of the rest.
func hasValidChecksum(sealed []byte) bool {
	if len(sealed) < 4 {
		return false
	}
	return crc32.Checksum(sealed[4:], crc32.MakeTable(crc32.Castagnoli)) == binary.BigEndian.Uint32(sealed)
}

// checkMetas verifies the database's two meta pages. If one is corrupt, bbolt silently uses the other, which may be
// missing the latest records.
func checkMetas(path string) error {
	const head, size, sum = 16, 64, 56 // offset of the meta in its page, its size, and its checksum's offset
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()

	meta := make([]byte, size)
	pageSize := int64(0) // the first meta contains the size of a page
	for i := range 2 {
		if _, err := file.ReadAt(meta, int64(i)*pageSize+head); err != nil {
			return errors.New("it is damaged: the file is truncated before the start of its data")
		}

		hash := fnv.New64a()
		_, _ = hash.Write(meta[:sum])
		if hash.Sum64() != binary.LittleEndian.Uint64(meta[sum:]) {
			return fmt.Errorf("it is damaged: the checksum of page %d is wrong", i)
		}
		pageSize = int64(binary.LittleEndian.Uint32(meta[8:]))
	}
	return nil
}

// lockTimeout is the timeout for locking the database, which a process that was just killed may still have open.
const lockTimeout = time.Second
