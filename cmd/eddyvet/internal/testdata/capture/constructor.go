package capture

import (
	"eddy/actor"
	"eddy/actor/node"
	"example.org/testdata/helper"
)

type parent struct {
	context ctx
	node    *node.Node
}

func (*parent) Receive(ctx, any) {}

func leaf(ctx) actor.Actor[any] { return nil }

func (p *parent) timer(c ctx) {
	actor.Spawn(c, "child", func(own ctx) actor.Actor[any] {
		own.After(1, nil)
		c.After(1, nil) // want `the constructor of the new actor runs in that actor's goroutine, but uses the Context of its parent, in func in parent.timer: use the constructor's own parameter`
		return nil
	})
}

func (p *parent) others(c ctx, to actor.Ref[any]) {
	actor.Spawn(c, "a", func(ctx) actor.Actor[any] { actor.Spawn(c, "grandchild", leaf); return nil }) // want `Context of its parent`
	actor.Spawn(c, "b", func(ctx) actor.Actor[any] { return &parent{node: p.node.For(c)} })            // want `Context of its parent`
	actor.Spawn(c, "c", func(ctx) actor.Actor[any] { to.Send(c.After(1, 1)); return nil })             // want `Context of its parent`
	actor.Spawn(c, "d", func(ctx) actor.Actor[any] { helper.Arm(c); return nil })                      // want `Context of its parent, in func in parent.others -> helper.Arm at helper.go`
	helper.Start(c, func() { c.Rand() })                                                               // want `Context of its parent`
}

func (p *parent) keeps(c ctx) {
	actor.Spawn(c, "child", func(ctx) actor.Actor[any] { return &parent{context: c} }) // want `field context of the new actor takes the Context`
}

func (p *parent) handler(c ctx) {
	actor.Spawn(c, "child", func(ctx) actor.Actor[any] { // want `the new actor takes the Context`
		return actor.Func[any](func(_ ctx, m any) { c.After(1, m) })
	})
}

func (p *parent) newChild(ctx) actor.Actor[any] {
	p.context.After(1, nil) // want `Context of its parent`
	return nil
}

func (p *parent) methodValue(c ctx) { actor.Spawn(c, "child", p.newChild) }

func factory(c ctx) actor.Constructor[any] {
	return func(ctx) actor.Actor[any] { c.Stop(); return nil } // want `Context of its parent`
}

func spawn(c ctx, construct actor.Constructor[any]) { actor.Spawn(c, "child", construct) }

func (p *parent) wrapped(c ctx) { spawn(c, factory(c)) }

func pair(s actor.Scope) {
	actor.Spawn(s, "a", func(ctx) actor.Actor[any] { actor.Spawn(s, "b", leaf); return nil }) // want `Context of its parent`
}

func (p *parent) scope(c ctx) { pair(c) }

func siblings(s actor.Scope) {
	actor.Spawn(s, "a", func(ctx) actor.Actor[any] { actor.Spawn(s, "b", leaf); return nil })
}

func (p *parent) correct(c ctx) {
	siblings(c.System())
	now, child := c.Elapsed(), &parent{}
	actor.Spawn(c, "a", func(own ctx) actor.Actor[any] {
		c.Self().Send(c.Path() + helper.Name(c) + c.Now().String())
		actor.Spawn(c.System(), "b", leaf)
		actor.Spawn(own, "c", func(c ctx) actor.Actor[any] { c.After(now, nil); return nil })
		helper.Arm(own)
		child.context = own
		child.context.After(1, nil)
		return child
	})
	actor.Spawn(c, "d", func(ctx) actor.Actor[any] {
		return actor.Func[any](func(own ctx, m any) { c.Self().Send(m) })
	})
}

func (p *parent) shards(c ctx, r node.Request[node.None, node.None]) {
	actor.SpawnShards(c, "a", func(ctx) actor.Actor[any] { r.Keep(c); return nil }) // want `Context of its parent`
	actor.SpawnShards(c, "b", func(own ctx) actor.Actor[any] { r.Keep(own); return nil })
}

func sharedByShards(sys *actor.System) {
	seen, next := map[any]int{}, 0
	actor.SpawnShards(sys, "a", func(ctx) actor.Actor[any] {
		return actor.Func[any](func(_ ctx, m any) { seen[m]++ }) // want `each shard modifies memory that all shards have captured`
	})
	actor.SpawnShards(sys, "b", func(ctx) actor.Actor[any] {
		next++ // want `each shard modifies memory that all shards have captured`
		return nil
	})
	limits := []int{1}
	actor.SpawnShards(sys, "c", func(ctx) actor.Actor[any] {
		own, count := map[any]int{}, 0
		return actor.Func[any](func(_ ctx, m any) { own[m], count = limits[0], count+1 })
	})
}
