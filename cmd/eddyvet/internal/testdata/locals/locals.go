package locals

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type body struct{ Keys []int }

type store struct {
	limit, count int
	seen         map[int]bool
}

func (s *store) Receive(_ *actor.Context[int], m int) {
	s.count++
	s.seen[m] = true
}

type server struct {
	limit, served int
	cache         map[int]int
}

func (s *server) count(_ *task.Task, b body) (body, error) {
	s.served++ // want `a task modifies server.served, which is not one of its local variables, in server.count: keep the state in an actor`
	return b, nil
}

func (s server) remember(_ *task.Task, b body) (body, error) {
	s.limit++
	s.cache[1] = s.limit // want `modifies server.cache`
	return b, nil
}

func counting() func(*task.Task, body) (body, error) {
	calls := 0
	return func(_ *task.Task, b body) (body, error) {
		calls++ // want `modifies calls`
		return b, nil
	}
}

func writes(n *node.Node) error {
	var all []int
	seen, s := map[int]bool{}, &server{cache: map[int]int{}}
	learn := func(v int) { seen[v] = true } // want `modifies seen`
	task.Handle(n, "a", func(t *task.Task, b body) (body, error) {
		learn(1)
		_, err := task.Each(t, b.Keys, func(k int) (int, error) {
			all = append(all, k) // want `modifies all`
			return k, nil
		})
		task.Spawn(n, "later", func(*task.Task) { b.Keys = nil }) // want `modifies b.Keys`
		return b, err
	})
	task.Handle(n, "b", s.count)
	task.Handle(n, "c", s.remember)
	task.Handle(n, "d", counting())
	return nil
}

func reads(n *node.Node) error {
	s, seen, total := &store{}, map[int]bool{}, 0
	actor.Spawn(n, "a", func(*actor.Context[int]) actor.Actor[int] { return s })
	actor.Spawn(n, "b", func(*actor.Context[int]) actor.Actor[int] { return &store{seen: seen} })
	actor.Spawn(n, "c", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(_ *actor.Context[int], m int) { total += m })
	})
	task.Spawn(n, "d", func(*task.Task) { println(s.count) }) // want `a task reads store.count, which an actor modifies`
	task.Spawn(n, "e", func(*task.Task) { println(seen[1]) }) // want `reads store.seen`
	task.Spawn(n, "f", func(*task.Task) { println(total) })   // want `reads total`
	task.Spawn(n, "g", func(*task.Task) { println(s.limit) })
	return nil
}

type attempt struct{ tries int }

func (a *attempt) retry(t *task.Task) { a.tries++ }

func twice(t *task.Task, f func(*task.Task)) { f(t); f(t) }

func correct(n *node.Node) error {
	settings := &server{limit: 3}
	to := actor.Spawn(n, "a", func(*actor.Context[int]) actor.Actor[int] { return &store{} })
	task.Handle(n, "a", func(t *task.Task, b body) (body, error) {
		sum, a := settings.limit, &attempt{}
		b.Keys[0] = t.Rand().IntN(3)
		twice(t, a.retry)
		twice(t, func(*task.Task) { sum++ })
		_, err := task.Each(t, b.Keys, func(k int) (int, error) {
			sum += k
			return task.Update(t, n.LinKV(), k, func(old int) (int, error) { sum += old; return sum, nil })
		})
		to.Send(sum)
		return b, err
	})
	return nil
}
