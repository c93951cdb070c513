package generic

import (
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type server struct{ served, limit int }

func (s *server) count[T any](_ *task.Task, body T) (T, error) {
	s.served++ // want `a task modifies server.served, .* in server.count`
	return body, nil
}

func (s *server) read[T any](_ *task.Task, body T) (T, error) {
	left := new(s.limit)
	*left--
	return body, nil
}

func serve(n *node.Node) error {
	s := new(server)
	task.Handle(n, "count", s.count[int])
	task.Handle(n, "read", s.read[int])
	return nil
}
