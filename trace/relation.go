package trace

import (
	"bytes"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// Relation links a message to its cause. Both are identified by the hashes of their IDs.
type Relation struct {
	ID, Cause uint64
	Tick      bool // whether the cause is a timer event
}

// Relations returns the causes of all messages. The cause of a service's reply is the request.
func (r *Run) Relations(hash func(id []byte) uint64) (all []Relation, err error) {
	requests := make(map[string]uint64) // requests to services, by node, service and msg_id
	_, err = r.Records(func(e *Record) error {
		switch {
		case e.Actor == Stdout && wire.IsService(e.Dest):
			msgID := jsontext.Field(e.BodyText(), "msg_id")
			requests[e.Node+"/"+e.Dest+"/"+string(msgID)] = hash(e.ID)
		case e.Actor == Stdin && wire.IsService(e.Src):
			// The body may be truncated before its in_reply_to, but the node also puts that number into the ID.
			msgID, found := bytes.CutPrefix(e.ID, []byte(e.Src+"/"+e.Node+"-"))
			if !found {
				msgID = jsontext.Field(e.BodyText(), "in_reply_to")
			}
			if request, known := requests[e.Node+"/"+e.Src+"/"+string(msgID)]; known && len(e.ID) > 0 {
				all = append(all, Relation{hash(e.ID), request, false})
			}
		}

		if len(e.ID) > 0 && len(e.Cause) > 0 && string(e.ID) != string(e.Cause) {
			all = append(all, Relation{hash(e.ID), hash(e.Cause), e.Kind == Tick})
		}
		return nil
	})
	return all, err
}
