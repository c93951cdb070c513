package requests_test

import (
	"testing"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
)

type ballot struct {
	Term int64 `json:"term" wire:"required"`
}

type vote struct {
	Granted bool `json:"granted"`
}

// message is a message to a voter. Each has its own handler.
type message interface{ handle(*voter) }

// voter owns a node's term and vote, as in Raft. It gets requests directly, in order with its other messages.
type voter struct {
	term     int64
	votedFor string
}

func (v *voter) Receive(_ *actor.Context[message], m message) { m.handle(v) }

type requestVote struct{ node.Request[ballot, vote] }

func (r requestVote) handle(v *voter) {
	if r.Body.Term > v.term {
		v.term, v.votedFor = r.Body.Term, r.From
	}
	r.Reply(vote{r.Body.Term == v.term && v.votedFor == r.From})
}

func serveVotes(n *node.Node) error {
	owner := actor.Spawn(n, "voter", func(*actor.Context[message]) actor.Actor[message] { return &voter{} })
	node.Route[requestVote](n, "request_vote", owner)
	return nil
}

func TestVoterGrantsNoVoteForAnEarlierTerm(t *testing.T) {
	c := nodetest.New(t, 1, serveVotes, 1)
	for _, ballot := range []struct{ term, granted string }{{"2", "true"}, {"1", "false"}, {"3", "true"}} {
		if reply := c.Must("n0", `"type":"request_vote","term":`+ballot.term); reply.Text("granted") != ballot.granted {
			t.Errorf("term %s: %s", ballot.term, reply.Data)
		}
	}
}
