package timeline

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/base/lazy"
	"eddy/internal/base/shell"
	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/carriers"
	"eddy/trace"
)

// valueFlow follows a value through the actors of the nodes. The value reaches an actor with a message that
//
//   - comes from the network with the value, or has the value and descends from such a message;
//   - descends from a client's request with the value, whatever its body is;
//   - has the value in a list, and was sent on a timer by an actor that the value had reached; or
//   - makes the actor send the value to another node.
//
// A trace does not show how an actor changes its state. So if the value is missing somewhere, the conclusion shows the
// actor at which it stopped, and the messages that this actor handled next; see [visit.addLater].
type valueFlow struct {
	*ValueTrace
	missing  []Cause              // the causes for which an actor may be to blame
	carriers map[string]bool      // the messages that brought the value to a node; true for the requests of clients
	sends    map[string]*Transfer // keyed by message ID: a transfer that the message's handler began
	calls    map[string]bool      // the messages that made the actor rpc send the value
	listed   map[string]bool      // the messages with which the value first reached an actor
	visits   []*visit             // in the order in which the value reached the actors
	byActor  map[[2]string]*visit // by node and path
	passers  map[[2]string]bool   // the actors that have passed the value to another one, whose record may come first
	routes   *routes

	lastRead map[string]time.Duration // for each node that has forgotten the value, the start of its last read with it
}

// visit describes what one actor did with a value.
type visit struct {
	last    Step      // the last message with which the value reached it
	later   later     // what it handled after that message
	sent    *Transfer // its last transfer, or nil
	learned bool      // it has recorded the value as a fact
}

// later selects from the records that follow an actor's last message with a value.
type later struct {
	shown    []Step          // the selected records, and the reply to the actor's call
	kinds    map[string]bool // the kinds of the selected records
	inRound  int             // the number of selected records up to the next tick; they do not count towards nextShown
	seen     int             // the number of all records
	examined int             // the number of records since the last read with the value
	tick     string          // the kind of message that last made the actor send the value, until the next such one
}

// These constants limit the actors in a conclusion, the later records shown for each, and those that are examined.
const (
	suspectsShown = 2
	nextShown     = 6
	roundShown    = 12 // further records between two ticks
	nextExamined  = 2000
)

func newValueFlow(v *ValueTrace, missing []Cause) *valueFlow {
	a := &valueFlow{
		ValueTrace: v,
		carriers:   make(map[string]bool),
		sends:      make(map[string]*Transfer),
		calls:      make(map[string]bool),
		listed:     make(map[string]bool),
		byActor:    make(map[[2]string]*visit),
		passers:    make(map[[2]string]bool),
		routes:     newRoutes(v),
		lastRead:   make(map[string]time.Duration),
	}

	a.missing = slices.DeleteFunc(slices.Clone(missing), func(c Cause) bool {
		blameless := []Kind{LostInKill, LostInCrash, InFlight, late, outputIgnored, unconfirmed, spreading, omitted}
		return slices.Contains(blameless, c.Kind)
	})
	for _, c := range a.missing {
		if c.Kind != Ignored {
			continue
		}
		for _, read := range claim.Open(v.model).SetReads(c.Node, v.Value) {
			if read.Has {
				a.lastRead[c.Node] = max(a.lastRead[c.Node], read.Began)
			}
		}
	}

	for i := range v.Transfers {
		t := &v.Transfers[i]
		a.carriers[t.Name] = false
		for id, actor := range v.causes.Chain(t.cause) {
			a.calls[id] = actor == model.RPC
			if !a.calls[id] {
				a.sends[id] = t
				break
			}
		}
	}

	for _, request := range v.Requests {
		a.carriers[request.Cause] = true
	}
	delete(a.carriers, "")
	return a
}

// add takes the next record, and reports whether the value first reaches an actor with it. isWanted is true if the
// record's message is known to have the value, and isLearned is true if the record is the fact about the value.
func (a *valueFlow) add(e *trace.Record, isWanted, isLearned bool) (isFirst bool) {
	a.routes.add(e)
	if e.Crossing() || e.Actor == model.RPC {
		return false
	}

	v := a.byActor[[2]string{e.Node, e.Actor}]
	isReply := e.From == model.RPC && a.calls[string(e.Cause)]
	isDelivery := e.Handled() || e.Kind == trace.Drop
	switch {
	case v != nil && isLearned:
		v.learned = true
	case v != nil && isReply:
		v.later.addReply(e)
	case isDelivery && (isWanted || a.sends[string(e.ID)] != nil || a.brings(e)):
		isFirst = v == nil
		if isFirst {
			v = new(visit)
			a.visits = append(a.visits, v)
			a.byActor[[2]string{e.Node, e.Actor}] = v
			a.listed[string(e.ID)] = true
		}

		v.last = stepOf(e)
		v.last.Body = bodyOf(e)
		v.later = later{kinds: make(map[string]bool)}
		if a.sends[string(e.ID)] != nil && !isWanted && !a.brings(e) {
			v.later.tick = generalKind(e)
		}
		v.sent = cmp.Or(a.sends[string(e.ID)], v.sent)
		if e.From != e.Actor {
			a.passers[[2]string{e.Node, e.From}] = true
		}
	case v != nil && len(a.missing) > 0 && e.Kind != trace.State && e.At >= v.last.At:
		// A handler is recorded when it returns, so a later record may have an earlier time.
		v.addLater(e, a.lastRead[e.Node])
	}
	return isFirst
}

// brings reports whether a message between actors has the value. It ignores the messages to request handlers,
// because other actors send them nothing but replies.
func (a *valueFlow) brings(e *trace.Record) bool {
	if e.Actor == actorpath.Handlers {
		return false
	}

	_, mayHaveIt := findAnywhere(e.Body, []byte(a.Value))
	mayHaveIt = mayHaveIt || bytes.Contains(e.Body, []byte("…"))
	if !mayHaveIt && !slices.ContainsFunc(a.Requests, func(r Arrival) bool { return r.Node == e.Node }) {
		return false
	}

	origin := a.causes.OriginOf(e)
	if isRequest, isCarrier := a.carriers[origin]; isCarrier {
		return isRequest || mayHaveIt
	}

	if origin != "" || a.rule == nil || a.byActor[[2]string{e.Node, e.From}] == nil {
		return false
	}
	kind, _, found := a.rule.Find(e.Body, a.Value)
	return found && kind != carriers.Other
}

// digits matches a number or a list of them.
var digits = lazy.Regexp(`\d[\d,]*`)

// addLater keeps a record if it is the first of its kind. Many actors have only one type of message, so the kind
// includes the form of the body, without its numbers.
//
// If the loss is known to lie in a short period, each body is a kind of its own. That period begins at the last read
// that still had the value, if there is one. If a message without the value, such as a tick, has last made the actor
// send it, the period lasts until the next such message.
func (v *visit) addLater(e *trace.Record, lastRead time.Duration) {
	l := &v.later
	l.seen++
	if e.At < lastRead || l.examined >= nextExamined {
		return
	}
	l.examined++

	sinceRead := lastRead > v.last.At
	inRound := l.tick != "" && !sinceRead && l.inRound < roundShown
	if !inRound && l.isFull() {
		return
	}

	general := generalKind(e)
	if general == l.tick {
		l.tick = ""
	}
	kind := general
	if sinceRead || inRound {
		kind = strings.Join([]string{e.Kind, e.Type, e.From, string(e.Body)}, " ")
	}
	if l.kinds[kind] {
		return
	}

	l.kinds[kind] = true
	if inRound {
		l.kinds[general] = true
		l.inRound++
	}
	step := stepOf(e)
	step.Body = bodyOf(e)
	l.shown = append(l.shown, step)
}

// generalKind returns a text that is equal for records that differ only in the numbers of their bodies.
func generalKind(e *trace.Record) string {
	return strings.Join([]string{e.Kind, e.Type, e.From, digits().ReplaceAllString(string(e.Body), "0")}, " ")
}

func (l *later) isFull() bool { return len(l.shown)-l.inRound >= nextShown }

// addReply keeps the reply to a call that sent the value. If the selection is full, it replaces the last record.
func (l *later) addReply(e *trace.Record) {
	l.seen++
	if l.isFull() {
		l.shown = l.shown[:len(l.shown)-1]
	}
	l.shown = append(l.shown, stepOf(e))
}

// These are the ranks of the actors that a missing value has reached, beginning with the most likely to have lost it.
const (
	rankAtLoss    = iota // it dropped the value, recorded it on the node without it, or sent it on the failed link
	rankDeadEnd          // it passed the value to no one, or its last message with the value did not arrive
	rankHolder           // it passed the value on, but also recorded it, so it could have sent it again
	rankRelay            // it only passed the value to other actors, and may have left one out
	rankUnrelated        // it serves the link to another node, or it runs request handlers, which keep no state
)

// rank returns the rank of an actor as a suspect for a cause.
func (a *valueFlow) rank(v *visit, c *Cause) int {
	switch {
	case v.last.Node == c.Src && c.Dest != "" && !a.routes.mayServe(c.Src, v.last.Actor, c.Dest) && !v.learned:
		return rankUnrelated
	case v.last.Event == trace.Drop, v.last.Node == c.Node && v.learned, v.sent != nil && v.sent.Dest == c.Dest:
		return rankAtLoss
	case v.sent == nil && !a.passers[[2]string{v.last.Node, v.last.Actor}], v.sent != nil && !v.sent.Delivered:
		return rankDeadEnd
	case v.learned:
		return rankHolder
	case v.sent == nil && v.last.Actor != actorpath.Handlers:
		return rankRelay
	}
	return rankUnrelated
}

// suspects returns the actors at which the value stopped, on the last node that the value reached on its way to c.Node.
func (a *valueFlow) suspects(c *Cause) []*visit {
	all := slices.Clone(a.visits)
	for _, node := range []string{c.Node, c.Dest, c.Src} {
		if slices.ContainsFunc(all, func(v *visit) bool { return v.last.Node == node }) {
			all = slices.DeleteFunc(all, func(v *visit) bool { return v.last.Node != node })
			break
		}
	}

	slices.SortStableFunc(all, func(v, w *visit) int { return a.rank(v, c) - a.rank(w, c) })
	return slices.DeleteFunc(slices.Clone(all), func(v *visit) bool { return a.rank(v, c) > a.rank(all[0], c) })
}

// conclude adds the actors at which a missing value stopped to the conclusion. If records may be missing, the last one
// with the value does not show where it stopped, unless that is a drop.
func (a *valueFlow) conclude(s *Timeline, isPartial bool) {
	var shown []*visit
	for i := range a.missing {
		for _, v := range a.suspects(&a.missing[i]) {
			isCertain := !isPartial || v.last.Event == trace.Drop
			if isCertain && len(shown) < suspectsShown && !slices.Contains(shown, v) {
				shown = append(shown, v)
			}
		}
	}

	for _, v := range shown {
		a.concludeVisit(s, v)
	}
	if shown != nil {
		s.conclude("--state NODE --at ID shows what one of these messages changed.")
	}
}

// concludeVisit adds an actor's last message with the value, and those that may have made it forget the value.
func (a *valueFlow) concludeVisit(s *Timeline, v *visit) {
	selection := "later ones"
	if a.lastRead[v.last.Node] > v.last.At {
		selection = "those since the last read that returned it"
	}
	s.conclude("Its trail ends at %s %s. Here is that actor's last message with the value, and a selection of %s:",
		v.last.Node, v.last.Actor, selection)

	slices.SortStableFunc(v.later.shown, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	for _, step := range append([]Step{v.last}, v.later.shown...) {
		s.conclude("%s", entry{Step: step}.narrow(lineRunesMax))
	}

	if v.later.seen > len(v.later.shown) {
		since := fmt.Sprintf("%.3fs..", v.last.At.Truncate(time.Millisecond).Seconds())
		filter := []string{"--node", v.last.Node, "--actor", v.last.Actor, "--between", since}
		s.conclude("%s lists all of its later messages.", shell.Join(filter))
	}
}
