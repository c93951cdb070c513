package testbench

import (
	"io"
	"time"

	"eddy/testbench/cluster"
	"eddy/testbench/cluster/action"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/delays"
	"eddy/testbench/stored"
)

// Mortal is a [Node] that can be killed.
//
// Deprecated: use [Killable].
type Mortal = nemesis.Killable

// FaultOptions holds the options for all faults.
//
// Deprecated: use eddy/testbench/cluster/nemesis.Options.
type FaultOptions = nemesis.Options

// DefaultFaults returns the default options of all faults.
//
// Deprecated: use eddy/testbench/cluster/nemesis.Defaults.
func DefaultFaults() FaultOptions { return nemesis.Defaults() }

// These constants are limits and defaults for a run.
//
// Deprecated: Use [Options.Validate] to check the limits, and [Environment.InitTimeout] to set the init timeout.
const (
	WorkersMax   = cluster.WorkersMax
	LatencyMsMax = cluster.LatencyMsMax
	InitTimeout  = initTimeout
)

// Lateness collects the test bench's scheduling delays, and Figures summarises them.
//
// Deprecated: use eddy/testbench/delays.
type (
	Lateness = delays.Collection
	Figures  = delays.Figures
)

// These constants are the names of the files and directories of a stored run.
//
// Deprecated: use eddy/testbench/stored.
const (
	HistoryFile  = stored.HistoryFile
	MessagesFile = stored.MessagesFile
	ResultsFile  = stored.ResultsFile
	PlotFile     = stored.PlotFile
	LogDir       = stored.LogDir
	DefaultStore = stored.DefaultStore
)

// Recording writes a run to its files while the run is in progress.
//
// Deprecated: use eddy/testbench/stored.
type Recording = stored.Recording

// NewRunDir creates the directory for a run.
//
// Deprecated: use eddy/testbench/stored.
func NewRunDir(dir, workload string, start time.Time) (string, error) {
	return stored.NewRunDir(dir, workload, start)
}

// PointLatest points the "latest" symlink in the store directory dir at run.
//
// Deprecated: use eddy/testbench/stored.
func PointLatest(dir, run string) error { return stored.PointLatest(dir, run) }

// These types have moved.
//
// Deprecated: Use eddy/testbench/cluster/action.
type (
	Action = action.Action
)

// These constants have moved.
//
// Deprecated: Use eddy/testbench/cluster/action.
const (
	DoAsk     = action.DoAsk
	DoCut     = action.DoCut
	DoDeafen  = action.DoDeafen
	DoDelay   = action.DoDelay
	DoDisk    = action.DoDisk
	DoDrop    = action.DoDrop
	DoEnd     = action.DoEnd
	DoHeal    = action.DoHeal
	DoKill    = action.DoKill
	DoLate    = action.DoLate
	DoLatency = action.DoLatency
	DoLose    = action.DoLose
	DoMend    = action.DoMend
	DoPause   = action.DoPause
	DoRate    = action.DoRate
	DoRestart = action.DoRestart
	DoResume  = action.DoResume
	DoSkew    = action.DoSkew
	DoTwice   = action.DoTwice
)

// FormatActions has moved.
//
// Deprecated: Use [action.Format].
func FormatActions(actions []action.Action) string { return action.Format(actions) }

// ParseActions has moved.
//
// Deprecated: Use [action.Parse].
func ParseActions(text string) ([]action.Action, error) { return action.Parse(text) }

// These constants have moved.
//
// Deprecated: Use eddy/testbench/cluster.
const (
	KindAlteredReply   = cluster.KindAlteredReply
	KindSilence        = cluster.KindSilence
	NodeDown           = cluster.NodeDown
	NodePaused         = cluster.NodePaused
	NodeRunning        = cluster.NodeRunning
	NodeStarting       = cluster.NodeStarting
	UnfinishedBytesMax = cluster.UnfinishedBytesMax
)

// These types have moved.
//
// Deprecated: Use eddy/testbench/stored.
type (
	Manifest = stored.Manifest
)

// These constants have moved.
//
// Deprecated: Use eddy/testbench/stored.
const (
	RunFile = stored.RunFile
)

// NewRecording has moved.
//
// Deprecated: Use [stored.NewRecording].
func NewRecording(dir string, bytesMax int64) (*stored.Recording, error) {
	return stored.NewRecording(dir, bytesMax)
}

// NewRecordingTo has moved.
//
// Deprecated: Use [stored.NewRecordingTo].
func NewRecordingTo(create func(name string) (io.WriteCloser, error), bytesMax int64) (*stored.Recording, error) {
	return stored.NewRecordingTo(create, bytesMax)
}

// ReadManifest has moved.
//
// Deprecated: Use [stored.ReadManifest].
func ReadManifest(dir string) (made stored.Manifest, ok bool, err error) {
	return stored.ReadManifest(dir)
}
