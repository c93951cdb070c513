package recovery

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/test/transcript"
)

// TestTranscripts connects the machines of a cluster. Their queries and reports arrive immediately. There is no Raft
// library, so a transcript writes the logs and sends the Raft messages itself. The inputs are:
//
//	cluster 3 [members=2]         three nodes with empty disks, of which the first two are initial members
//	disk n0,n1 log=1,5,5          a journal whose committed entries have these terms; an empty one without log
//	    [starts=1,1,1] [data=x]   its start counts, and the content of its entries
//	start n0,n1 [recover=yes]     starts nodes from their disks
//	kill n0,n1
//	lead n0 term=6                n0 becomes the leader
//	admit n2                      the running nodes commit a change that makes n2's current raft ID its voter
//	raft n0 n1 MsgVote term=6     n0 sends n1 a Raft message, with [logterm=5] [index=3] [commit=3]
//	status n0,n1                  prints whether the nodes may campaign, and why they reject requests
//	messages on|off               whether queries and reports are printed
//
// A tick takes 100 ms and an election timeout 500 ms, so a survey times out after 2.5 s. The raft ID of an initial
// member is printed as n0, and later ones as n0#1, n0#2 and so on.
func TestTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/*.txt", func(t *testing.T, s *transcript.Script) func(transcript.Input) {
		c := &cluster{t: t, script: s, random: rand.New(rand.NewPCG(1, 2))}
		return func(in transcript.Input) {
			c.handle(in)
			c.deliver()
		}
	})
}

const (
	tickLength    = 100 * time.Millisecond
	electionTicks = 5
)

type cluster struct {
	t        *testing.T
	script   *transcript.Script
	random   *rand.Rand
	names    []string
	initial  []int
	replicas []*replica
	ids      []uint64 // the random raft IDs, in the order in which they were first printed
	inFlight []func()
	verbose  bool
}

// replica stands in for a node of package kv. Its Facts and starts survive a kill, as if they were on a disk.
type replica struct {
	Facts
	*cluster
	index   int
	starts  []uint64
	machine *Machine // nil while the node is down
	phase   phase    // as last printed
}

// option returns the value of an input's word key=value, or "".
func option(in transcript.Input, key string) string {
	for word := range strings.FieldsSeq(in.Rest) {
		if value, found := strings.CutPrefix(word, key+"="); found {
			return value
		}
	}
	return ""
}

// numbers parses a list such as 1,5,5 or n0,n1.
func (c *cluster) numbers(list string) (all []uint64) {
	for _, word := range strings.FieldsFunc(list, func(r rune) bool { return r == ',' }) {
		n, err := strconv.ParseUint(strings.TrimPrefix(word, "n"), 10, 64)
		c.must(err)
		all = append(all, n)
	}
	return all
}

// number returns the value of an option, or 0.
func (c *cluster) number(in transcript.Input, key string) uint64 {
	return append(c.numbers(option(in, key)), 0)[0]
}

func (c *cluster) must(err error) {
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) handle(in transcript.Input) {
	switch in.Verb {
	case "cluster":
		members := int(c.number(in, "members"))
		for i := range in.Int(0) {
			c.names = append(c.names, fmt.Sprint("n", i))
			c.replicas = append(c.replicas, &replica{cluster: c, index: i})
			if members == 0 || i < members {
				c.initial = append(c.initial, i)
			}
		}
		for _, r := range c.replicas {
			r.writeDisk(nil, nil, "")
		}
	case "messages":
		c.verbose = in.Word(0) == "on"
	default:
		for _, i := range c.numbers(in.Word(0)) {
			c.replicas[i].handle(in)
		}
	}
}

// deliver delivers messages until none is in flight.
func (c *cluster) deliver() {
	for n := 0; len(c.inFlight) > 0; n++ {
		if n == 1000 {
			c.t.Fatal("the machines do not stop sending although no time passes")
		}
		next := c.inFlight[0]
		c.inFlight = c.inFlight[1:]
		next()
	}
}

func (c *cluster) nameOf(id uint64) string {
	name := raftid.Names(c.names, raftid.NodeIndex(id))
	if id == raft.None || id == raftid.New(raftid.NodeIndex(id), 0) {
		return name
	}
	if !slices.Contains(c.ids, id) {
		c.ids = append(c.ids, id)
	}
	return fmt.Sprint(name, "#", 1+slices.Index(raftid.At(c.ids, raftid.NodeIndex(id)), id))
}

func (r *replica) printf(format string, args ...any) {
	r.script.Printf("%s %s", r.names[r.index], fmt.Sprintf(format, args...))
}

func (r *replica) handle(in transcript.Input) {
	switch in.Verb {
	case "disk":
		r.writeDisk(r.numbers(option(in, "log")), r.numbers(option(in, "starts")), option(in, "data"))
	case "start":
		r.start(option(in, "recover") != "")
	case "kill":
		r.machine = nil
		r.script.Cancel(r.index)
	case "lead":
		r.setTerm(r.number(in, "term"))
		r.Lead, r.Leads = r.ID, true
	case "admit":
		for _, each := range r.replicas {
			if each.machine != nil {
				voters := slices.DeleteFunc(slices.Clone(each.Members.Conf.GetVoters()), func(id uint64) bool { return raftid.NodeIndex(id) == r.index })
				if len(voters) == 0 { // The leader replicates its configuration to a replica without a log.
					voters = slices.DeleteFunc(r.founders(), func(id uint64) bool { return raftid.NodeIndex(id) == r.index })
				}
				each.Members.Set(&pb.ConfState{Voters: append(voters, r.ID)})
				each.advance()
			}
		}
	case "raft":
		kind, known := pb.MessageType_value[in.Word(2)]
		if !known {
			in.Unknown()
		}
		to := r.replicas[in.Int(1)]
		to.receive(r.index, exchange.Body{Messages: [][]byte{raftlog.Marshal(&pb.Message{
			Type: pb.MessageType(kind).Enum(), From: &r.ID, To: &to.ID, Term: new(r.number(in, "term")),
			LogTerm: new(r.number(in, "logterm")), Index: new(r.number(in, "index")), Commit: new(r.number(in, "commit")),
		})}})
	case "status":
		r.printf("is %s as %s; may campaign: %v", phaseNames[r.machine.phase], r.nameOf(r.ID), r.machine.MayCampaign(r.Facts))
		if status := r.machine.Status(r.Facts); status != "" {
			r.printf("explains: %s", status)
		}
	default:
		in.Unknown()
	}
}

var phaseNames = map[phase]string{surveying: "surveying", joining: "joining", settled: "settled", diverged: "diverged"}

func (c *cluster) founders() (ids []uint64) {
	for _, i := range c.initial {
		ids = append(ids, raftid.New(i, 0))
	}
	return ids
}

// writeDisk gives the replica the journal of an initial member, or an empty journal if terms is empty.
func (r *replica) writeDisk(terms, starts []uint64, data string) {
	r.Facts = Facts{Log: raftlog.New(), Members: membership.New(len(r.names))}
	r.starts = make([]uint64, len(r.names))
	copy(r.starts, starts)
	if len(terms) > 0 {
		r.writeLog(raftid.New(r.index, 0), r.founders(), terms, data)
	}
}

func (r *replica) writeLog(id uint64, voters, terms []uint64, data string) {
	for _, term := range terms {
		r.Applied++
		r.must(r.Log.Append([]*pb.Entry{{Term: &term, Index: new(r.Applied), Data: []byte(data)}}))
		r.History.Add(raftlog.Position{Term: term, Index: r.Applied})
		r.setTerm(term)
	}
	r.ID = id
	r.Members.Set(&pb.ConfState{Voters: voters})
}

func (r *replica) setTerm(term uint64) {
	r.Term = term
	r.must(r.Log.SetHardState(&pb.HardState{Term: &term}))
}

func (r *replica) start(recover bool) {
	config := Config{
		Nodes: r.names, Self: r.index, Initial: r.initial, Blank: r.ID == raft.None,
		Heartbeat: electionTicks, Election: electionTicks, Recover: recover,
	}
	r.machine, r.phase = New(config, r.starts, r.random), surveying
	r.Ticks, r.Lead, r.Leads = 0, raft.None, false
	clear(r.Members.Running)
	if config.Blank {
		r.ID = raftid.Random(r.index, r.random.Uint64())
		r.Members.Excluded = !slices.Contains(r.initial, r.index)
	}
	r.script.After(r.index, tickLength, r.tick)
}

func (r *replica) tick() {
	r.script.After(r.index, tickLength, r.tick)
	r.Ticks++
	r.perform(r.machine.Tick(r.Facts))
	r.perform(r.machine.Warn(r.Facts))
	r.advance()
	r.deliver()
}

func (r *replica) receive(from int, body exchange.Body) {
	proceed, actions := r.machine.Screen(r.Facts, from, body)
	r.perform(actions)
	switch {
	case proceed:
		m := new(pb.Message)
		r.must(proto.Unmarshal(body.Messages[0], m))
		r.step(m, body)
	case body.Query == nil && r.machine.peers[from].held != nil && body.Messages != nil:
		r.printf("postpones the message")
	}
	r.advance()
}

// step passes a Raft message to the machine, and follows the sender if it is an accepted leader.
func (r *replica) step(m *pb.Message, body exchange.Body) {
	from := raftid.NodeIndex(m.GetFrom())
	if m.GetTo() != r.ID {
		r.printf("drops %v, which is for %s", m.GetType(), r.nameOf(m.GetTo()))
		r.perform(r.machine.Misaddressed(r.Facts, from))
		return
	}
	status := raft.BasicStatus{HardState: &pb.HardState{Term: new(r.Term)}}
	if r.Leads {
		status.RaftState = raft.StateLeader
	}
	commit := m.GetCommit()
	valid, actions := r.machine.Verify(r.Facts, m, body, status)
	r.perform(actions)
	switch {
	case !valid:
		r.printf("ignores %v", m.GetType())
		return
	case m.GetCommit() != commit:
		r.printf("passes %v to Raft, without its commit index", m.GetType())
	default:
		r.printf("passes %v to Raft", m.GetType())
	}
	if p := r.machine.phase; p == surveying || p == diverged || r.machine.survey.reports[from] == nil {
		r.t.Errorf("%s takes part in Raft while it is %s, or without the sender's report", r.names[r.index], phaseNames[p])
	}
	if exchange.IsFromLeader(m) && m.GetTerm() >= r.Term {
		r.setTerm(m.GetTerm())
		r.Lead = m.GetFrom()
	}
}

// advance does what package kv does after every message.
func (r *replica) advance() {
	r.perform(r.machine.ConcludeSurvey(r.Facts))
	r.perform(r.machine.AdvanceJoining(r.Facts))
	for peer := range r.names {
		if body := r.machine.Release(peer); body != nil {
			r.receive(peer, *body)
		}
	}
}

// perform carries out the actions of one call, and then checks the invariants of the phases.
func (r *replica) perform(actions []Action) {
	for _, a := range actions {
		r.performOne(a)
	}
	now := r.machine.phase
	if (now == surveying || now == diverged) && r.machine.MayCampaign(r.Facts) {
		r.t.Errorf("%s may campaign while it is %s", r.names[r.index], phaseNames[now])
	}
	if now == r.phase {
		return
	}
	if !slices.Contains(transitions[r.phase], now) {
		r.t.Errorf("%s changes from %s to %s, which doc.go does not allow", r.names[r.index], phaseNames[r.phase], phaseNames[now])
	}
	r.phase = now
	r.printf("is %s", phaseNames[now])
}

// transitions is the table in doc.go.
var transitions = map[phase][]phase{
	surveying: {settled, joining, diverged},
	joining:   {settled, diverged},
	settled:   {surveying, diverged},
}

func (r *replica) performOne(action Action) {
	switch a := action.(type) {
	case Send:
		r.send(a.To, a.Body)
	case RequestJoin:
		r.printf("asks %s to admit %s", r.names[a.To], r.nameOf(r.ID))
	case Log:
		r.printf("logs %v: %s", a.Level, a.Text)
	case Found:
		r.printf("founds a cluster of %d", len(a.Members))
		r.writeLog(a.ID, a.Members, []uint64{raftlog.FirstTerm}, "")
	case Assume:
		r.printf("assumes the raft ID %s", r.nameOf(a.ID))
		r.ID, r.Lead, r.Leads = a.ID, raft.None, false
	case RaiseTerm:
		if a.Term > r.Term {
			r.printf("raises its term to %d", a.Term)
			r.setTerm(a.Term)
			r.Lead, r.Leads = raft.None, false
		}
	case SetExcluded:
		r.Members.Excluded = a.Excluded
	case Announce:
		r.Members.Announce(a.Peer, a.ID)
	case Forget:
		delete(r.Members.Running, a.Peer)
	case SaveLog:
		r.printf("saves its log")
	case SaveCommit: // The transcripts commit every entry that they write.
	case SaveStarts:
		if r.verbose {
			r.printf("saves the start counts %v", a.Counts)
		}
		r.inFlight = append(r.inFlight, func() { r.perform(r.machine.StartsSaved(r.Facts, a.Counts)) })
	default:
		r.t.Fatalf("unexpected action %T", a)
	}
}

func (r *replica) send(index int, body exchange.Body) {
	to, lost := r.replicas[index], ""
	if to.machine == nil {
		lost = " (lost)"
	} else {
		r.inFlight = append(r.inFlight, func() { to.receive(r.index, body) })
	}
	switch q, p := body.Query, body.Report; {
	case body.Diverged:
		r.printf("-> %s: diverged%s", r.names[index], lost)
	case !r.verbose:
	case q != nil:
		r.printf("-> %s: query id=%s starts=%d%s", r.names[index], r.nameOf(q.ID), q.Starts, lost)
	case p != nil:
		r.printf("-> %s: report id=%s term=%d last=%d history=%v starts=%d seen=%d%s",
			r.names[index], r.nameOf(p.ID), p.Term, p.Last.Index, p.History, p.Starts, p.SeenStarts, lost)
	}
}
