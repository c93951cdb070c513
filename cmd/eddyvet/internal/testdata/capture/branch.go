package capture

import (
	"context"

	"eddy/actor"
	"example.org/testdata/helper"
)

// These functions for Do are in variables that a branch reassigns.

func idle(context.Context) (int, error) { return 0, nil }

func (o *owner) reassigned(c ctx) {
	w := func(context.Context) (int, error) { return 0, nil }
	if o.limit > 0 {
		w = func(context.Context) (int, error) { o.count++; return 0, nil }
	}
	actor.Do(c, w, wrap) // want `modifies owner.count`
}

func (o *owner) reassignedAndCalled(c ctx) {
	then := func() {}
	if o.limit > 0 {
		then = func() { o.count++ }
	}
	actor.Do(c, func(context.Context) (int, error) { then(); return 0, nil }, wrap) // want `modifies owner.count`
}

func (o *owner) reassignedInside(c ctx) {
	background(c, func() { // want `modifies owner.count`
		then := func() {}
		if o.limit > 0 {
			then = func() { o.count++ }
		}
		then()
	})
}

func (o *owner) reassignedInsideAndPassed(c ctx) {
	background(c, func() { // want `modifies owner.count`
		then := func() {}
		if o.limit > 0 {
			then = o.increment
		}
		helper.Twice(then)
	})
}

func (o *owner) reassignedFromNil(c ctx) {
	var w work
	switch o.limit {
	case 1:
		w = idle
	case 2:
		w = func(context.Context) (int, error) { o.batch[0] = 1; return 0, nil }
	}
	actor.Do(c, w, wrap) // want `uses owner.batch`
}

func (o *owner) reassignedInLoop(c ctx) {
	w := idle
	for i := range 3 {
		actor.Do(c, w, wrap) // want `modifies owner.count`
		if i == 1 {
			w = func(context.Context) (int, error) { o.count = i; return 0, nil }
		}
	}
}

func (o *owner) decorated(c ctx) {
	w := o.pure
	if o.limit > 0 {
		inner := w
		w = func(ctx context.Context) (int, error) { o.count++; return inner(ctx) }
	}
	actor.Do(c, w, wrap) // want `modifies owner.count`
}

func (o *owner) reassignedFromClosure(c ctx, n int) {
	w := func(context.Context) (int, error) { return n, nil }
	if n > 0 {
		w = func(context.Context) (int, error) { o.count += n; return n, nil }
	}
	forward(c, w) // want `modifies owner.count`
}

func (o *owner) choose() work {
	w := idle
	if o.limit > 0 {
		w = func(context.Context) (int, error) { o.count++; return 0, nil }
	}
	return w
}

func (o *owner) chosen(c ctx) { actor.Do(c, o.choose(), wrap) } // want `modifies owner.count`

type writeOnly struct{ last int }

func (s *writeOnly) Receive(c ctx, m any) {
	w := idle
	if m != nil {
		w = func(context.Context) (int, error) { s.last = 1; return 0, nil }
	}
	actor.Do(c, w, wrap) // want `modifies writeOnly.last`
}

func newReassigning(ctx) actor.Actor[any] {
	count := 0
	return actor.Func[any](func(c ctx, m any) {
		w := idle
		if m != nil {
			w = func(context.Context) (int, error) { count++; return 0, nil }
		}
		actor.Do(c, w, wrap) // want `modifies count`
	})
}

func (o *owner) reassignedCorrectly(c ctx) {
	w := func(context.Context) (int, error) { o.count++; return 0, nil }
	if count := o.count; count > 0 {
		w = func(context.Context) (int, error) { return count, nil }
	} else {
		w = idle
	}
	actor.Do(c, w, wrap)
}

func (o *owner) reassignedParameter(c ctx, w work) {
	if w == nil {
		w = func(context.Context) (int, error) { o.count++; return 0, nil }
	}
	actor.Do(c, w, wrap) // want `modifies owner.count`
}

func (o *owner) reassignedByClosure(c ctx) {
	w := idle
	pick := func() { w = func(context.Context) (int, error) { o.count++; return 0, nil } }
	if o.limit > 0 {
		pick()
	}
	actor.Do(c, w, wrap) // want `modifies owner.count`
}

func (o *owner) reassignedAndAdapted(c ctx) {
	then := func() {}
	if o.limit > 0 {
		then = o.increment
	}
	actor.Do(c, helper.Work(then), wrap) // want `modifies owner.count`
}

func (o *owner) readerOrWriter(c ctx) {
	w := func(context.Context) (int, error) { return o.limit, nil }
	if o.limit > 0 {
		w = func(context.Context) (int, error) { o.increment(); return 0, nil }
	}
	actor.Do(c, w, wrap) // want `modifies owner.count`
}

type twoJobs struct{ a, b int }

func (s *twoJobs) Receive(c ctx, m any) {
	switch m.(type) {
	case int:
		w := idle
		if s.b > 0 {
			w = func(context.Context) (int, error) { s.a++; return 0, nil }
		}
		actor.Do(c, w, wrap) // want `modifies twoJobs.a`
	case string:
		actor.Do(c, func(context.Context) (int, error) { s.a++; return 0, nil }, wrap) // want `modifies twoJobs.a`
	}
}
