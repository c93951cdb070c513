package textfile

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// Limits of the size of a file. eddy help limits lists them.
const (
	ReportBytesMax  = 256 << 20 // benchmarks, sweeps and the results of a run
	JournalBytesMax = 4 << 30   // one file of a journal
	HistoryBytesMax = 16 << 30  // a history, after decompression
	LineBytesMax    = 512 << 20 // one line of a log or a trace, which may have any length
	ProgramBytesMax = 1 << 30   // programs that are loaded into memory
)

// File is an open text file. It reads as [NewReader] does.
type File struct {
	*bufio.Reader
	io.Closer
}

// Open opens a text file of at most limit bytes, which may be gzipped. If its size is not known in advance, as that of
// a pipe, a read fails at the limit.
func Open(path string, limit int64) (*File, error) {
	file, src, err := openLimited(path, limit)
	if err != nil {
		return nil, err
	}
	text, err := Unzip(src, limit)
	if err != nil {
		file.Close()
		return nil, &fs.PathError{Op: "read", Path: path, Err: err}
	}
	return &File{text, file}, nil
}

// Unzip is like [NewReader] for a text of at most limit bytes that may be gzipped.
func Unzip(src io.Reader, limit int64) (*bufio.Reader, error) {
	raw := bufio.NewReaderSize(src, lookAheadBytes)
	if magic, _ := raw.Peek(2); string(magic) != "\x1f\x8b" {
		return NewReader(Limit(raw, limit)), nil
	}
	plain, err := gzip.NewReader(raw)
	if err != nil {
		return nil, fmt.Errorf("unzip: %w", err)
	}
	return NewReader(Limit(plain, limit)), nil
}

// ReadFile returns the text of a file of at most limit bytes.
func ReadFile(path string, limit int64) ([]byte, error) {
	file, err := Open(path, limit)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(file)
}

// ReadBinary is like [ReadFile], but does not convert the content.
func ReadBinary(path string, limit int64) ([]byte, error) {
	file, src, err := openLimited(path, limit)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(src)
}

// OpenBinary is like [os.Open], but rejects devices such as /dev/zero, which have no end. It accepts pipes, the null
// device and standard input.
func OpenBinary(path string) (*os.File, error) {
	if info, err := os.Stat(path); err == nil && info.Mode()&fs.ModeDevice != 0 {
		null, _ := os.Stat(os.DevNull)
		if !os.SameFile(info, null) && path != "/dev/stdin" {
			return nil, &fs.PathError{Op: "open", Path: path, Err: errors.New("this is a device: expected a file")}
		}
	}
	return os.Open(path)
}

func openLimited(path string, limit int64) (*os.File, io.Reader, error) {
	file, err := OpenBinary(path)
	if err != nil {
		return nil, nil, err
	}
	if info, err := file.Stat(); err == nil && info.Size() > limit {
		file.Close()
		return nil, nil, &fs.PathError{Op: "read", Path: path, Err: tooLarge(limit)}
	}
	return file, Limit(file, limit), nil
}

func tooLarge(limit int64) error {
	return fmt.Errorf("the content is larger than %d MiB, the limit for this kind of file", limit>>20)
}

// Limit is like [io.LimitReader], but a read fails if src has more than limit bytes.
func Limit(src io.Reader, limit int64) io.Reader { return &limited{src: src, limit: limit} }

type limited struct {
	src         io.Reader
	limit, read int64
}

func (l *limited) Read(p []byte) (int, error) {
	if l.read > l.limit {
		return 0, tooLarge(l.limit)
	}

	n, err := l.src.Read(p)
	l.read += int64(n)
	if l.read > l.limit {
		return 0, tooLarge(l.limit)
	}
	return n, err
}
