package maporder

import (
	"maps"
	"slices"
	"sort"
	"strings"

	"eddy/actor"
	"eddy/actor/node"
	"example.org/testdata/helper"
)

type ctx = *actor.Context[any]

type state struct {
	node  *node.Node
	to    actor.Ref[any]
	peers map[string]int
	list  []string
	set   helper.Set
}

func (s *state) tell(peer string) { s.node.Send(peer, "hello", nil) }

func (s *state) tellAll(peers []string) {
	for _, peer := range peers {
		s.tell(peer)
	}
}

func (s *state) sends(c ctx) {
	for peer := range s.peers { // want `decides the order of the calls at maporder.go:\d+, in state.sends -> state.tell -> node.Node.Send`
		s.tell(peer)
	}
	for peer := range s.peers { // want `Rand.IntN`
		s.peers[peer] = c.Rand().IntN(9)
	}
	s.tellAll(slices.Collect(maps.Keys(s.peers))) // want `reaches the message`
}

func (s *state) builds(c ctx, r node.Request[node.None, []string]) {
	var list []string
	for peer := range s.peers { // want `reaches the message at maporder.go:\d+, in state.builds`
		list = append(list, peer)
	}
	r.Reply(list)
	var text strings.Builder
	for peer := range s.peers { // want `reaches the message`
		text.WriteString(peer)
	}
	s.to.Send(text.String())
	s.to.Send(helper.Keys(s.peers)) // want `reaches the message`
}

func (s *state) stores(c ctx) {
	for peer := range s.peers { // want `in state.sendsStored`
		s.list = append(s.list, peer)
	}
}

func (s *state) sendsStored(c ctx) { s.to.Send(s.list) }

func (s *state) picks(c ctx) {
	var first string
	for peer := range s.peers { // want `reaches the message`
		first = peer
		break
	}
	s.tell(first)
	var some []string
	for peer := range s.peers { // want `reaches the message`
		if len(some) == 3 {
			break
		}
		some = append(some, peer)
	}
	slices.Sort(some)
	s.to.Send(some)
}

func (s *state) correct(c ctx, wanted string) {
	sum, most, copied, lists := 0, 0, map[string]int{}, map[string][]int{}
	var list []string
	for peer, n := range s.peers {
		sum += n
		if n > most {
			most = n
		}
		copied[peer], lists[peer] = n, append(lists[peer], n)
		list = append(list, peer)
		if peer == wanted {
			s.tell(peer)
		}
	}
	s.to.Send(len(list))
	sort.Strings(list)
	s.to.Send([]any{sum, most, copied, lists, list, s.set.Sorted()})
	s.tellAll(slices.Sorted(maps.Keys(s.peers)))
	for peer, n := range s.peers {
		if n == 7 {
			s.tell(peer)
			return
		}
	}
}
