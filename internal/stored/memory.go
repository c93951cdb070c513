package stored

import (
	"bytes"
	"io"
)

// Memory holds a run's files in memory instead of on disk, keyed by file name.
type Memory map[string]*bytes.Buffer

// Create creates a file in memory. It can be passed to [NewRecordingTo].
func (m Memory) Create(name string) (io.WriteCloser, error) {
	m[name] = &bytes.Buffer{}
	return unclosed{m[name]}, nil
}

// Texts returns the contents of the files, keyed by file name.
func (m Memory) Texts() map[string][]byte {
	texts := make(map[string][]byte)
	for name, text := range m {
		texts[name] = text.Bytes()
	}
	return texts
}

type unclosed struct{ *bytes.Buffer }

func (unclosed) Close() error { return nil }
