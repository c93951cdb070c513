package capture

import (
	"context"

	"eddy/actor"
	"example.org/testdata/helper"
)

type work = func(context.Context) (int, error)

// owner has functions that reach another goroutine through parameters, variables and fields.
type owner struct {
	limit, count     int // only count is modified
	batch            []int
	job, pure, timer work
	inline, method   func()
	queue            []func()
	runner, harmless *helper.Runner
}

func newOwner(c ctx) actor.Actor[any] {
	o := &owner{limit: 1}
	o.job = func(context.Context) (int, error) { return o.count, nil }
	o.pure = func(context.Context) (int, error) { return o.limit, nil }
	o.timer = func(context.Context) (int, error) { c.After(1, nil); return 0, nil }
	o.inline, o.method = func() { o.count++ }, o.increment
	o.runner, o.harmless = helper.NewRunner(o.increment), helper.NewRunner(func() { println(o.limit) })
	return o
}

func (o *owner) Receive(c ctx, m any) {
	o.count++
	o.batch[0]++
	o.queue = append(o.queue, func() { o.count-- })
}

func (o *owner) increment() { o.count++ }

func forward(c ctx, w work) { actor.Do(c, w, wrap) }

func background(c ctx, then func()) {
	actor.Do(c, func(context.Context) (int, error) { then(); return 0, nil }, wrap)
}

func twoLevels(c ctx, then func()) { background(c, func() { helper.Twice(then) }) }
func detach(f func())              { go f() }

func each(c ctx, all ...func()) {
	for _, f := range all {
		background(c, f)
	}
}

func apply[T any](c ctx, v T, f func(T)) { background(c, func() { f(v) }) }

type request struct{ run func() }

func submit(c ctx, r request) { background(c, r.run) }

func (o *owner) parameters(c ctx) {
	background(c, func() { o.count++ })       // want `the function passed to actor.Do modifies owner.count, which belongs to the actor, in owner.parameters -> background at indirect.go:\d+`
	background(c, func() { c.After(1, nil) }) // want `takes the Context out of its actor`
}

func (o *owner) forwarded(c ctx) {
	forward(c, func(context.Context) (int, error) { return o.count, nil }) // want `uses owner.count, which the actor modifies`
}

func (o *owner) nested(c ctx)      { twoLevels(c, o.increment) }                   // want `modifies owner.count`
func (o *owner) goroutine(c ctx)   { detach(o.increment) }                         // want `the goroutine modifies owner.count`
func (o *owner) variadic(c ctx)    { each(c, func() {}, o.increment) }             // want `modifies owner.count`
func (o *owner) argument(c ctx)    { apply(c, o, (*owner).increment) }             // want `modifies owner.count`
func (o *owner) literal(c ctx)     { apply(c, o, func(o *owner) { o.count++ }) }   // want `modifies owner.count`
func (o *owner) inStruct(c ctx)    { submit(c, request{o.increment}) }             // want `modifies owner.count`
func (o *owner) imported(c ctx)    { helper.Background(c, o.increment) }           // want `owner.imported -> helper.Background at helper.go`
func (o *owner) adapted(c ctx)     { actor.Do(c, helper.Work(o.increment), wrap) } // want `modifies owner.count`
func (o *owner) field(c ctx)       { actor.Do(c, o.job, wrap) }                    // want `actor.Do \(owner.job\) uses owner.count`
func (o *owner) fieldMethod(c ctx) { background(c, o.method) }                     // want `\(owner.method\) modifies owner.count`
func (o *owner) fieldTimer(c ctx)  { forward(c, o.timer) }                         // want `\(owner.timer\) takes the Context`
func (o *owner) element(c ctx)     { background(c, o.queue[0]) }                   // want `\(owner.queue\) modifies owner.count`
func (o *owner) component(c ctx)   { o.runner.Run(c) }                             // want `\(owner.runner.job\) modifies owner.count`

type (
	runnable interface{ run() }
	reader   struct{ from *owner }
	snapshot struct{ count int }
)

func (r reader) run()   { println(r.from.count) }
func (s snapshot) run() { println(s.count) }

func execute(c ctx, r runnable) { background(c, r.run) }

func (o *owner) interfaceValue(c ctx) {
	execute(c, reader{o}) // want `uses owner.count`
	execute(c, snapshot{o.count})
}

func (o *owner) variable(c ctx) {
	then := func() { o.count++ }
	actor.Do(c, func(context.Context) (int, error) { then(); return 0, nil }, wrap) // want `modifies owner.count`
}

func (o *owner) choice(c ctx) {
	then := func() {}
	if o.limit > 0 {
		then = o.increment
	}
	background(c, then) // want `modifies owner.count`
}

func newCounter(ctx) actor.Actor[any] {
	count, limit := 0, 1
	read, constant := func() { println(count) }, func() { println(limit) }
	return actor.Func[any](func(c ctx, m any) {
		count++
		background(c, read) // want `\(read\) uses count, which the actor modifies`
		background(c, constant)
	})
}

func afterwards(c ctx, w func(), then func()) {
	actor.Do(c, helper.Work(w), func(actor.Answer[int]) any { then(); return nil })
}

func maybe(c ctx, concurrently bool, f func()) {
	if concurrently {
		background(c, f)
	} else {
		f()
	}
}

func (o *owner) drain(c ctx, f func([]int)) {
	batch := o.batch
	batch[0], o.batch = 1, nil
	background(c, func() { f(batch) })
}

func (o *owner) correct(c ctx) {
	count, self, result := o.count, c.Self(), 0
	background(c, func() { self.Send(count + o.limit) })
	afterwards(c, func() { result = count }, func() { o.count = result })
	maybe(c, false, o.increment)
	helper.Twice(o.increment)
	apply(c, o.count, func(n int) { println(n) })
	o.drain(c, func(batch []int) { batch[0]++ })
	apply(c, o, func(o *owner) { println(o.limit) })
	o.inline()
	forward(c, o.pure)
	o.harmless.Run(c)
}
