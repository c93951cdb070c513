package alias

import (
	"bytes"
	"maps"
	"slices"
	"strconv"

	"eddy/actor"
	"eddy/actor/node"
	"example.org/testdata/helper"
)

type (
	ctx    = *actor.Context[any]
	ref    = actor.Ref[any]
	update struct {
		seen map[int]bool
		list []int
	}
	account struct{ balance int }
)

type wrong struct {
	seen     map[int]bool
	buffer   []int
	line     []byte
	text     bytes.Buffer
	accounts map[string]*account
	lists    map[string][]int
	total    account
	set      helper.Set
}

func (w *wrong) Receive(c ctx, m any) {
	if w.seen == nil {
		w.seen = map[int]bool{}
	}
	w.seen[1] = true
	w.accounts["a"].balance++
	w.total.balance++
	slices.Sort(w.lists["a"])
	w.set.Add(1)
	w.text.Reset()
}

func (w *wrong) sendsMap(c ctx, to ref) {
	to.Send(update{seen: w.seen}) // want `field seen of message update refers to wrong.seen, which the actor modifies \(alias.go:\d+\), in wrong.sendsMap`
}

func (w *wrong) forwardsMap(c ctx, to ref, reply actor.Reply[int]) {
	to.Forward(update{seen: w.seen}, reply) // want `field seen of message update refers to wrong.seen`
}

func (w *wrong) triesMap(c ctx, to ref) {
	to.TryForward(update{seen: w.seen}, nil) // want `field seen of message update refers to wrong.seen`
}

func (w *wrong) reusesBuffer(c ctx, to ref) {
	to.Send(&update{list: w.buffer}) // want `field list of message update`
	w.buffer = w.buffer[:0]
}

func (w *wrong) reusesLine(c ctx, to ref) {
	w.line = strconv.AppendInt(w.line[:0], 1, 10)
	to.Send(w.line) // want `wrong.line`
}

func (w *wrong) pointer(c ctx, r actor.Reply[*account])  { r.Send(w.accounts["a"]) }      // want `wrong.accounts`
func (w *wrong) interior(c ctx, r actor.Reply[*account]) { r.Send(&w.total) }             // want `wrong.total`
func (w *wrong) shallow(c ctx, to ref)                   { to.Send(maps.Clone(w.lists)) } // want `wrong.lists`
func (w *wrong) getter(c ctx, to ref)                    { to.Send(w.set.Members()) }     // want `wrong.set.members`
func (w *wrong) forwarded(c ctx, to ref)                 { helper.Tell(to, w.seen) }      // want `wrong.forwarded -> helper.Tell at helper.go`
func (w *wrong) bytes(c ctx, to ref)                     { to.Send(w.text.Bytes()) }      // want `wrong.text`

func (w *wrong) asks(c ctx, to ref) {
	build := func(actor.Reply[int]) any { return update{seen: w.seen} }
	actor.Ask(c, to, 1, build, func(a actor.Answer[int]) any { return a }) // want `field seen of the request`
}

func (w *wrong) storesWhatItSent(c ctx, to ref) {
	seen := map[int]bool{}
	to.Send(seen) // want `wrong.seen`
	w.seen = seen
}

func newWrong(c ctx) actor.Actor[any] {
	w := &wrong{seen: map[int]bool{}}
	seen := w.seen
	actor.Spawn(c, "child", func(ctx) actor.Actor[any] { return &right{settings: seen} }) // want `field settings of the new actor refers to wrong.seen`
	return w
}

func modifiesLocal(c ctx, all []ref) {
	list := make([]int, 1)
	for i, to := range all {
		list[0] = i
		to.Send(update{list: list}) // want `memory that is modified afterwards`
	}
}

func closure(to ref) actor.Actor[any] {
	counts := map[any]int{}
	return actor.Func[any](func(c ctx, m any) {
		counts[m]++
		to.Send(counts) // want `refers to counts`
	})
}

type right struct {
	settings, seen, version, lazy map[int]bool
	shared                        bool
	log, batch, queue             []int
	accounts                      map[string]*account
	set                           helper.Set
}

func newRight(c ctx) actor.Actor[any] {
	r := &right{settings: map[int]bool{}}
	r.load(c)
	return r
}

func (r *right) load(ctx) { r.settings[1] = true }

func (r *right) Receive(c ctx, m any) {
	r.seen[1] = true
	r.log = append(r.log, 1)
	r.batch[0], r.queue[0] = 1, 1
	r.accounts["a"].balance++
	r.set.Add(1)
	r.version = maps.Clone(r.version)
	r.version[1] = true
	if r.shared {
		r.lazy, r.shared = maps.Clone(r.lazy), false
	}
	r.lazy[1] = true
}

func (r *right) shares(c ctx, to ref) {
	to.Send(update{r.settings, r.log[:len(r.log)-1]})
	to.Send([]any{r.version, r.lazy})
}

func (r *right) copies(c ctx, to ref, n *node.Node) {
	to.Send(update{maps.Clone(r.seen), append([]int(nil), r.batch...)})
	to.Send([]any{*r.accounts["a"], r.set.Copy(), append(r.batch[:0:0], r.batch...)})
	n.Send("n2", "encoded", r.seen)
	c.Self().Send(r.seen)
	c.After(1, r.seen)
}

func (r *right) handsOver(c ctx, to ref) {
	to.Send(r.seen)
	r.seen = map[int]bool{}
	r.seen[1] = true
	a := r.accounts["a"]
	delete(r.accounts, "a")
	to.Send(a)
	to.Send(r.queue[:2:2])
	r.queue = r.queue[2:]
}

func (r *right) handsOverIfAccepted(c ctx, to ref) {
	if to.Send(r.batch) == actor.Accepted {
		r.batch = nil
	}
}

func (r *right) take() []int { batch := r.batch; r.batch = nil; return batch }

func (r *right) flush(to ref) {
	if len(r.batch) > 9 {
		to.Send(r.take())
	}
}

func (r *right) handsOverInHelper(c ctx, to ref) {
	r.flush(to)
	r.batch[0] = 1
}

func fillsNewMemory(c ctx, all []ref) {
	m := map[int]bool{}
	for i, to := range all {
		list := make([]int, 1)
		list[0], m[i] = i, true
		to.Send(list)
		if len(m) > 9 {
			to.Send(m)
			m = map[int]bool{}
		}
	}
}
