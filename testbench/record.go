package testbench

import (
	"path/filepath"
	"strings"

	"eddy/actor/node"
	"eddy/internal/logformat/overload"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/stored"
)

// NodeEnv returns the extra environment variables for the nodes of a run that is stored in dir.
func (o *Options) NodeEnv(dir string) []string {
	env := append([]string{overload.Variable(o.RequestTimeout())}, o.Env...)
	if len(o.Overrides) > 0 {
		env = append(env, node.ActorsVariable+"="+strings.Join(o.Overrides, overrides.Separator))
	}

	dir, err := filepath.Abs(dir) // Maelstrom runs nodes in another directory.
	if !o.Record || err != nil {
		return env
	}

	record := node.RecordOptions{Dir: filepath.Join(dir, stored.RecordingDir), BytesMax: o.StoreBytesMax}
	if record.BytesMax == 0 {
		record.BytesMax = recordingBytesMax
	}
	return append(env, record.Variable())
}

// recordingBytesMax is the size of the largest recording that can be replayed.
const recordingBytesMax = 4 << 30
