package drawing

import (
	"cmp"
	"strings"

	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/slowest"
	"eddy/trace"
)

// heldRequestsMax is the number of the slowest requests that are searched for holds. The search keeps all records of
// their time in memory.
const heldRequestsMax = 100

// markHolds adds a tick for each slow request that an actor has held, with the words of --slowest. The page shows them
// among the details of the request, where the kind and the text form one sentence.
func markHolds(page *picture.Page, run *model.Run, part Span) error {
	if run.Files().Untraced() || run.Files().Messages == "" {
		return nil
	}

	inPart := trace.Filter{Between: true, From: part.From, To: cmp.Or(part.To, model.Forever)}
	report, err := slowest.Find(run, heldRequestsMax, inPart)
	if err != nil {
		return err
	}

	for _, request := range report.Requests {
		if len(request.Holds) == 0 || !part.holds(request.Holds[0].From) {
			continue
		}

		hold := request.Holds[0]
		page.Event(picture.Event{
			At:      hold.From,
			Lane:    picture.Lane{Node: hold.Node, Actor: hold.Actor},
			Kind:    "delayed",
			Message: request.ID,
			Text:    "because " + strings.ReplaceAll(strings.Join(request.Waits, "; "), ":;  ", ":"),
		})
	}
	return nil
}
