package main

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
)

// NATS silently drops the records of a damaged file, so the files are checked before it opens them. An orderly stop
// lists them in the file checksumsName, and the next start compares them with that list and removes it. The list has
// the line checksumsHeader, and then a checksumLine for each file. It has no times, so that it is valid for a copy.
const (
	checksumsName   = "eddy-nats.checksums"
	checksumsHeader = "eddy-nats checksums 1\n"
	checksumLine    = "%08x %d %q\n" // CRC-32C, size, and the name relative to the list, with slashes
)

// checksum describes the contents of a file.
type checksum struct {
	crc  uint32
	size int64
}

func checksumOf(path string) (checksum, error) {
	file, err := os.Open(path)
	if err != nil {
		return checksum{}, err
	}
	defer file.Close()

	hash := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	size, err := io.Copy(hash, file)
	return checksum{crc: hash.Sum32(), size: size}, err
}

// verifyChecksums returns an error if a file has changed since the last stop. Otherwise it durably removes the list,
// because the server is about to change the files.
func verifyChecksums(dir string) error {
	list := filepath.Join(dir, checksumsName)
	text, err := os.ReadFile(list)
	if errors.Is(err, fs.ErrNotExist) { // The server is new, was killed, or was of a release that wrote no list.
		return nil
	}
	if err != nil {
		return err
	}

	if err := compare(dir, string(text)); err != nil {
		return fmt.Errorf("%w.\nNothing was changed. Keep a copy of %s, because no node has this data. "+
			"If the file is damaged, restore that whole directory from a backup.\n"+
			"If another NATS server or release has used the directory, or you have copied jetstream into it, "+
			"remove only the file %s. The server then starts unchecked, and drops any records that it cannot read",
			err, dir, list)
	}

	if err := os.Remove(list); err != nil {
		return err
	}
	return syncPath(dir)
}

// compare returns an error that names the first file that differs from the list.
func compare(dir, list string) error {
	unreadable := fmt.Errorf("%s is damaged or from a later release", filepath.Join(dir, checksumsName))
	lines, found := strings.CutPrefix(list, checksumsHeader)
	if !found {
		return unreadable
	}

	for line := range strings.Lines(lines) {
		var want checksum
		var name string
		if _, err := fmt.Sscanf(line, checksumLine, &want.crc, &want.size, &name); err != nil {
			return unreadable
		}

		path := filepath.Join(dir, filepath.FromSlash(name))
		got, err := checksumOf(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("%s is missing", path)
		case err != nil:
			return err
		case got.size != want.size:
			return fmt.Errorf("%s has %d bytes, but had %d when the server stopped", path, got.size, want.size)
		case got.crc != want.crc:
			return fmt.Errorf("%s has changed since the server stopped: its checksum differs", path)
		}
	}
	return nil
}

// writeChecksums lists the files of a server that has stopped.
func writeChecksums(dir string) error {
	names, err := storedNames(dir)
	if err != nil {
		return err
	}

	list := []byte(checksumsHeader)
	for _, name := range names {
		// Otherwise, a power cut could keep the list and undo a change that it describes.
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := syncPath(path); err != nil {
			return err
		}
		if strings.HasSuffix(name, "/") {
			continue
		}

		sum, err := checksumOf(path)
		if err != nil {
			return err
		}
		list = fmt.Appendf(list, checksumLine, sum.crc, sum.size, name)
	}

	// NATS removes some files in the background, and its shutdown does not wait for that.
	if now, err := storedNames(dir); err != nil || !slices.Equal(now, names) {
		return errors.Join(errors.New("its files are still changing"), err)
	}

	if err := replacePrivately(filepath.Join(dir, checksumsName), list); err != nil {
		return err
	}
	return syncPath(dir)
}

// storedNames returns the names of JetStream's files and directories. Those of directories end with a slash.
func storedNames(dir string) (names []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), server.JetStreamStoreDir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}

		// File managers leave files such as .DS_Store, and NATS puts a dot before the name of a deleted stream.
		base := entry.Name()
		ignored := strings.HasPrefix(base, ".") || base == "Thumbs.db" || base == "desktop.ini"
		switch {
		case ignored && entry.IsDir():
			return fs.SkipDir
		case entry.IsDir():
			names = append(names, name+"/")
		case !ignored && entry.Type().IsRegular():
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

// syncPath makes a file or a directory durable.
func syncPath(path string) error {
	access := os.O_RDONLY
	if runtime.GOOS == "windows" {
		// Windows flushes only what is open for writing. NTFS stores earlier changes of names with the next flush.
		if info, err := os.Stat(path); err != nil || info.IsDir() {
			return err
		}
		access = os.O_WRONLY
	}

	file, err := os.OpenFile(path, access, 0)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
