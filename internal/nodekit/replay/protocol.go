// Package replay is the protocol by which the recordings of a run's nodes are replayed. Only the program that made a
// recording has the code to replay it, so each one is replayed in a process of that program: with [Variable] in its
// environment, node.Run reads a [Request] from it, replays instead of serving, and writes a [Result].
//
// Package actor/node imports this package for those types, so it may import no more than package actor.
package replay

import (
	"bytes"
	"encoding/json"
	"time"

	"eddy/actor"
)

// Variable is the environment variable that holds a [Request] as JSON.
const Variable = "EDDY_REPLAY"

// Suffix ends the name of a node's recording. The name begins with the node's id and the time of its start.
const Suffix = ".recording"

// Request asks a node's program to replay a recording.
type Request struct {
	File       string `json:"file"`
	Result     string `json:"result"` // the file to which the Result is written
	OtherBuild bool   `json:"other_build,omitempty"`
	// Trace is a file to which a full trace is written, or empty.
	Trace string `json:"trace,omitempty"`
	// StatesAt asks for the actors' states at each of these times, which must be in ascending order. The replay stops
	// at the last one.
	StatesAt []time.Time `json:"states_at,omitempty"`
	// Message asks for the states before and after the step that handles the message with this id.
	Message string `json:"message,omitempty"`
	// Hold makes the replay wait for a debugger before the first step at or after this time.
	Hold time.Time `json:"hold,omitzero"`
}

// Result is the outcome of a replay.
type Result struct {
	Error      string `json:"error,omitempty"`       // why there was no replay
	OtherBuild bool   `json:"other_build,omitempty"` // the Error is that the program has different sources

	Steps   int       `json:"steps"`
	Outputs int       `json:"outputs"` // the lines that were identical
	Began   time.Time `json:"began"`
	Reached time.Time `json:"reached"` // the time of the last step
	// Difference describes the step at Reached if it differed from the recording, or returned only there.
	Difference string `json:"difference,omitempty"`
	Finished   bool   `json:"finished,omitempty"` // all steps of the recording have been replayed
	Ended      string `json:"ended,omitempty"`    // why the recording ended early

	// States has an entry for each time in StatesAt. For a Message it has two, before and after Step, or none if no
	// actor has handled the message.
	States [][]actor.State `json:"states,omitempty"`
	Step   *actor.Step     `json:"step,omitempty"`
}

// Handler returns the actor that has handled the message with the given id, and the message's type, if the lines of a
// trace record that.
func Handler(lines []byte, id string) (path, typ string, found bool) {
	for line := range bytes.Lines(lines) {
		if !bytes.Contains(line, []byte(id)) {
			continue
		}
		var record struct{ Event, Actor, Type, ID string }
		if json.Unmarshal(line, &record) != nil || record.ID != id {
			continue
		}

		isHandling := record.Event != string(actor.RecordSend) && record.Event != string(actor.RecordDrop)
		if isHandling && record.Actor != "stdin" {
			return record.Actor, record.Type, true
		}
	}
	return "", "", false
}
