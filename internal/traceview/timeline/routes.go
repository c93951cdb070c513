package timeline

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// routes finds out from a trace which peers an actor serves. Its maps are keyed by node and path.
type routes struct {
	nodes  []string
	causes *model.Causes
	peers  map[[2]string]map[string]bool // the nodes to which an actor has sent anything but replies
	next   map[[2]string]map[string]bool // the actors to which it has sent messages
}

func newRoutes(v *ValueTrace) *routes {
	return &routes{
		nodes:  v.Nodes,
		causes: v.causes,
		peers:  make(map[[2]string]map[string]bool),
		next:   make(map[[2]string]map[string]bool),
	}
}

// add takes the next record.
func (r *routes) add(e *trace.Record) {
	switch {
	case e.Actor == trace.Stdout && wire.IsNode(e.Dest) && jsontext.NonNull(e.BodyText(), "in_reply_to") == nil:
		sender := e.From
		if sender == model.RPC {
			sender = r.causes.Caller(string(e.Cause))
		}
		addEdge(r.peers, [2]string{e.Node, sender}, e.Dest)
	case e.Handled() && !e.Crossing() && e.Actor != model.RPC && e.Actor != actorpath.Handlers:
		addEdge(r.next, [2]string{e.Node, e.From}, e.Actor)
	}
}

func addEdge(edges map[[2]string]map[string]bool, from [2]string, to string) {
	if edges[from] == nil {
		edges[from] = make(map[string]bool)
	}
	edges[from][to] = true
}

// mayServe reports whether an actor may lie on the way from its node to a peer. It does not if its path names only
// other peers, or if the nearest actors that it feeds and that send to nodes, itself included, send only to others.
func (r *routes) mayServe(node, actor, peer string) bool {
	words := strings.FieldsFunc(actor, func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	named := slices.DeleteFunc(words, func(word string) bool { return word == node || !slices.Contains(r.nodes, word) })
	if len(named) > 0 {
		return slices.Contains(named, peer)
	}

	visited := map[string]bool{actor: true}
	for level := []string{actor}; len(level) > 0; {
		served := make(map[string]bool)
		var further []string
		for _, path := range level {
			maps.Copy(served, r.peers[[2]string{node, path}])
			for receiver := range r.next[[2]string{node, path}] {
				if !visited[receiver] {
					visited[receiver] = true
					further = append(further, receiver)
				}
			}
		}

		if len(served) > 0 {
			return served[peer]
		}
		level = further
	}
	return true
}
