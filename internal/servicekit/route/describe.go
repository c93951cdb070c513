package route

import (
	"slices"
	"strings"

	"eddy/internal/actorkit/describe"
)

// This file describes the messages and the decisions for traces; see package describe.

// View describes a timer of a router.
func (t Timer) View() string {
	return map[Timer]string{
		timerChoose: "choose the best hub that has replied",
		timerWiden:  "probe more nodes, unless a hub has been found",
		timerVerify: "check the hub, unless it has sent a message",
		timerRound:  "probe the usual hub and the missing nodes",
	}[t]
}

// DescribeAdvert describes the position of a node that has moved, and the nodes that it is missing.
func DescribeAdvert(d *describe.Description, a Advert) {
	d.AddIf(a.Version != 0 && len(a.Path) > 0, "route {route}", describe.Nodes(a.Path))
	d.AddIf(len(a.Missing) > 0, "cannot reach {missing}", describe.Nodes(a.Missing))
}

// LogTo makes the router log its changes of hub and route, and the peers that it suspects.
func (r *Router) LogTo(d *describe.Decisions) { r.decisions = d }

// Hub returns the node's parent, or the node itself if it is the root of its tree.
func (r *Router) Hub() int { return r.advert.Path.hub() }

func (p Path) hub() int { return int(p[max(len(p)-2, 0)]) }

func (p Path) text(ids []string) string {
	var names []string
	for _, node := range p {
		names = append(names, ids[node])
	}
	return strings.Join(names, ",")
}

// logMove logs a new path. The path of a root, or of its child, follows from the hub.
func (r *Router) logMove(before, after Path) {
	if d := r.decisions; d != nil && !slices.Equal(before, after) {
		d.Change("hub", "", d.Nodes[before.hub()], d.Nodes[after.hub()])
		if len(after) > 2 || before.hub() == after.hub() {
			d.Change("route", "", before.text(d.Nodes), after.text(d.Nodes))
		}
	}
}

// The values of the last argument of [Router.logSilence].
const (
	peerIsSilent = true
	peerReplies  = false
)

func (r *Router) logSilence(node int, silent bool) {
	if d := r.decisions; d != nil {
		d.Suspect(d.Nodes[node], silent)
	}
}
