package play

import (
	"encoding/json"
	"fmt"
	"slices"

	"eddy/trace"
)

// MessageView is a message with its body, causes and effects.
type MessageView struct {
	ID      int64           `json:"id"`
	Src     string          `json:"src"`
	Dest    string          `json:"dest"`
	Body    json.RawMessage `json:"body"`
	Sent    int64           `json:"sent"`
	Arrives int64           `json:"arrives"`
	Lost    string          `json:"lost"`
	Causes  []int64         `json:"causes"`  // the chain of messages that led to it, nearest first
	Effects []int64         `json:"effects"` // the messages that it caused directly
}

const effectsMax = 1000

func (b *Bench) message(r *Request) (any, error) {
	made, err := b.run(r)
	if err != nil {
		return nil, err
	}
	return made.message(r.ID)
}

func (r *recordedRun) message(id int64) (any, error) {
	i, found := slices.BinarySearchFunc(r.timeline.Messages, id, func(m MessageRow, id int64) int {
		return int(m[colID] - id)
	})
	if !found {
		return nil, fmt.Errorf("this run has no message %d: choose one in the diagram", id)
	}

	m := r.timeline.Messages[i]
	view := MessageView{
		ID:      m[colID],
		Src:     r.timeline.name(m[colSrc]),
		Dest:    r.timeline.name(m[colDest]),
		Body:    r.bodies[m[colID]],
		Sent:    m[colSent],
		Arrives: m[colArrives],
		Causes:  []int64{},
		Effects: []int64{},
	}
	if m[colLost] >= 0 {
		view.Lost = r.timeline.Lost[m[colLost]]
	}

	if err := r.findCauses(); err != nil {
		return nil, err
	}
	causesMax := len(r.timeline.Messages)
	for cause, known := r.cause[id]; known && len(view.Causes) < causesMax; cause, known = r.cause[cause] {
		view.Causes = append(view.Causes, cause)
	}
	view.Effects = append(view.Effects, r.effects[id][:min(effectsMax, len(r.effects[id]))]...)
	return view, nil
}

func (f *Film) name(endpoint int64) string {
	if n := int64(len(f.Nodes)); endpoint >= n {
		return f.Ends[endpoint-n]
	}
	return f.Nodes[endpoint]
}

// findCauses finds the network message that caused each other one, by following
// the chain of messages between a node's actors.
func (r *recordedRun) findCauses() error {
	if r.cause != nil {
		return nil
	}
	run, err := r.traced()
	if err != nil || run == nil {
		return err
	}
	r.cause = make(map[int64]int64)
	r.effects = make(map[int64][]int64)

	numbers := make(map[string]int64) // maps a message's name to its network ID
	err = run.EachMessage(func(m *trace.Message) error {
		if m.Kind == trace.MessageSent {
			if name := m.Name(); name != "" {
				numbers[name] = m.ID
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	because := make(map[string]string) // maps each message between actors to its cause
	type sent struct {
		id    int64
		cause string
	}
	var all []sent
	_, err = run.Records(func(e *trace.Record) error {
		if e.Kind == trace.Send && e.Actor == trace.Stdout {
			if id, known := numbers[e.Name()]; known {
				all = append(all, sent{id, string(e.Cause)})
			}
			return nil
		}
		if len(e.ID) > 0 && len(e.Cause) > 0 && e.Actor != trace.Stdin {
			because[string(e.ID)] = string(e.Cause)
		}
		return nil
	})
	if err != nil {
		return err
	}

	slices.SortFunc(all, func(a, b sent) int { return int(a.id - b.id) })
	for _, m := range all {
		name := m.cause
		for range len(because) + 1 {
			if id, known := numbers[name]; known {
				if id < m.id {
					r.cause[m.id] = id
					r.effects[id] = append(r.effects[id], m.id)
				}
				break
			}
			name = because[name]
			if name == "" {
				break
			}
		}
	}
	return nil
}
